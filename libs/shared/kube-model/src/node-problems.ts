/**
 * The problems that a node causes for a pod, with messages for users. Deployments and databases
 * report them in the same words. lost-nodes.ts explains how a lost node is recognized.
 */
import { isOnLostNode } from './lost-nodes.ts';
import type { Pod } from './objects.ts';
import { findPodCondition, isStuckTerminating, listMountedVolumeClaims } from './pods.ts';

export const NodeReason = {
  /** The pod is on a lost node. */
  NotResponding: 'NodeNotResponding',
  /** The pod is long past its grace period, or blocks other pods until its node responds. */
  StuckTerminating: 'StuckTerminating',
  /** No node can run the pod with its volume. */
  VolumeUnreachable: 'VolumeUnreachable',
} as const;

export type NodeProblem = {
  readonly reason: (typeof NodeReason)[keyof typeof NodeReason];
  /** Completes a sentence that starts with `Pod NAME: `. */
  readonly message: string;
};

/** The scheduler's words for a node that a volume rules out. They depend on its version. */
const volumeConflict =
  /volume node affinity|PersistentVolume's node affinity|no available volume zone|\[VolumeBinding\]/;

export function isNodeReason(reason: string): boolean {
  return Object.values<string>(NodeReason).includes(reason);
}

/**
 * The problem that a node causes for the pod; null if there is none.
 *
 * @param others the pods of the same workload. One of them may show that the pod's node is lost, or
 *   on which node the pod's volume is
 */
export function findNodeProblem(
  pod: Pod,
  nowMs: number,
  others: readonly Pod[] = [],
): NodeProblem | null {
  const node = pod.spec?.nodeName;
  if (isOnLostNode(pod, nowMs, others)) {
    return { reason: NodeReason.NotResponding, message: `its node ${node} is not responding` };
  }
  if (isStuckTerminating(pod, nowMs)) {
    const message = `its node ${node} has not confirmed that it has stopped`;
    return { reason: NodeReason.StuckTerminating, message };
  }
  return findUnreachableVolume(pod, others, nowMs);
}

/** A local or zonal volume ties its pod to certain nodes. If those are lost, the pod stays pending. */
function findUnreachableVolume(
  pod: Pod,
  others: readonly Pod[],
  nowMs: number,
): NodeProblem | null {
  const volumeClaims = listMountedVolumeClaims(pod);
  if (pod.status?.phase !== 'Pending' || volumeClaims.length === 0) return null;
  const rejections = listSchedulerRejections(pod);
  if (!rejections.some((rejection) => volumeConflict.test(rejection))) return null;

  const volume = volumeClaims.length === 1 ? 'its volume' : 'one of its volumes';
  const cause = describeLostVolumeUser(pod, others, nowMs) ?? describeOtherRejections(rejections);
  const message = `${volume} ${volumeClaims.join(', ')} can only be used on certain nodes, and ${cause}`;
  return { reason: NodeReason.VolumeUnreachable, message };
}

/**
 * The reasons for which the scheduler has rejected nodes. Its message lists them after the colon:
 * `0/3 nodes are available: 1 Insufficient cpu, 2 node(s) had …. preemption: …`
 */
function listSchedulerRejections(pod: Pod): readonly string[] {
  const message = findPodCondition(pod, 'PodScheduled')?.message ?? '';
  // The list ends with the first sentence.
  const list = /: (.*?)(?:\. |\.?$)/.exec(message)?.[1];
  return list === undefined ? [] : list.split(', ');
}

/**
 * Lists the rejections that may apply to the volume's own node, such as a lack of CPU. Taints are
 * left out, because they prove nothing: a lost node has one, but so does a control plane node.
 */
function describeOtherRejections(rejections: readonly string[]): string {
  const relevant = rejections.filter(
    (rejection) => !volumeConflict.test(rejection) && !rejection.includes('taint'),
  );
  const details = relevant.length === 0 ? '' : ` (${relevant.join(', ')})`;
  return `none of them can take the pod${details}`;
}

/**
 * Says where the pod's volume is, if a pod on a lost node uses the same volume; otherwise null. The
 * text completes a sentence about the volume: `was last used on node a, which is not responding`.
 */
export function describeLostVolumeUser(
  pod: Pod,
  others: readonly Pod[],
  nowMs: number,
): string | null {
  const volumeClaims = listMountedVolumeClaims(pod);
  const sharesVolume = (other: Pod) =>
    listMountedVolumeClaims(other).some((name) => volumeClaims.includes(name));
  const lostUser = others.find((other) => isOnLostNode(other, nowMs) && sharesVolume(other));
  if (lostUser === undefined) return null;
  return `was last used on node ${lostUser.spec?.nodeName}, which is not responding`;
}

/**
 * Names the first terminating pod that won't go away by itself, and says how to remove it. Null if
 * there is no such pod.
 */
export function describeStuckPod(pods: readonly Pod[], nowMs: number): string | null {
  const terminating = pods.filter((pod) => pod.metadata.deletionTimestamp !== undefined);
  const [first, ...rest] = terminating.flatMap((pod) => {
    const problem = findNodeProblem(pod, nowMs);
    return problem === null ? [] : [{ pod, problem }];
  });
  if (first === undefined) return null;

  const { name, namespace } = first.pod.metadata;
  const more = rest.length === 0 ? '' : ` (and ${rest.length} more)`;
  const isNodeLost = first.problem.reason === NodeReason.NotResponding;
  const repair = isNodeLost ? 'Bring the node back' : 'Check the node';
  // A pod that still runs after a forced deletion could write to the same data as its replacement.
  const force = `make sure that it is switched off and run \`kubectl delete pod ${name} -n ${namespace} --force\``;
  return `Pod ${name}${more} is stuck terminating: ${first.problem.message}. ${repair}, or ${force}`;
}
