import { compareText } from '@windlass/base';
import {
  describeLostVolumeUser,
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
import { parseFacts } from './facts.ts';
import { getName } from './newest-pods.ts';
import { getGracePeriodEndMs, getProblemRank, type PodProblem } from './problem.ts';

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
  // This comes first, because the status of the containers on a lost node is out of date.
  const nodeProblem = findNodeProblem(pod, nowMs, others);
  if (nodeProblem !== null) {
    // Kubernetes replaces a pod on a lost node by itself, but it can't move a volume.
    if (nodeProblem.reason !== NodeReason.VolumeUnreachable)
      return { ...nodeProblem, stuck: false };
    const isVolumeNodeKnown = describeLostVolumeUser(pod, others, nowMs) !== null;
    return { ...nodeProblem, facts: { isVolumeNodeKnown }, stuck: true };
  }
  const containers = getContainers(pod, events).map((each) => {
    const problem = findContainerProblem(each, nowMs);
    return problem && { ...problem, container: each.name };
  });
  if (pod.status?.phase === 'Failed') return toFailedPodProblem(pod.status, findWorst(containers));
  return findWorst([
    ...listConditionProblems(pod),
    ...containers,
    findStartProblem(pod, events, nowMs, others),
  ]);
}

/** The worst problem of these pods. If several pods have it, the message names the first. */
export function findWorstPodProblem(
  pods: readonly Pod[],
  events: readonly KubeEvent[],
  nowMs: number,
  others: readonly Pod[] = [],
): PodProblem | null {
  const isInGracePeriod = (problem: PodProblem) => Number(nowMs < getGracePeriodEndMs(problem));
  const unhealthy = pods
    .flatMap((pod) => {
      const problem = findPodProblem(pod, events, nowMs, others);
      if (problem === null) return [];
      return [
        { name: getName(pod), problem: { since: pod.metadata.creationTimestamp, ...problem } },
      ];
    })
    // The sort is stable, so pods with the same rank stay sorted by name.
    .toSorted(
      (left, right) =>
        isInGracePeriod(left.problem) - isInGracePeriod(right.problem) ||
        getProblemRank(left.problem) - getProblemRank(right.problem),
    );
  const first = unhealthy[0];
  if (first === undefined) return null;
  const alike = unhealthy.filter(({ problem }) => problem.reason === first.problem.reason);
  const more = alike.length === 1 ? '' : ` (and ${alike.length - 1} more)`;
  const ends = alike.flatMap(({ problem }) => problem.untilMs ?? []);
  return {
    ...first.problem,
    pod: first.name,
    message: `Pod ${first.name}${more}: ${first.problem.message}`,
    untilMs: ends.length === 0 ? undefined : Math.max(...ends),
  };
}

/** The pods whose events can change the health, those with the worst problems first. */
export function findPodsNeedingEvents(pods: readonly Pod[], nowMs: number): readonly Pod[] {
  return pods
    .filter((pod) => hasKubeletReport(pod) && !isTerminated(pod))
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

/**
 * Until the kubelet has reported a container, the pod only waits for the scheduler or the kubelet.
 * The pod's conditions explain that wait, so its events add nothing.
 */
export function hasKubeletReport({ status }: Pod): boolean {
  return (status?.containerStatuses ?? []).length > 0;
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
function findStartProblem(
  pod: Pod,
  events: readonly KubeEvent[],
  nowMs: number,
  others: readonly Pod[],
): PodProblem | null {
  if (pod.status?.phase !== 'Pending' || hasStartedContainer(pod)) return null;
  if (isFirstReportOverdue(pod, nowMs)) {
    const message = `its node ${pod.spec?.nodeName} has not reported on it`;
    return { reason: 'NotStarted', message, stuck: false };
  }
  // The warning about a volume stays after the volume was mounted, and a pull can take minutes.
  if (hasMountedVolumes(pod, events)) return null;

  const aboutMissingSources = events.filter(({ message = '' }) => missingSource.test(message));
  const failedMount = findNewestWarning(
    pod,
    aboutMissingSources,
    (reason) => reason === 'FailedMount',
  );
  if (failedMount !== null)
    return { ...failedMount, facts: parseFacts(failedMount.message), stuck: true };

  const warning = findNewestWarning(pod, events, (reason) => reason !== 'FailedScheduling');
  if (warning === null) return null;
  const isAttachedElsewhere = warning.message.includes('Multi-Attach');
  const lostVolume = isAttachedElsewhere ? findVolumeOnLostNode(pod, others, nowMs) : null;
  return lostVolume ?? { ...warning, stuck: false };
}

function hasStartedContainer({ status }: Pod): boolean {
  const containers = status?.containerStatuses ?? [];
  return containers.some(
    ({ state }) => state?.running !== undefined || state?.terminated !== undefined,
  );
}

/** True if the pod was assigned to a node, whose kubelet hasn't reported any container in time. */
function isFirstReportOverdue(pod: Pod, nowMs: number): boolean {
  if (!pod.spec?.nodeName || hasKubeletReport(pod)) return false;
  const scheduledMs = Date.parse(findPodCondition(pod, 'PodScheduled')?.lastTransitionTime ?? '');
  return nowMs > scheduledMs + firstReportMsMax;
}

/** The kubelet only pulls images after it has mounted all volumes. */
function hasMountedVolumes(pod: Pod, events: readonly KubeEvent[]): boolean {
  return events.some(
    ({ reason, involvedObject }) =>
      involvedObject?.uid === pod.metadata.uid && (reason === 'Pulling' || reason === 'Pulled'),
  );
}

/** A volume that is attached to another node is normal during a rollout, unless that node is lost. */
function findVolumeOnLostNode(pod: Pod, others: readonly Pod[], nowMs: number): PodProblem | null {
  const lastUse = describeLostVolumeUser(pod, others, nowMs);
  if (lastUse === null) return null;
  const message = `its volume ${listMountedVolumeClaims(pod).join(', ')} is still attached, and ${lastUse}`;
  const facts = { isVolumeNodeKnown: true };
  return { reason: NodeReason.VolumeUnreachable, message, facts, stuck: true };
}

function findWorst(problems: readonly (PodProblem | null)[]): PodProblem | null {
  const found = problems.filter((problem) => problem !== null);
  const worstFirst = found.toSorted(
    (left, right) =>
      getProblemRank(left) - getProblemRank(right) ||
      compareText(left.container ?? '', right.container ?? ''),
  );
  return worstFirst[0] ?? null;
}
