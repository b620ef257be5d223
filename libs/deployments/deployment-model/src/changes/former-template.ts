import { canonicalJson } from '@windlass/base';
import type { PodTemplate, ReplicaSet } from '@windlass/kube-types';
import {
  containerName,
  type DeploymentIdentity,
  type DeploymentSpec,
  readOwnership,
  runningKey,
  toDeployment,
} from '../spec/index.ts';

const revisionName = 'deployment.kubernetes.io/revision';

/**
 * The pod template of the newest replica set that ran this spec. Like `kubectl rollout undo`, a rollback to it also
 * restores settings that a spec can't have. Null if Kubernetes has no such replica set any more.
 *
 * @param replicaSets those of the Deployment
 */
export function formerTemplate(
  spec: DeploymentSpec,
  identity: DeploymentIdentity,
  replicaSets: readonly ReplicaSet[],
): PodTemplate | null {
  const container = containerName(identity);
  const wanted = runningKey(toDeployment(spec, identity).spec.template, container);
  const sets = replicaSets
    .filter((set) => !isBeforeAdoption(set, identity))
    .toSorted((left, right) => revisionOf(right) - revisionOf(left));
  const [newest] = sets;
  const isWanted = (set: ReplicaSet) => runningKey(templateOf(set), container) === wanted;
  const isFine = newest === undefined || newest.spec?.replicas === 0 || hasAvailablePods(newest);
  // The newest replica set already has the wanted spec, but no available pods. So the problem is a setting that a
  // spec can't have, and a replica set that only differs in a restart has the same problem.
  const isStuck = !isFine && isWanted(newest);
  const ordered = isStuck
    ? [...sets.filter((set) => getPodKey(set) !== getPodKey(newest)), newest]
    : sets;
  const found = ordered.find(isWanted);
  return found === undefined ? null : templateOf(found);
}

/**
 * Nobody has checked such pods, so they may have rights that the adoption would refuse. Kubernetes copies the annotations
 * of a Deployment to its current replica set, so the one that was checked and all later ones have ours.
 */
function isBeforeAdoption({ metadata }: ReplicaSet, identity: DeploymentIdentity): boolean {
  return Boolean(identity.adopted) && readOwnership(metadata).requestId !== identity.requestId;
}

/** Without the label that tells apart the pods of two replica sets. */
function templateOf({ spec }: ReplicaSet): PodTemplate {
  const { metadata, ...template } = spec?.template ?? {};
  const { 'pod-template-hash': _hash, ...labels } = metadata?.labels ?? {};
  return { ...template, metadata: { ...metadata, labels } };
}

function getPodKey({ spec }: ReplicaSet): string {
  return canonicalJson(spec?.template?.spec);
}

function revisionOf({ metadata }: ReplicaSet): number {
  return Number(metadata.annotations?.[revisionName] ?? 0);
}

function hasAvailablePods({ status }: ReplicaSet): boolean {
  return (status?.availableReplicas ?? 0) > 0;
}
