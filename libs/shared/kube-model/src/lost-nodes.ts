/**
 * What a pod shows about a lost node. Windlass may not read nodes or volumes, and events expire, so
 * this only uses the pod. When a node stops reporting, Kubernetes does the following:
 *
 * 1. After about 50 s, it sets `Ready` of its pods to False. Unlike a kubelet, it gives no reason,
 *    and leaves `ContainersReady` and the containers as they were. A pod that wasn't ready doesn't change.
 * 2. After 5 more minutes, it evicts them. They stay terminating until the node confirms that they have stopped.
 */
import type { ObjectCondition, Pod } from './objects.ts';

export const NodeReason = {
  NotResponding: 'NodeNotResponding',
  /** The pod is long past its grace period, or blocks others until its node responds. */
  StuckTerminating: 'StuckTerminating',
  /** No node can run the pod with its volume. */
  VolumeUnreachable: 'VolumeUnreachable',
} as const;

export type NodeProblem = {
  readonly reason: (typeof NodeReason)[keyof typeof NodeReason];
  /** Follows `Pod NAME: `. */
  readonly message: string;
};

export function isNodeReason(reason: string): boolean {
  return Object.values<string>(NodeReason).includes(reason);
}

/** A working node confirms within seconds that a pod has stopped. */
const confirmationMsMax = 60_000;

/** The scheduler's words for a node that a volume rules out. They depend on its version. */
const volumeConflict =
  /volume node affinity|PersistentVolume's node affinity|no available volume zone|\[VolumeBinding\]/;

export function findPodCondition(pod: Pod, type: string): ObjectCondition | undefined {
  return pod.status?.conditions?.find((each) => each.type === type);
}

/** Such a pod was replaced. Kubernetes keeps it until it is deleted or garbage-collected. */
export function isTerminated({ status }: Pod): boolean {
  return status?.phase === 'Failed' || status?.phase === 'Succeeded';
}

/** `deletionTimestamp` is the end of the grace period. */
export function isStuckTerminating(pod: Pod, nowMs: number): boolean {
  const endMs = Date.parse(pod.metadata.deletionTimestamp ?? '');
  return !isTerminated(pod) && nowMs > endMs + confirmationMsMax;
}

/** @param others pods that may show the loss of its node, if this one wasn't ready at that time */
export function isOnLostNode(pod: Pod, nowMs: number, others: readonly Pod[] = []): boolean {
  if (showsLostNode(pod, nowMs)) return true;
  const node = pod.spec?.nodeName;
  if (!node || isTerminated(pod) || findPodCondition(pod, 'Ready')?.status === 'True') return false;
  const createdMs = Date.parse(pod.metadata.creationTimestamp ?? '');
  // A node that takes new pods is back.
  const isOutdated = (other: Pod) =>
    Date.parse(findPodCondition(other, 'Ready')?.lastTransitionTime ?? '') <= createdMs;
  return others.some(
    (other) => other.spec?.nodeName === node && showsLostNode(other, nowMs) && !isOutdated(other),
  );
}

function showsLostNode(pod: Pod, nowMs: number): boolean {
  const ready = findPodCondition(pod, 'Ready');
  const isMarked =
    ready?.status === 'False' &&
    !ready.reason &&
    findPodCondition(pod, 'ContainersReady')?.status === 'True';
  const isEvicted = findPodCondition(pod, 'DisruptionTarget')?.reason === 'DeletionByTaintManager';
  return (isMarked && !isTerminated(pod)) || (isEvicted && isStuckTerminating(pod, nowMs));
}

/**
 * Null if the pod shows no such problem.
 *
 * @param others the pods of the same workload. One of them may show where the pod's volume is
 */
export function findNodeProblem(
  pod: Pod,
  nowMs: number,
  others: readonly Pod[] = [],
): NodeProblem | null {
  const node = pod.spec?.nodeName;
  if (isOnLostNode(pod, nowMs, others))
    return { reason: NodeReason.NotResponding, message: `its node ${node} is not responding` };
  if (isStuckTerminating(pod, nowMs)) {
    const message = `its node ${node} has not confirmed that it has stopped`;
    return { reason: NodeReason.StuckTerminating, message };
  }
  const claims = listMountedVolumeClaims(pod);
  if (pod.status?.phase !== 'Pending' || claims.length === 0) return null;
  const scheduled = findPodCondition(pod, 'PodScheduled');
  // Such as `0/3 nodes are available: 1 Insufficient cpu, 2 node(s) had …. preemption: …`
  const [, list = ''] = /: (.*?)(?:\. |\.?$)/.exec(scheduled?.message ?? '') ?? [];
  if (!volumeConflict.test(list)) return null;
  // A lost node has a taint, but so has a control plane. Other reasons may apply to the volume's node.
  const rest = list.split(', ').filter((each) => !volumeConflict.test(each) && !/taint/.test(each));
  const volume = `${claims.length === 1 ? 'its volume' : 'one of its volumes'} ${claims.join(', ')}`;
  const where =
    describeLostUser(pod, others, nowMs) ??
    `none of them can take the pod${rest.length === 0 ? '' : ` (${rest.join(', ')})`}`;
  const message = `${volume} can only be used on certain nodes, and ${where}`;
  return { reason: NodeReason.VolumeUnreachable, message };
}

/** Such as `was last used on node a, which is not responding`. Null if no lost pod shares a volume. */
export function describeLostUser(pod: Pod, others: readonly Pod[], nowMs: number): string | null {
  const user = others.find(
    (other) =>
      isOnLostNode(other, nowMs) &&
      listMountedVolumeClaims(other).some((each) => listMountedVolumeClaims(pod).includes(each)),
  );
  return user ? `was last used on node ${user.spec?.nodeName}, which is not responding` : null;
}

export function listMountedVolumeClaims({ spec }: Pod): string[] {
  return (spec?.volumes ?? []).flatMap((each) => each.persistentVolumeClaim?.claimName ?? []);
}

/** The first terminating pod that won't go away by itself, with the way out. Null if there is none. */
export function describeStuckPod(pods: readonly Pod[], nowMs: number): string | null {
  const stuck = pods.filter((pod) => pod.metadata.deletionTimestamp && findNodeProblem(pod, nowMs));
  const [first] = stuck;
  if (first === undefined) return null;
  const { name, namespace } = first.metadata;
  const more = stuck.length === 1 ? '' : ` (and ${stuck.length - 1} more)`;
  const cause = findNodeProblem(first, nowMs)?.message;
  const repair = isOnLostNode(first, nowMs) ? 'Bring the node back' : 'Check the node';
  // A pod that still runs after a forced deletion could write to the same data as its replacement.
  return `Pod ${name}${more} is stuck terminating: ${cause}. ${repair}, or make sure that it is switched off and run \`kubectl delete pod ${name} -n ${namespace} --force\``;
}
