/** The result of a Job. It ends with the main container, because injected sidecars may never exit. */

import {
  type ContainerStateTerminated,
  isStuckTerminating,
  isTerminated,
  type Job,
  type KubeEvent,
  type ObjectCondition,
  type Pod,
} from '@windlass/kube-model';
import { findNewestWarning } from '../health/events.ts';
import { findPodProblem, hasKubeletReport } from '../health/pod-problem.ts';
import { getGracePeriodEndMs, type PodProblem } from '../health/problem.ts';
import { describeUnreachable } from './database-wait.ts';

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
  /** The Secret without which its pod can't start, if that is the reason. */
  readonly missingSecret?: string | undefined;
  /** RFC 3339. */
  readonly startedAt: string | null;
  readonly finishedAt: string | null;
  /** What the command wrote to /dev/termination-log; at most 4 KiB. */
  readonly terminationMessage: string | null;
};

export type ObservedJob = {
  readonly job: Job;
  readonly pod: Pod | undefined;
  readonly result: JobResult;
};

type Cause = Pick<JobResult, 'reason' | 'message' | 'missingSecret'>;

/** A stopped Job has `FailureTarget` before its pod is deleted, and `Failed` only afterwards. */
const endConditions = ['Complete', 'Failed', 'FailureTarget'];

/** How a command fails if it can't connect to its database. */
const connectionReasons = new Set<string | null>(['Error', 'DeadlineExceeded']);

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

type StopPatch = {
  readonly metadata: { readonly annotations: Readonly<Record<string, string>> };
  readonly spec: { readonly activeDeadlineSeconds: number };
};

/**
 * A merge patch that stops a Job. Kubernetes then deletes its pod, and with it the log.
 *
 * @param message becomes the result's, such as "was stopped by alice"
 */
export function toStopPatch(message: string, annotation = stoppedAnnotation): StopPatch {
  return {
    metadata: { annotations: { [annotation]: message } },
    spec: { activeDeadlineSeconds: 1 },
  };
}

/** Stops the injected sidecars of a finished command, and keeps its exit code. Null if there are none. */
export function toEndPatch({ pod, result: { state, exitCode } }: ObservedJob): StopPatch | null {
  const hasSidecars = pod?.status?.containerStatuses?.some((each) => each.state?.running);
  if (exitCode === null || !hasSidecars || pod?.metadata.deletionTimestamp) return null;
  return toStopPatch(String(state === 'failed' ? exitCode || 1 : 0), exitCodeAnnotation);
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
 * Whether events can explain why a pending Job hasn't started. While the Job only waits for its
 * controller, the scheduler or the kubelet, they can't.
 */
export function needsJobEvents({ status }: Job, pod: Pod | undefined): boolean {
  if (pod !== undefined) return hasKubeletReport(pod);
  // The controller also sets the start time if Kubernetes has rejected the pod.
  return status?.startTime !== undefined && !status.active;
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
  if (pod && terminated && !isPhaseLate(pod)) return readExit(job, pod, terminated);
  if (pod && isStuckTerminating(pod, nowMs)) return toLostPodResult(pod, running?.startedAt);
  const isPodActive = pod !== undefined && !isTerminated(pod);
  const started = running ?? terminated;
  if (isPodActive && started !== undefined) {
    return { ...pending, state: 'running', startedAt: started.startedAt ?? null };
  }
  const end = findEndCondition(job);
  const problem = findStartProblem(job, pod, events, nowMs);
  const awaitsPod = pod === undefined && end === undefined;
  if (isPodActive || awaitsPod) {
    return { ...pending, ...problem?.cause, state: problem?.isStuck ? 'failed' : 'pending' };
  }
  return readEndWithoutExit(job, end, problem?.cause);
}

/**
 * The pod's node enforces the timeout, so a Job on a lost node would never end. It counts as failed,
 * but stays active, because the command may still be running.
 */
function toLostPodResult(pod: Pod, startedAt: string | null = null): JobResult {
  const { name, deletionTimestamp: finishedAt = null } = pod.metadata;
  // This text is stored, so it must stay true after the node is back.
  const message = `lost its pod ${name}: node ${pod.spec?.nodeName} did not confirm that it had stopped. Before you retry, make sure that this pod is gone`;
  return { ...pending, state: 'failed', reason: 'PodLost', message, startedAt, finishedAt };
}

function findEndCondition(job: Job): ObjectCondition | undefined {
  return job.status?.conditions?.find(
    ({ type, status }) => status === 'True' && endConditions.includes(type),
  );
}

/** The result of a Job that has ended, if no pod shows how its command has exited. */
function readEndWithoutExit(
  job: Job,
  end: ObjectCondition | undefined,
  startProblem: Cause | undefined,
): JobResult {
  const ended = { ...pending, active: false, finishedAt: end?.lastTransitionTime ?? null };
  if (end?.type === 'Complete') return { ...ended, ...toOutcome(0) };
  const keptExitCode = job.metadata.annotations?.[exitCodeAnnotation] ?? findPolicyExitCode(end);
  if (keptExitCode !== undefined) return { ...ended, ...toOutcome(Number(keptExitCode)) };
  const defaultCause =
    end?.reason === 'DeadlineExceeded'
      ? { reason: end.reason, message: 'did not finish in time' }
      : { reason: 'PodDeleted', message: 'failed, and its pod no longer exists' };
  return { ...ended, state: 'failed', ...(findStop(job) ?? startProblem ?? defaultCause) };
}

/** See `keepRunResult`. Kubernetes only has the code in its message. */
function findPolicyExitCode(end: ObjectCondition | undefined): string | undefined {
  if (end?.reason !== 'PodFailurePolicy') return undefined;
  return /exit code (\d+)/.exec(end.message ?? '')?.[1];
}

/** The kubelet reports the exit of the last container before the phase, which reveals an eviction. */
function isPhaseLate(pod: Pod): boolean {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const all = [...containerStatuses, ...initContainerStatuses];
  return !isTerminated(pod) && all.every(({ state }) => state?.terminated);
}

function toOutcome(exitCode: number, reason = 'Error') {
  if (exitCode === 0) return { state: 'succeeded', exitCode } as const;
  const message = `exited with code ${exitCode}${reason === 'Error' ? '' : ` (${reason})`}`;
  return { state: 'failed', exitCode, reason, message } as const;
}

function readExit(job: Job, pod: Pod, exit: ContainerStateTerminated): JobResult {
  const { exitCode, reason = 'Error', startedAt = null, finishedAt = null } = exit;
  // If the command couldn't be started, the message is the container runtime's.
  const hasRun = !['StartError', 'ContainerCannotRun', 'ContainerStatusUnknown'].includes(reason);
  const message = `could not run: ${pod.status?.message ?? exit.message ?? reason}`;
  const cause = findInterruption(job, pod, exit) ?? (hasRun ? null : { reason, message });
  const outcome = cause ? { ...cause, state: 'failed' as const } : toOutcome(exitCode, reason);
  const mayNeedConnection = outcome.state === 'failed' && connectionReasons.has(outcome.reason);
  return {
    ...pending,
    ...outcome,
    ...(mayNeedConnection && { message: `${outcome.message}${describeUnreachable(pod)}` }),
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
  // A Job can expire within the second in which its command has exited.
  const hasExpired = job.metadata.deletionTimestamp && job.status?.completionTime;
  if (!hasExpired && exitedAfter(deletionTimestamp, -deletionGracePeriodSeconds)) {
    return (
      findStop(job) ?? { reason: 'PodDeleted', message: 'was interrupted: its pod was deleted' }
    );
  }
  const { reason, message = reason, startTime } = pod.status ?? {};
  const seconds = pod.spec?.activeDeadlineSeconds ?? Number.POSITIVE_INFINITY;
  // The pod's reason comes late, and an injected sidecar causes it long after the command has exited.
  if (exitedAfter(startTime, seconds))
    return { reason: 'DeadlineExceeded', message: `timed out after ${seconds} s` };
  if (reason === undefined || reason === 'DeadlineExceeded') return null;
  return { reason, message: `was interrupted: ${message}` };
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
) {
  const warning = findNewestWarning(job, events, (reason) => reason === 'FailedCreate');
  const found = pod ? findPodProblem(pod, events, nowMs) : warning && { ...warning, stuck: true };
  if (found === null) return null;
  const problem: PodProblem = { since: (pod ?? job).metadata.creationTimestamp, ...found };
  const { reason, message, facts, stuck } = problem;
  const cause = {
    reason,
    message: `${stuck ? 'could not start' : 'has not started'}: ${message}`,
    ...(facts?.missingSecret && { missingSecret: facts.missingSecret.name }),
  };
  return { cause, isStuck: nowMs >= getGracePeriodEndMs(problem) };
}
