/** Lists the pods of a deployment or database, with a short summary of each. */

import { type CallOptions, type KubeClient, pods } from '@windlass/kube';
import { type ContainerStatus, findNodeProblem, type Pod as KubePod } from '@windlass/kube-model';
import { clusterDeadlineMs, fromCluster } from './connection.ts';
import type { Pod } from './schemas.ts';

/** A deployment has at most 1,000 replicas, and up to twice as many pods during a rollout. */
const podsMax = 2_500;

/** Newest first. */
export async function listPods(
  kube: KubeClient,
  namespace: string,
  labelSelector: string,
  options: Pick<CallOptions, 'signal'> = {},
): Promise<readonly KubePod[]> {
  const limits = { itemsMax: podsMax, deadlineMs: clusterDeadlineMs, ...options };
  const list = await fromCluster(kube.listAll(pods, { namespace, labelSelector, ...limits }));
  return list.items.toSorted(
    (left, right) => getCreatedAt(right).localeCompare(getCreatedAt(left)) || byName(left, right),
  );
}

/**
 * @param others the pods of the same deployment or database
 * @param container the one whose image is shown; default: the first
 */
export function presentPod(
  pod: KubePod,
  others: readonly KubePod[],
  container?: string,
  revision: number | null = null,
): Pod {
  const { containers = [], initContainers } = pod.spec ?? {};
  const statuses = getActiveStatuses(pod);
  return {
    name: pod.metadata.name ?? '',
    revision,
    phase: pod.status?.phase ?? 'Unknown',
    ready: isReady(pod),
    restarts: statuses.reduce((sum, status) => sum + status.restartCount, 0),
    image: (containers.find(({ name }) => name === container) ?? containers[0])?.image ?? '',
    node: pod.spec?.nodeName ?? null,
    podIp: pod.status?.podIP ?? null,
    ...explainPod(pod, others),
    containers: statuses.map((status) => ({
      name: status.name,
      ready: status.ready,
      restarts: status.restartCount,
      state: getStateName(status),
      reason: getReason(status),
      message: getMessage(status),
      exitCode:
        status.state?.terminated?.exitCode ?? status.lastState?.terminated?.exitCode ?? null,
    })),
    ...(initContainers && { initContainers: initContainers.map(({ name }) => name) }),
    createdAt: getCreatedAt(pod),
    deletedAt: pod.metadata.deletionTimestamp ?? null,
  };
}

/** Why the pod isn't running normally. Both fields are null if nothing is wrong. */
function explainPod(pod: KubePod, others: readonly KubePod[]): Pick<Pod, 'reason' | 'message'> {
  // This comes first, because the status of the containers on a lost node is out of date.
  const nodeProblem = findNodeProblem(pod, Date.now(), others);
  if (nodeProblem !== null) return nodeProblem;
  const failing = getActiveStatuses(pod).find((status) => getReason(status) !== null);
  const unscheduled = pod.status?.conditions?.find(
    (condition) => condition.type === 'PodScheduled' && condition.status === 'False',
  );
  return {
    reason: pod.status?.reason ?? getReason(failing) ?? unscheduled?.reason ?? null,
    message: pod.status?.message ?? getMessage(failing) ?? unscheduled?.message ?? null,
  };
}

/** The init container that the pod waits for, its containers, and then its sidecars. */
export function getActiveStatuses(pod: KubePod): readonly ContainerStatus[] {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const blocking = findBlockingInitContainer(pod);
  if (blocking !== null) return [blocking, ...containerStatuses];
  const sidecars = initContainerStatuses.filter(({ state }) => state?.terminated?.exitCode !== 0);
  return [...containerStatuses, ...sidecars];
}

/** The init container that the pod waits for; null if there is none. A sidecar only has to start. */
export function findBlockingInitContainer({ status }: KubePod): ContainerStatus | null {
  if (status?.phase === 'Running') return null;
  return status?.initContainerStatuses?.find((each) => !isDone(each)) ?? null;
}

function isDone({ state, ready }: ContainerStatus): boolean {
  return ready || state?.terminated?.exitCode === 0;
}

export function isReady(pod: KubePod): boolean {
  return (
    pod.metadata.deletionTimestamp === undefined &&
    pod.status?.conditions?.some(
      (condition) => condition.type === 'Ready' && condition.status === 'True',
    ) === true
  );
}

function getCreatedAt(pod: KubePod): string {
  return pod.metadata.creationTimestamp ?? '1970-01-01T00:00:00Z';
}

function byName(left: KubePod, right: KubePod): number {
  return (left.metadata.name ?? '').localeCompare(right.metadata.name ?? '');
}

function getStateName(status: ContainerStatus): string {
  if (status.state?.running !== undefined) return 'running';
  if (status.state?.waiting !== undefined) return 'waiting';
  return status.state?.terminated === undefined ? 'unknown' : 'terminated';
}

function getReason(status: ContainerStatus | undefined): string | null {
  return status?.state?.waiting?.reason ?? status?.state?.terminated?.reason ?? null;
}

/** Never the termination message. That is the container's output, and each read of it is audited. */
function getMessage(status: ContainerStatus | undefined): string | null {
  const { waiting, terminated } = status?.state ?? {};
  if (terminated?.message) return "The container's termination message is at the end of its log.";
  return waiting?.message ?? null;
}
