/** What lost nodes mean for a whole Deployment. kube-model recognizes them in single pods. */
import {
  type Deployment,
  describeStuckPod,
  findNodeProblem,
  isNodeReason,
  isOnLostNode,
  isTerminated,
  NodeReason,
  type Pod,
} from '@windlass/kube-model';
import { findOwnPods, type NewestPods } from './newest-pods.ts';
import { findWorstPodProblem } from './pod-problem.ts';
import type { PodProblem } from './problem.ts';
import { getReplicaCounts } from './replica-counts.ts';
import type { RolloutInput } from './types.ts';

export type NodeLoss = {
  /** Names a pod on a lost node. */
  readonly problem: PodProblem;
  /** No pod of the Deployment is ready. */
  readonly isDown: boolean;
  /** No pod is ready, and none will start elsewhere until Kubernetes evicts the lost pods. */
  readonly isOutage: boolean;
};

/**
 * Null if no pod is on a lost node.
 *
 * @param ownPods all pods of the Deployment, including old and terminating ones
 */
export function findNodeLoss(
  deployment: Deployment,
  newest: NewestPods,
  ownPods: readonly Pod[],
  nowMs: number,
): NodeLoss | null {
  const lostPods = ownPods.filter((pod) => isOnLostNode(pod, nowMs, ownPods));
  const problem = findWorstPodProblem(lostPods, [], nowMs, ownPods);
  if (problem === null) return null;
  const isDown = getReplicaCounts(deployment).ready === 0;
  return { problem, isDown, isOutage: isDown && areAllNewPodsLost(deployment, newest, lostPods) };
}

/** False if a rollout or a scale-up is about to start a pod on another node. */
function areAllNewPodsLost(
  deployment: Deployment,
  newest: NewestPods,
  lostPods: readonly Pod[],
): boolean {
  const { desired, updated } = getReplicaCounts(deployment);
  const newPods = newest.pods.filter((pod) => !isTerminated(pod));
  const hasAllNewPods = desired > 0 && updated >= desired && newPods.length >= desired;
  return hasAllNewPods && newPods.every((pod) => lostPods.includes(pod));
}

/**
 * Puts the lost node in front of the problem's message, if it explains more than the problem does:
 * why no pod is ready, or why the cluster has no room for a new pod.
 */
export function mentionNodeLoss(problem: PodProblem, loss: NodeLoss | null): PodProblem {
  if (loss === null) return problem;
  const explainsDowntime = loss.isDown && !isNodeReason(problem.reason);
  const explainsLackOfRoom = problem.reason === 'Unschedulable';
  if (!explainsDowntime && !explainsLackOfRoom) return problem;
  return { ...problem, message: `${loss.problem.message}. ${problem.message}` };
}

/**
 * With the strategy Recreate, Kubernetes waits for the pods of all replica sets that it has scaled
 * down, without any deadline. So one stuck pod blocks the rollout.
 */
export function findBlockedRecreation(
  deployment: Deployment,
  input: RolloutInput,
  nowMs: number,
): PodProblem | null {
  const { desired, updated } = getReplicaCounts(deployment);
  const isRecreate = deployment.spec?.strategy?.type === 'Recreate';
  const awaitsFirstNewPod = desired > 0 && updated === 0;
  if (!isRecreate || !awaitsFirstNewPod) return null;
  const oldPods = findOwnPods(deployment, input, ({ spec }) => spec?.replicas === 0);
  const stuckPod = describeStuckPod(oldPods, nowMs);
  if (stuckPod === null) return null;
  const message = `With the strategy Recreate, no pod starts until the old ones are gone. ${stuckPod}`;
  return { reason: NodeReason.StuckTerminating, message, stuck: true };
}

/** A foreground deletion waits for all pods of the Deployment, so one stuck pod blocks it. */
export function findBlockedDeletion(ownPods: readonly Pod[], nowMs: number): PodProblem | null {
  const message = describeStuckPod(ownPods, nowMs);
  return message === null ? null : { reason: NodeReason.StuckTerminating, message, stuck: true };
}

/** The worst problem that a node causes. A terminating pod only counts if no other pod has one. */
export function findWorstNodeProblem(ownPods: readonly Pod[], nowMs: number): PodProblem | null {
  const affected = ownPods.filter((pod) => findNodeProblem(pod, nowMs) !== null);
  const notTerminating = affected.filter((pod) => pod.metadata.deletionTimestamp === undefined);
  const candidates = notTerminating.length > 0 ? notTerminating : affected;
  return findWorstPodProblem(candidates, [], nowMs, ownPods);
}
