/** The result of a Job. It ends with the main container, because injected sidecars may never exit. */
import type { ContainerStateTerminated, Job, KubeEvent, Pod } from '@windlass/kube-types';
import { findNewestWarning } from '../health/events.ts';
import { findPodProblem, isTerminated } from '../health/pod-problem.ts';
import { getGracePeriodEndMs, type PodProblem } from '../health/problem.ts';

export const jobStates = ['pending', 'running', 'succeeded', 'failed'] as const;

export type JobResult = {
  readonly state: (typeof jobStates)[number];
  /**
   * Whether the command runs, or may still start. A pod that can't start fails early, but Kubernetes
   * keeps trying: stop such a Job.
   */
  readonly active: boolean;
  /** Of the main container. Null unless it has exited. */
  readonly exitCode: number | null;
  /** Why it failed or is pending, such as Error, OOMKilled, DeadlineExceeded, Stopped or ErrImagePull. */
  readonly reason: string | null;
  /** The reason in words, such as "exited with code 3". Never contains log lines. */
  readonly message: string | null;
  /** RFC 3339. */
  readonly startedAt: string | null;
  readonly finishedAt: string | null;
  /** What the command wrote to /dev/termination-log; at most 4 KiB. */
  readonly terminationMessage: string | null;
};

type Cause = Pick<JobResult, 'reason' | 'message'>;

const stoppedAnnotation = 'windlass.dev/stopped';

const exitCodeAnnotation = 'windlass.dev/exit-code';

const pending: JobResult = {
  state: 'pending',
  active: true,
  exitCode: null,
  reason: null,
  message: null,
  startedAt: null,
  finishedAt: null,
  terminationMessage: null,
};

/**
 * A merge patch that stops a Job. Kubernetes then deletes its pod, and with it the log.
 *
 * @param message becomes the result's, such as "was stopped by alice"
 */
export function toStopPatch(message: string) {
  return {
    metadata: { annotations: { [stoppedAnnotation]: message } },
    spec: { activeDeadlineSeconds: 1 },
  };
}

/** A merge patch that ends the sidecars of a finished command, and keeps its exit code. Null if there are none. */
export function toEndPatch(job: Job, pod: Pod | undefined, { exitCode }: JobResult): object | null {
  const hasSidecars = (pod?.spec?.containers.length ?? 0) > 1 && pod?.status?.phase === 'Running';
  if (exitCode === null || !hasSidecars || job.spec?.activeDeadlineSeconds === 1) return null;
  const metadata = { annotations: { [exitCodeAnnotation]: String(exitCode) } };
  return { metadata, spec: { activeDeadlineSeconds: 1 } };
}

/** The name of the container that runs the command. Injected containers may precede it in the pod. */
export function getJobContainer(job: Job): string | undefined {
  return job.spec?.template.spec?.containers[0]?.name;
}

/** The Job's pod. If Kubernetes has started two, one that hasn't ended comes first. */
export function findJobPod({ metadata }: Job, pods: readonly Pod[]): Pod | undefined {
  const own = pods.filter((pod) =>
    pod.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid),
  );
  return own.find((pod) => !isTerminated(pod)) ?? own[0];
}

/**
 * @param pods read after the Job; those of other Jobs are ignored
 * @param events of a pending Job and its pod. Only they report a rejected pod or a missing volume
 */
export function readJobResult(
  job: Job,
  pods: readonly Pod[],
  nowMs: number,
  events: readonly KubeEvent[] = [],
): JobResult {
  const pod = findJobPod(job, pods);
  const main = pod?.status?.containerStatuses?.find(({ name }) => name === getJobContainer(job));
  const { running, terminated } = main?.state ?? {};
  if (pod !== undefined && terminated !== undefined) return readExit(job, pod, terminated);
  const isPodActive = pod !== undefined && !isTerminated(pod);
  if (isPodActive && running !== undefined) {
    return { ...pending, state: 'running', startedAt: running.startedAt ?? null };
  }
  const end = job.status?.conditions?.find(
    ({ type, status }) => status === 'True' && (type === 'Complete' || type === 'Failed'),
  );
  const problem = findStartProblem(job, pod, events, nowMs);
  if (isPodActive || (pod === undefined && end === undefined)) {
    const isStuck = problem !== null && nowMs >= getGracePeriodEndMs(problem);
    return { ...pending, ...toCause(problem), state: isStuck ? 'failed' : 'pending' };
  }
  const ended = { ...pending, active: false, finishedAt: end?.lastTransitionTime ?? null };
  const exitCode = Number(job.metadata.annotations?.[exitCodeAnnotation]);
  if (end?.type === 'Complete' || exitCode === 0)
    return { ...ended, state: 'succeeded', exitCode: 0 };
  const message = `exited with code ${exitCode}`;
  if (exitCode > 0) return { ...ended, state: 'failed', exitCode, reason: 'Error', message };
  const lost =
    end?.reason === 'DeadlineExceeded'
      ? { reason: end.reason, message: 'did not finish in time' }
      : { reason: 'PodDeleted', message: 'failed, and its pod no longer exists' };
  return { ...ended, state: 'failed', ...(findStop(job) ?? toCause(problem) ?? lost) };
}

function readExit(job: Job, pod: Pod, exit: ContainerStateTerminated): JobResult {
  const { exitCode, reason = 'Error', startedAt = null, finishedAt = null } = exit;
  // If the command couldn't be started, the message is the container runtime's.
  const hasRun = !['StartError', 'ContainerCannotRun', 'ContainerStatusUnknown'].includes(reason);
  const detail = reason === 'Error' ? '' : ` (${reason})`;
  const message = hasRun
    ? `exited with code ${exitCode}${detail}`
    : `could not run: ${pod.status?.message ?? exit.message ?? reason}`;
  const cause = findInterruption(job, pod, exit) ?? (exitCode === 0 ? null : { reason, message });
  return {
    ...pending,
    ...cause,
    state: cause === null ? 'succeeded' : 'failed',
    active: false,
    exitCode,
    startedAt: hasRun ? startedAt : null,
    finishedAt,
    terminationMessage: (hasRun && exit.message) || null,
  };
}

/** Many programs exit with 0 on SIGTERM, although they haven't finished their work. */
function findInterruption(job: Job, pod: Pod, exit: ContainerStateTerminated): Cause | null {
  const exitedAfter = (time = '', seconds = 0) =>
    Date.parse(exit.finishedAt ?? '') >= Date.parse(time) + seconds * 1_000;
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = pod.metadata;
  if (exitedAfter(deletionTimestamp, -deletionGracePeriodSeconds)) {
    return (
      findStop(job) ?? { reason: 'PodDeleted', message: 'was interrupted: its pod was deleted' }
    );
  }
  const { reason, message = reason, startTime } = pod.status ?? {};
  if (reason === undefined) return null;
  if (reason !== 'DeadlineExceeded') return { reason, message: `was interrupted: ${message}` };
  const seconds = pod.spec?.activeDeadlineSeconds;
  // An injected sidecar keeps the pod until its deadline, long after the command has exited.
  if (!exitedAfter(startTime, seconds)) return null;
  return { reason, message: `timed out after ${seconds} s` };
}

function findStop({ metadata }: Job): Cause | null {
  const message = metadata.annotations?.[stoppedAnnotation];
  return message === undefined ? null : { reason: 'Stopped', message };
}

function findStartProblem(
  job: Job,
  pod: Pod | undefined,
  events: readonly KubeEvent[],
  nowMs: number,
): PodProblem | null {
  const warning = findNewestWarning(job, events, (reason) => reason === 'FailedCreate');
  const problem = pod ? findPodProblem(pod, events, nowMs) : warning && { ...warning, stuck: true };
  return problem && { since: (pod ?? job).metadata.creationTimestamp, ...problem };
}

function toCause(problem: PodProblem | null): Cause | null {
  if (problem === null) return null;
  const { reason, message, exitCode } = problem;
  // The termination message of another container may be the end of its log.
  const text = exitCode === undefined ? message : message.replace(/\): .*/s, ')');
  return { reason, message: `could not start: ${text}` };
}
