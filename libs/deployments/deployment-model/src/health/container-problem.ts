import { formatCount } from '@windlass/base';
import type { ContainerStateTerminated, KubeEvent } from '@windlass/kube-model';
import {
  type Container,
  findPeriodEnd,
  findRecheckEnd,
  getObservationMs,
  getProbeCycleMs,
  getRecoveryMs,
  getReportedStartMs,
  getRunMs,
  getStartMs,
  longRunMs,
} from './container.ts';
import { findNewestEvent, seenAtMs } from './events.ts';
import { parseFacts } from './facts.ts';
import { explainProbeRedirect } from './probe-redirect.ts';
import type { PodProblem } from './problem.ts';

/** Reasons for waiting that are part of a normal start. */
const startingReasons: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing']);

/** The first exit is ignored, because many programs exit once if a dependency isn't ready yet. */
const exitsIgnored = 1;

/** Most programs are ready after this time. Until then, not being ready is normal. */
const startingMs = 60_000;

/** How programs exit when the kubelet stops them: cleanly, by SIGKILL, or by SIGTERM. */
const stopCodes: ReadonlySet<number | undefined> = new Set([0, 137, 143]);

/** Why the kubelet stops a container. Only events report this, with messages that match these patterns. */
const stopCauses = [
  {
    reason: 'LivenessProbeFailed',
    check: 'liveness probe',
    stop: /failed liveness probe/,
    detail: /^Liveness probe (?:failed|errored)[^:]*: */,
  },
  {
    reason: 'StartupProbeFailed',
    check: 'startup probe',
    stop: /failed startup probe/,
    detail: /^Startup probe (?:failed|errored)[^:]*: */,
  },
  {
    reason: 'PostStartHookError',
    check: 'postStart hook',
    stop: /^FailedPostStartHook/,
    detail: null,
  },
] as const;

/** How the kubelet's event about any failed probe starts. */
const probePrefix = /^\w+ probe (?:failed|errored)[^:]*: */;

/** The problem of a container; null if there is none (yet). */
export function findContainerProblem(container: Container, nowMs: number): PodProblem | null {
  const { name, isInit, status } = container;
  const { waiting, running, terminated } = status.state ?? {};
  if (running !== undefined) return findRunningContainerProblem(container, nowMs);
  if (isInit && terminated?.exitCode === 0) return null;
  const exit = terminated ?? status.lastState?.terminated;
  const { reason, message = reason } = waiting ?? {};
  if (reason === undefined || startingReasons.has(reason)) {
    return exit === undefined ? null : toExitProblem(container, exit);
  }
  if (reason === 'CrashLoopBackOff' && exit !== undefined) return toExitProblem(container, exit);
  // Kubernetes has no list of these reasons, but their names follow this rule.
  const stuck = reason.startsWith('Err') || /(?:Error|BackOff|InvalidImageName)$/.test(reason);
  if (reason === 'PostStartHookError')
    return { reason, message: `container ${name}`, output: message, stuck };
  return {
    reason,
    message: `container ${name}: ${message}`,
    facts: parseFacts(message ?? ''),
    stuck,
  };
}

function findRunningContainerProblem(container: Container, nowMs: number): PodProblem | null {
  const { name, isInit, status, events } = container;
  const exit = status.lastState?.terminated;
  const startMs = getStartMs(container);
  const recoveredAtMs = findPeriodEnd(
    getReportedStartMs(container),
    getRecoveryMs(container),
    nowMs,
  );
  if (exit !== undefined && recoveredAtMs !== null) {
    return { ...toExitProblem(container, exit), runningSinceMs: startMs, untilMs: recoveredAtMs };
  }
  if (status.ready) return findReadyContainerProblem(container, nowMs);
  // An init container doesn't have to be ready.
  if (isInit) return null;
  const probe = findNewestEvent(events, ({ reason }) => reason === 'Unhealthy');
  const untilMs = findPeriodEnd(startMs, startingMs, nowMs) ?? undefined;
  const reason = untilMs === undefined ? 'NotReady' : 'Starting';
  const message = `container ${name} is running but not ready`;
  return { reason, ...addProbeFailure(message, container, probe, 'whole'), stuck: false, untilMs };
}

function findReadyContainerProblem(container: Container, nowMs: number): PodProblem | null {
  const { name, events } = container;
  const starting = { reason: 'Starting', stuck: false };
  const [liveness] = stopCauses;
  const failure = findNewestEvent(events, ({ message = '' }) => liveness.detail.test(message));
  const stop = findNewestEvent(events, ({ message = '' }) => liveness.stop.test(message));
  // It stays ready until it exits, which can take its whole grace period. Its probe no longer runs.
  if (stop !== null && seenAtMs(stop) > getStartMs(container)) {
    const message = `container ${name} is being stopped because its liveness probe failed`;
    const report = addProbeFailure(message, container, failure, 'error');
    return { reason: liveness.reason, ...report, stuck: false };
  }
  if (failure !== null && findRecheckEnd(container, nowMs) !== null) {
    const untilMs = seenAtMs(failure) + getProbeCycleMs(container);
    const report = addProbeFailure(`container ${name}`, container, failure, 'whole');
    if (nowMs < untilMs) return { ...starting, ...report, untilMs };
  }
  const untilMs = findPeriodEnd(getReportedStartMs(container), getObservationMs(container), nowMs);
  if (untilMs === null) return null;
  const message = `container ${name} has no readiness probe, so Windlass waits a few seconds to verify that it stays up`;
  return { ...starting, message, untilMs };
}

function toExitProblem(container: Container, exit: ContainerStateTerminated): PodProblem {
  const { name, status } = container;
  const { restartCount, state } = status;
  const exits = restartCount + (state?.terminated === undefined ? 0 : 1);
  const isBackOff = state?.waiting?.reason === 'CrashLoopBackOff';
  const isRepeated = isBackOff || (exits > exitsIgnored && getRunMs(exit) < longRunMs);
  const restarts = formatCount(restartCount, 'restart');
  const { reason = 'Error', exitCode } = exit;
  // The next attempt would fail in the same way.
  const isPermanent = reason === 'OOMKilled' || reason === 'StartError';
  const stop = isPermanent ? null : findStopCause(container, exit);
  if (stop !== null) {
    const message = `container ${name} was stopped because its ${stop.check} failed (${restarts})`;
    const report = addProbeFailure(message, container, stop.failure, 'error');
    return { reason: stop.reason, ...report, stuck: isRepeated };
  }
  const isPlainExit = reason === 'Error' || reason === 'Completed';
  const facts = [
    isPlainExit ? [] : reason,
    exitCode === undefined ? [] : `exit code ${exitCode}`,
    restarts,
  ];
  // If the program has run, the message is its own output, which is only stored with its log.
  const detail = reason === 'StartError' && exit.message ? `: ${exit.message}` : '';
  const verb = isBackOff ? 'keeps exiting' : 'exited';
  const exitReason = isPlainExit ? 'ContainerExited' : reason;
  return {
    reason: isBackOff && !isPermanent ? 'CrashLoopBackOff' : exitReason,
    message: `container ${name} ${verb} (${facts.flat().join(', ')})${detail}`,
    exitCode,
    stuck: isPermanent || isRepeated,
  };
}

/** The kubelet drops most events of a failing pod, so an older event counts if the exit code fits. */
function findStopCause({ events }: Container, exit: ContainerStateTerminated) {
  const stop = findNewestEvent(
    events,
    ({ reason, message = '' }) =>
      reason === 'Killing' && stopCauses.some((cause) => cause.stop.test(message)),
  );
  const cause = stopCauses.find((each) => each.stop.test(stop?.message ?? ''));
  if (stop === null || cause === undefined) return null;
  const isFromThisRun = seenAtMs(stop) > Date.parse(exit.startedAt ?? '');
  if (!isFromThisRun && !stopCodes.has(exit.exitCode)) return null;
  const failure = findNewestEvent(
    events,
    ({ message = '' }) => cause.detail?.test(message) === true,
  );
  return { ...cause, failure };
}

/**
 * Adds the kubelet's event about a failed probe to a message. If the container has a probe that runs
 * a command, the event may quote the command's output, so it is kept apart.
 *
 * @param part `error` leaves out which probe has failed, for a message that already says so
 */
function addProbeFailure(
  message: string,
  { spec }: Container,
  failure: KubeEvent | null,
  part: 'whole' | 'error',
): Pick<PodProblem, 'message' | 'output' | 'facts'> {
  const event = failure?.message ?? '';
  const [prefix = ''] = probePrefix.exec(event) ?? [];
  const error = event.slice(prefix.length).trim();
  const redirect = explainProbeRedirect(event, spec);
  // The error comes last, because its URL can be long, and long messages are cut off.
  const explained = redirect === null ? error : `${redirect}. The error was: ${error}`;
  const detail = part === 'whole' ? prefix + explained : explained;
  if (detail === '') return { message };

  const facts = redirect === null ? {} : { isProbeRedirected: true };
  const probes = [spec.startupProbe, spec.livenessProbe, spec.readinessProbe];
  const runsCommand = probes.some((probe) => probe?.exec !== undefined);
  if (runsCommand) return { message, output: detail, facts };
  return { message: `${message}: ${detail}`, facts };
}
