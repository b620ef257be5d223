/**
 * Corrects the operator's health with the pods. An operator counts ready instances, whether or not
 * one is the primary. And its status stays as it was if it ran on a lost node itself.
 */
import { problemThresholds } from '@windlass/diagnosis';
import {
  describeStuckPod,
  findNodeProblem,
  findPodCondition,
  isNodeReason,
  isTerminated,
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
 * Whether a database without any pod is down. KubeDB may label its pods in ways that we haven't
 * seen, so their absence only counts if they were the reason for the last health.
 */
export function expectsPods(operator: string, lastReason = ''): boolean {
  return operator === 'cloudnative-pg' || lastReason === noPrimary || isNodeReason(lastReason);
}

/** Never reports a better health than the operator. @param instances the database's pods */
export function checkInstances(reported: State, instances: readonly Pod[], nowMs: number): State {
  const { health } = reported;
  const pods = instances.filter((pod) => !isTerminated(pod));
  const hasRoles = pods.some(getRole);
  const hasPrimary = pods.some((pod) => isServing(pod) && (isPrimary(pod) || !hasRoles));
  const [lost] = pods
    .toSorted((left, right) => Number(isPrimary(right)) - Number(isPrimary(left)))
    .flatMap((pod) => {
      const found = findNodeProblem(pod, nowMs);
      if (found === null) return [];
      const message =
        describeStuckPod([pod], nowMs) ?? `Pod ${pod.metadata.name}: ${found.message}`;
      return [{ ...found, message }];
    });
  if (hasPrimary) {
    const worst = health === DatabaseHealth.Unhealthy ? health : DatabaseHealth.Degraded;
    return lost ? { ...lost, health: worst } : reported;
  }
  const down = { health: DatabaseHealth.Unhealthy, reason: lost?.reason ?? noPrimary };
  if (lost) return { ...down, message: `No primary is ready. ${lost.message}` };
  // A working operator soon notices a pod that isn't ready, and knows better what that means.
  const isOutdated =
    (health === DatabaseHealth.Healthy || health === DatabaseHealth.Unknown) &&
    pods.some((pod) => {
      const since = findPodCondition(pod, 'Ready')?.lastTransitionTime;
      const sinceMs = Date.parse(since ?? pod.metadata.creationTimestamp ?? '');
      return !isServing(pod) && nowMs - sinceMs >= problemThresholds.pendingMs;
    });
  // The primary's pod was deleted, and nothing has replaced it.
  const isGone = health === DatabaseHealth.Healthy && pods.every(isServing);
  if (!isOutdated && !isGone && health !== DatabaseHealth.Degraded) return reported;
  return { ...down, message: ['No primary is ready', reported.message].filter(Boolean).join('. ') };
}
