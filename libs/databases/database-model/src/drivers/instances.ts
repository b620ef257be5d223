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

const noPrimary = 'NoPrimary';

/**
 * Whether a database is down if none of its pods is found. KubeDB may label its pods in ways that we
 * haven't seen. So missing pods only count for KubeDB if its pods were found before, which the reason
 * of the last health shows.
 */
export function expectsPods(operator: string, lastReason = ''): boolean {
  const hasFoundPodsBefore = lastReason === noPrimary || isNodeReason(lastReason);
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
  if (hasServingPrimary(pods)) {
    if (nodeProblem === null) return reported;
    const isUnhealthy = reported.health === DatabaseHealth.Unhealthy;
    return { ...nodeProblem, health: isUnhealthy ? reported.health : DatabaseHealth.Degraded };
  }
  if (nodeProblem !== null) return toOutage(nodeProblem.reason, nodeProblem.message);
  if (hasOperatorMissedOutage(reported, pods, nowMs)) return toOutage(noPrimary, reported.message);
  return reported;
}

/** If no pod has a role label, any pod counts as the primary. */
function hasServingPrimary(pods: readonly Pod[]): boolean {
  const hasRoles = pods.some((pod) => Boolean(getRole(pod)));
  const primaries = hasRoles ? pods.filter(isPrimary) : pods;
  return primaries.some(isServing);
}

/** The problem of the primary, or else of another pod. Its message names the pod. */
function findFirstNodeProblem(pods: readonly Pod[], nowMs: number): NodeProblem | null {
  const primaryFirst = [...pods.filter(isPrimary), ...pods.filter((pod) => !isPrimary(pod))];
  for (const pod of primaryFirst) {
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
