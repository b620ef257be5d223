import { compareText } from '@windlass/base';
import {
  describeLostUser,
  findNodeProblem,
  findPodCondition,
  isTerminated,
  type KubeEvent,
  listMountedVolumeClaims,
  NodeReason,
  type Pod,
} from '@windlass/kube-model';
import { findRecheckEnd, getContainers, longRunMs } from './container.ts';
import { findContainerProblem } from './container-problem.ts';
import { findNewestWarning } from './events.ts';
import { getProblemRank, type PodProblem } from './problem.ts';

/** Matches the events of a volume whose ConfigMap, Secret or key doesn't exist. */
const missingSource = /(?:configmap|secret) "[^"]*" not found|references non-existent/;

/** A working node reports on a new pod within seconds. */
const firstReportMsMax = 60_000;

/**
 * The worst problem of a pod; null if there is none (yet).
 *
 * @param others the pods of the same workload, which may hold its volume
 */
export function findPodProblem(
  pod: Pod,
  events: readonly KubeEvent[],
  nowMs: number,
  others: readonly Pod[] = [],
): PodProblem | null {
  // On a lost node, the status of the containers is out of date. Kubernetes replaces such a pod.
  const lost = findNodeProblem(pod, nowMs, others);
  if (lost !== null) return { ...lost, stuck: lost.reason === NodeReason.VolumeUnreachable };
  const containers = getContainers(pod, events).map((each) => findContainerProblem(each, nowMs));
  if (pod.status?.phase === 'Failed') return toFailedPodProblem(pod.status, findWorst(containers));
  return findWorst([
    ...listConditionProblems(pod),
    ...containers,
    ...listStartProblems(pod, events, nowMs, others),
  ]);
}

/** The pods whose events can change the health, those with the worst problems first. */
export function findUnstablePods(pods: readonly Pod[], nowMs: number): readonly Pod[] {
  return pods
    .filter((pod) => !isTerminated(pod))
    .flatMap((pod) => {
      const problem = findPodProblem(pod, [], nowMs);
      if (problem !== null) return [{ pod, rank: getProblemRank(problem) }];
      const isStable =
        findPodCondition(pod, 'Ready')?.status === 'True' &&
        findRecheckMs([pod], nowMs) === undefined;
      return isStable ? [] : [{ pod, rank: Number.MAX_SAFE_INTEGER }];
    })
    .toSorted((left, right) => left.rank - right.rank)
    .map(({ pod }) => pod);
}

/** Until when healthy pods need rechecks. Undefined if they need none. */
export function findRecheckMs(pods: readonly Pod[], nowMs: number): number | undefined {
  const containers = pods.flatMap((pod) => getContainers(pod, []));
  const ends = containers.flatMap((each) => findRecheckEnd(each, nowMs) ?? []);
  return ends.length === 0 ? undefined : Math.max(...ends);
}

/** If its program exits with 0, the kubelet reports no reason. Other evictions have a condition. */
function hasExceededStorage(pod: Pod): boolean {
  const { phase, reason, message = '' } = pod.status ?? {};
  if (reason === 'Evicted') return /exceed.* limit/.test(message);
  return phase === 'Succeeded' && findPodCondition(pod, 'DisruptionTarget') === undefined;
}

/** Pods that exceed their own storage limit are evicted and replaced, so no restart count shows the loop. */
export function findEvictionLoop(pods: readonly Pod[], nowMs: number): PodProblem | null {
  const [newest, before] = pods
    .filter(hasExceededStorage)
    .map(({ metadata, status }) => ({
      untilMs: Date.parse(metadata?.creationTimestamp ?? '') + longRunMs,
      message: status?.message?.trim() ?? 'their node has given no reason',
    }))
    .filter(({ untilMs }) => nowMs < untilMs)
    .toSorted((left, right) => right.untilMs - left.untilMs);
  if (newest === undefined || before === undefined) return null;
  const message = `Pods keep being evicted: ${newest.message}`;
  return { reason: 'Evicted', message, stuck: true, untilMs: before.untilMs };
}

/**
 * If the pod was evicted, or rejected by its node, another pod replaces it, and may work. If it failed
 * without such a reason, its containers have failed, and won't be restarted.
 */
function toFailedPodProblem(
  status: NonNullable<Pod['status']>,
  exit: PodProblem | null,
): PodProblem {
  const reason = status.reason ?? 'PodFailed';
  const failed = { reason, message: status.message ?? reason, stuck: false };
  return status.reason !== undefined || exit === null ? failed : { ...exit, stuck: true };
}

function listConditionProblems(pod: Pod): readonly PodProblem[] {
  const problems: PodProblem[] = [];
  const scheduled = findPodCondition(pod, 'PodScheduled');
  if (scheduled?.status === 'False' && scheduled.reason === 'Unschedulable') {
    const message = scheduled.message ?? 'no node can run the pod';
    const since = scheduled.lastTransitionTime;
    problems.push({ reason: 'Unschedulable', message, stuck: true, since });
  }
  if (findPodCondition(pod, 'ContainersReady')?.status === 'True') {
    const ready = findPodCondition(pod, 'Ready');
    if (ready?.status === 'False') {
      const message = ready.message ?? 'its containers are ready, but the pod is not';
      problems.push({ reason: 'NotReady', message, stuck: false });
    }
  }
  return problems;
}

/** If a pod doesn't start, only its events have the reason, such as FailedMount. */
function listStartProblems(
  pod: Pod,
  events: readonly KubeEvent[],
  nowMs: number,
  others: readonly Pod[],
): readonly PodProblem[] {
  const started = (pod.status?.containerStatuses ?? []).some(
    (status) => status.state?.running !== undefined || status.state?.terminated !== undefined,
  );
  if (pod.status?.phase !== 'Pending' || started) return [];
  const scheduledMs = Date.parse(findPodCondition(pod, 'PodScheduled')?.lastTransitionTime ?? '');
  const node = pod.spec?.nodeName;
  if (node && !pod.status.containerStatuses?.length && nowMs > scheduledMs + firstReportMsMax)
    return [
      { reason: 'NotStarted', message: `its node ${node} has not reported on it`, stuck: false },
    ];
  // The kubelet pulls images after it has mounted all volumes. A pull can take minutes, and the warning stays.
  const isMounted = events.some(
    ({ reason, involvedObject }) =>
      involvedObject?.uid === pod.metadata.uid && (reason === 'Pulling' || reason === 'Pulled'),
  );
  if (isMounted) return [];
  const missing = events.filter(({ message = '' }) => missingSource.test(message));
  const mount = findNewestWarning(pod, missing, (reason) => reason === 'FailedMount');
  if (mount !== null) return [{ ...mount, stuck: true }];
  const warning = findNewestWarning(pod, events, (reason) => reason !== 'FailedScheduling');
  const user = warning?.message.includes('Multi-Attach') && describeLostUser(pod, others, nowMs);
  if (user) {
    const message = `its volume ${listMountedVolumeClaims(pod).join(', ')} is still attached, and ${user}`;
    return [{ reason: NodeReason.VolumeUnreachable, message, stuck: true }];
  }
  return warning === null ? [] : [{ ...warning, stuck: false }];
}

function findWorst(problems: readonly (PodProblem | null)[]): PodProblem | null {
  const found = problems.filter((problem) => problem !== null);
  const worstFirst = found.toSorted(
    (left, right) =>
      getProblemRank(left) - getProblemRank(right) || compareText(left.message, right.message),
  );
  return worstFirst[0] ?? null;
}
