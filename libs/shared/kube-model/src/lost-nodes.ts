/**
 * Recognizes the pods of a lost node: a node that has stopped reporting to the API server. Windlass
 * has no permission to read nodes, and events expire, so the pods are the only evidence.
 *
 * Kubernetes changes the pods of a lost node in two steps:
 *
 * 1. After about 50 seconds, the node controller sets the `Ready` condition of each pod to False.
 *    A pod that wasn't ready doesn't change.
 * 2. After 5 more minutes, the pods are evicted. They stay terminating until the node confirms that
 *    they have stopped.
 *
 * Read next: node-problems.ts, which explains the consequences to users.
 */
import type { Pod } from './objects.ts';
import { findPodCondition, isStuckTerminating, isTerminated } from './pods.ts';

/**
 * True if the pod's node has stopped responding.
 *
 * @param others the other pods of the same workload. A pod that wasn't ready when its node was lost
 *   shows nothing until it is evicted, but another pod on that node may show the loss earlier
 */
export function isOnLostNode(pod: Pod, nowMs: number, others: readonly Pod[] = []): boolean {
  return showsLostNode(pod, nowMs) || isLostWithNeighbor(pod, others, nowMs);
}

/** True if the pod itself shows one of the two steps. */
function showsLostNode(pod: Pod, nowMs: number): boolean {
  if (isTerminated(pod)) return false;
  return isMarkedByNodeController(pod) || isStuckAfterEviction(pod, nowMs);
}

/**
 * Step 1. A kubelet always gives a reason why a pod isn't ready. The node controller gives none, and
 * leaves `ContainersReady` as it was.
 */
function isMarkedByNodeController(pod: Pod): boolean {
  const ready = findPodCondition(pod, 'Ready');
  const isNotReadyWithoutReason = ready?.status === 'False' && !ready.reason;
  const areContainersReady = findPodCondition(pod, 'ContainersReady')?.status === 'True';
  return isNotReadyWithoutReason && areContainersReady;
}

/** Step 2. Other taints evict pods too, but a working node then confirms that they have stopped. */
function isStuckAfterEviction(pod: Pod, nowMs: number): boolean {
  const disruption = findPodCondition(pod, 'DisruptionTarget');
  const isEvictedByTaint = disruption?.reason === 'DeletionByTaintManager';
  return isEvictedByTaint && isStuckTerminating(pod, nowMs);
}

/** True if the pod isn't ready, and another pod on the same node shows that the node is lost. */
function isLostWithNeighbor(pod: Pod, others: readonly Pod[], nowMs: number): boolean {
  const node = pod.spec?.nodeName;
  const isReady = findPodCondition(pod, 'Ready')?.status === 'True';
  if (!node || isReady || isTerminated(pod)) return false;
  const lostNeighbors = others.filter(
    (other) => other.spec?.nodeName === node && showsLostNode(other, nowMs),
  );
  // A lost node gets no new pods. So a pod that was created since the loss shows that the node is
  // back, and that the neighbor's status is out of date.
  return lostNeighbors.some((neighbor) => !wasCreatedSinceLoss(pod, neighbor));
}

/**
 * The time of the loss is taken to be when the neighbor last stopped being ready. False if one of
 * the two times is unknown.
 */
function wasCreatedSinceLoss(pod: Pod, lostNeighbor: Pod): boolean {
  const createdMs = Date.parse(pod.metadata.creationTimestamp ?? '');
  const lossMs = Date.parse(findPodCondition(lostNeighbor, 'Ready')?.lastTransitionTime ?? '');
  return createdMs >= lossMs;
}
