/** Finds the objects of a deployment in the cluster: its replica sets, pods and events. */

import { listReplicaSets } from '@windlass/deployment-cluster';
import {
  containerName,
  type DeploymentNames,
  getPodRevision,
  objectName,
  readOwnership,
} from '@windlass/deployment-model';
import type { DeploymentRecord } from '@windlass/deployment-store';
import { deployments, formatSelector, type KubeClient } from '@windlass/kube';
import type { Deployment, KubeObject, Pod, ReplicaSet } from '@windlass/kube-model';
import {
  clusterDeadlineMs,
  fromCluster,
  orNull,
  requireKube,
} from '../common/cluster/connection.ts';
import { listEventsWithPods } from '../common/cluster/events.ts';
import { listPods, presentPod } from '../common/cluster/pods.ts';
import type { ClusterEvent, Pod as ShownPod } from '../common/cluster/schemas.ts';
import type { DeploymentDeps } from './dependencies.ts';

/** Replica sets whose events are read. Each one costs Kubernetes a full scan of its events. */
const replicaSetsMax = 4;

export type DeploymentObjects = {
  /** Name of the container that the spec describes. */
  readonly container: string;
  readonly deployment: Deployment | null;
  readonly replicaSets: readonly ReplicaSet[];
  /** Newest first. */
  readonly pods: readonly Pod[];
};

type LiveDeployment = {
  readonly names: DeploymentNames;
  readonly live: Deployment | null;
};

/** `live` is null if the Deployment doesn't exist, or is another object with the same name. */
export async function readLiveDeployment(
  deps: Pick<DeploymentDeps, 'kube' | 'requests'>,
  known: Pick<DeploymentRecord, 'namespace' | 'identifier' | 'requestId'> & { uid?: string },
  options = { deadlineMs: clusterDeadlineMs },
): Promise<LiveDeployment> {
  const { namespace, identifier, uid, requestId } = known;
  const names = { identifier, adopted: await deps.requests.getAdopted(identifier) };
  const key = { namespace, name: objectName(names), ...options };
  const live = await orNull(requireKube(deps.kube).get(deployments, key));
  const isOurs =
    live !== null &&
    (live.metadata.uid === uid || readOwnership(live.metadata).requestId === requestId);
  return { names, live: isOurs ? live : null };
}

/**
 * Lists by the Deployment's selector, then filters by owner. The selector alone could also match
 * the pods of another Deployment, or those of the identifier's former owner.
 */
export async function readDeploymentObjects(
  deps: Pick<DeploymentDeps, 'kube' | 'requests'>,
  record: DeploymentRecord,
  signal?: AbortSignal,
): Promise<DeploymentObjects> {
  const kube = requireKube(deps.kube);
  const { namespace } = record;
  const options = { deadlineMs: clusterDeadlineMs, ...(signal && { signal }) };
  const { names, live: deployment } = await readLiveDeployment(deps, record, options);
  const container = containerName(names);
  if (deployment === null) return { container, deployment, replicaSets: [], pods: [] };
  // List the pods first, so that the second list includes all of their replica sets.
  const selector = formatSelector(deployment.spec?.selector);
  const selected = await listPods(kube, namespace, selector, options);
  const replicaSets = await fromCluster(listReplicaSets(kube, deployment, options));
  const owners = new Set(replicaSets.map((set) => set.metadata.uid));
  const pods = selected.filter((pod) =>
    pod.metadata.ownerReferences?.some((owner) => owners.has(owner.uid)),
  );
  return { container, deployment, replicaSets, pods };
}

/** The pods with their revisions, newest first. */
export function presentPods(
  { pods, replicaSets, container }: DeploymentObjects,
  request: string,
): ShownPod[] {
  return pods.map((pod) => {
    const owners = pod.metadata.ownerReferences ?? [];
    const set = replicaSets.find(({ metadata }) => owners.some(({ uid }) => uid === metadata.uid));
    const revision = set === undefined ? null : getPodRevision(set, request);
    return presentPod(pod, pods, container, revision);
  });
}

/** Newest first. */
export function listClusterEvents(
  kube: KubeClient,
  namespace: string,
  { deployment, replicaSets, pods }: DeploymentObjects,
): Promise<readonly ClusterEvent[]> {
  const newestSets = replicaSets.toSorted((left, right) => createdAt(right) - createdAt(left));
  const owners = [deployment ?? [], newestSets.slice(0, replicaSetsMax)].flat();
  return listEventsWithPods(kube, namespace, owners, pods);
}

function createdAt(object: KubeObject): number {
  return Date.parse(object.metadata.creationTimestamp ?? '') || 0;
}
