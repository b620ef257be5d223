/**
 * Uses a database's pods to correct the health that its operator reports. That health can be too good
 * for two reasons. An operator counts ready instances, whether or not one of them is the primary.
 * And if the operator itself ran on a lost node, its status is out of date.
 */
import { problemThresholds } from '@windlass/diagnosis';
import {
  describeStuckPod,
  findNodeProblem,
  findPodCondition,
  isNodeReason,
  isTerminated,
  type NodeProblem,
  type Pod,
} from '@windlass/kube-model';
import { DatabaseHealth, type Reading } from '../spec/types.ts';
import { findFullDisk, fullDiskReasons } from './full-disk.ts';

type State = Pick<Reading, 'health' | 'reason' | 'message'>;

function getRole({ metadata: { labels } }: Pod): string | undefined {
  return labels?.['cnpg.io/instanceRole'] ?? labels?.['kubedb.com/role'];
}

/** The database's Service selects by this label. KubeDB calls the primary of Redis `master`. */
export function isPrimary(pod: Pod): boolean {
  return getRole(pod) === 'primary' || getRole(pod) === 'master';
}

function isServing(pod: Pod): boolean {
  return !pod.metadata.deletionTimestamp && findPodCondition(pod, 'Ready')?.status === 'True';
}

/** Whether its pods can show that the health is out of date. */
export function shouldBeRunning(health: DatabaseHealth): boolean {
  return health !== DatabaseHealth.Missing && health !== DatabaseHealth.Halted;
}

export const noPrimaryReason = 'NoPrimary';
export const unschedulableReason = 'Unschedulable';

/**
 * Whether a database is down if none of its pods is found. KubeDB may label its pods in ways that we
 * haven't seen. So missing pods only count for KubeDB if its pods were found before, which the reason
 * of the last health shows.
 */
export function expectsPods(operator: string, lastReason = ''): boolean {
  const hasFoundPodsBefore =
    [noPrimaryReason, unschedulableReason].includes(lastReason) || isNodeReason(lastReason);
  return operator === 'cloudnative-pg' || hasFoundPodsBefore;
}

/**
 * The state that the pods show. It is never better than the reported one.
 *
 * @param reported the operator's view
 * @param instances the database's pods
 */
export function checkInstances(reported: State, instances: readonly Pod[], nowMs: number): State {
  const pods = instances.filter((pod) => !isTerminated(pod));
  const nodeProblem = findFirstNodeProblem(pods, nowMs);
  // It comes first, because it also keeps the operator from replacing the pods of a lost node.
  const fullDisk = findFullDisk(pods);
  if (fullDisk !== null) {
    const isUp = hasServingPrimary(pods) && reported.health !== DatabaseHealth.Unhealthy;
    return { ...fullDisk, health: isUp ? DatabaseHealth.Degraded : DatabaseHealth.Unhealthy };
  }
  if (hasServingPrimary(pods)) {
    const hasRoomAgain = fullDiskReasons.includes(reported.reason) && pods.every(isServing);
    if (hasRoomAgain) return { health: reported.health, reason: 'Recovering', message: '' };
    if (nodeProblem === null) return reported;
    const isUnhealthy = reported.health === DatabaseHealth.Unhealthy;
    return { ...nodeProblem, health: isUnhealthy ? reported.health : DatabaseHealth.Degraded };
  }
  if (nodeProblem !== null) return toOutage(nodeProblem.reason, nodeProblem.message);
  if (hasOperatorMissedOutage(reported, pods, nowMs))
    return toOutage(noPrimaryReason, reported.message);
  return reported;
}

/**
 * Gives the scheduler's reason for a pending pod, where the operator only asks the user to wait.
 * The health stays the same.
 *
 * @param state the result of `checkInstances`
 */
export function explainUnscheduled(state: State, pods: readonly Pod[]): State {
  const hasOtherCause =
    state.health === DatabaseHealth.Unknown ||
    isNodeReason(state.reason) ||
    fullDiskReasons.includes(state.reason);
  if (state.health === DatabaseHealth.Healthy || hasOtherCause) return state;
  for (const pod of sortPrimaryFirst(pods)) {
    const scheduled = findPodCondition(pod, 'PodScheduled');
    if (scheduled?.reason !== unschedulableReason || pod.metadata.deletionTimestamp) continue;
    const message = `Pod ${pod.metadata.name} cannot be scheduled: ${scheduled.message ?? ''}`;
    return state.reason === noPrimaryReason
      ? toOutage(unschedulableReason, message)
      : { health: state.health, reason: unschedulableReason, message };
  }
  return state;
}

/** The two outages that only a synchronous database has. */
export const noStandbyReason = 'NoStandby';
export const noQuorumReason = 'NoFailoverQuorum';

/**
 * Adds what missing standbys mean for a synchronous database. The operator's status shows neither case.
 *
 * @param state the result of `checkInstances`
 * @param spec as the resource has it
 */
export function checkStandbys(state: State, spec: Reading['spec'], pods: readonly Pod[]): State {
  const hasProblem =
    state.health === DatabaseHealth.Degraded || state.health === DatabaseHealth.Unhealthy;
  if (!spec.synchronous || spec.halted || !hasProblem) return state;
  const outage = findStandbyOutage(spec.replicas - 1, pods);
  if (outage === null) return state;
  return {
    health: DatabaseHealth.Unhealthy,
    // A full disk has its own remedy.
    reason: fullDiskReasons.includes(state.reason) ? state.reason : outage.reason,
    message: state.message === '' ? outage.message : `${outage.message}. ${state.message}`,
  };
}

function findStandbyOutage(
  standbysCount: number,
  pods: readonly Pod[],
): Omit<State, 'health'> | null {
  const readyCount = pods.filter((pod) => isServing(pod) && !isPrimary(pod)).length;
  if (hasServingPrimary(pods)) {
    const message =
      'Writes are waiting, because replication is synchronous and no standby is ready';
    return readyCount === 0 ? { reason: noStandbyReason, message } : null;
  }
  if (readyCount === 0 || readyCount >= standbysCount) return null;
  return {
    reason: noQuorumReason,
    message: `There is no failover with only ${readyCount} of ${standbysCount} standbys ready, because a missing one may have the last acknowledged writes`,
  };
}

/** If no pod has a role label, any pod counts as the primary. */
function hasServingPrimary(pods: readonly Pod[]): boolean {
  const hasRoles = pods.some((pod) => Boolean(getRole(pod)));
  const primaries = hasRoles ? pods.filter(isPrimary) : pods;
  return primaries.some(isServing);
}

function sortPrimaryFirst(pods: readonly Pod[]): readonly Pod[] {
  return [...pods.filter(isPrimary), ...pods.filter((pod) => !isPrimary(pod))];
}

/** The problem of the primary, or else of another pod. Its message names the pod. */
function findFirstNodeProblem(pods: readonly Pod[], nowMs: number): NodeProblem | null {
  for (const pod of sortPrimaryFirst(pods)) {
    const problem = findNodeProblem(pod, nowMs);
    if (problem === null) continue;
    const stuckMessage = describeStuckPod([pod], nowMs);
    return { ...problem, message: stuckMessage ?? `Pod ${pod.metadata.name}: ${problem.message}` };
  }
  return null;
}

/**
 * Decides whether to overrule the operator while no primary is serving. A working operator soon
 * notices a pod that isn't ready, and knows better what that means, so it gets some time.
 */
function hasOperatorMissedOutage({ health }: State, pods: readonly Pod[], nowMs: number): boolean {
  const isOperatorLate = pods.some((pod) => isLongNotServing(pod, nowMs));
  // Only replicas are left: the primary's pod was deleted, and nothing has replaced it.
  const isPrimaryGone = pods.every(isServing);
  switch (health) {
    case DatabaseHealth.Healthy:
      return isOperatorLate || isPrimaryGone;
    case DatabaseHealth.Unknown:
      return isOperatorLate;
    // The operator has counted the ready replicas, but they accept no writes.
    case DatabaseHealth.Degraded:
      return true;
    default:
      return false;
  }
}

function isLongNotServing(pod: Pod, nowMs: number): boolean {
  if (isServing(pod)) return false;
  const since =
    findPodCondition(pod, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp;
  return nowMs - Date.parse(since ?? '') >= problemThresholds.pendingMs;
}

function toOutage(reason: string, details: State['message']): State {
  const message = details ? `No primary is ready. ${details}` : 'No primary is ready';
  return { health: DatabaseHealth.Unhealthy, reason, message };
}
