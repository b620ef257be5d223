/** Finds the pods with the newest template. Older ones only matter if their node is lost. */
import { compareText } from '@windlass/base';
import type { Deployment, KubeObject, Pod, ReplicaSet } from '@windlass/kube-model';
import type { RolloutInput } from './types.ts';

const revisionAnnotation = 'deployment.kubernetes.io/revision';

export type NewestPods = {
  readonly replicaSet: ReplicaSet | null;
  /** Without those that are being deleted, sorted by name. */
  readonly pods: readonly Pod[];
};

export function findNewestPods(deployment: Deployment, input: RolloutInput): NewestPods {
  const replicaSet = findNewestReplicaSet(
    input.replicaSets.filter((candidate) => isOwnedBy(candidate, deployment)),
  );
  if (replicaSet === null) return { replicaSet, pods: [] };
  const pods = findOwnPods(deployment, input, (each) => each === replicaSet);
  return { replicaSet, pods: pods.filter((pod) => pod.metadata.deletionTimestamp === undefined) };
}

/** The pods of the replica sets that pass the filter, including terminating pods. Sorted by name. */
export function findOwnPods(
  deployment: Deployment,
  { replicaSets, pods }: RolloutInput,
  isMatch: (replicaSet: ReplicaSet) => boolean = () => true,
): readonly Pod[] {
  const owners = replicaSets.filter((each) => isOwnedBy(each, deployment) && isMatch(each));
  return pods
    .filter((pod) => owners.some((owner) => isOwnedBy(pod, owner)))
    .sort((left, right) => compareText(getName(left), getName(right)));
}

/** The deployment controller numbers its replica sets; a rollback gives an old one the newest number. */
function findNewestReplicaSet(replicaSets: readonly ReplicaSet[]): ReplicaSet | null {
  const newestFirst = replicaSets.toSorted(
    (left, right) =>
      getRevision(right) - getRevision(left) ||
      compareText(createdAt(right), createdAt(left)) ||
      compareText(getName(left), getName(right)),
  );
  return newestFirst[0] ?? null;
}

function getRevision(replicaSet: ReplicaSet): number {
  const revision = Number(replicaSet.metadata.annotations?.[revisionAnnotation]);
  return Number.isSafeInteger(revision) ? revision : 0;
}

function createdAt(replicaSet: ReplicaSet): string {
  return replicaSet.metadata.creationTimestamp ?? '';
}

function isOwnedBy(child: KubeObject, owner: KubeObject): boolean {
  const uid = owner.metadata.uid;
  const owners = child.metadata.ownerReferences ?? [];
  return uid !== undefined && owners.some((reference) => reference.uid === uid);
}

export function getName(object: KubeObject): string {
  return object.metadata.name ?? '';
}
