/** The problem of a pod, and which one is reported if there are several. */
import type { HealthFacts } from './facts.ts';

export type PodProblem = {
  /** The name that Kubernetes uses, if it has one. */
  readonly reason: string;
  /** Never contains a program's output. */
  readonly message: string;
  /** The kubelet's report on a probe or hook, if it may quote what the command has printed. */
  readonly output?: string | undefined;
  readonly facts?: HealthFacts | undefined;
  /** The names of the pod and the container that `message` is about, if any. */
  readonly pod?: string | undefined;
  readonly container?: string | undefined;
  readonly exitCode?: number | undefined;
  /**
   * Probably needs action, so the rollout becomes Degraded after a grace period, before its
   * deadline.
   */
  readonly stuck: boolean;
  /** When it started (RFC 3339). If unknown, the grace period is over. */
  readonly since?: string | undefined;
  /** When the container started again. It may work this time, so the grace period doesn't end while it runs. */
  readonly runningSinceMs?: number | undefined;
  /** When it expires, if nothing else happens. Always in the future. */
  readonly untilMs?: number | undefined;
};

/**
 * The grace period of each reason, in seconds. An autoscaler needs minutes to add a node, a Secret may be created after
 * its deployment, and many programs exit until their dependencies are ready. All other reasons have no grace period.
 */
const gracePeriodSeconds: Readonly<Record<string, number>> = {
  Unschedulable: 180,
  VolumeUnreachable: 180,
  FailedCreate: 30,
  ReplicaSetCreateError: 30,
  ImagePullBackOff: 30,
  ErrImagePull: 30,
  CreateContainerConfigError: 30,
  CrashLoopBackOff: 30,
  ContainerExited: 30,
  LivenessProbeFailed: 30,
  StartupProbeFailed: 30,
  PostStartHookError: 30,
  FailedMount: 30,
};

/** When the grace period ends. Never, for a problem that may be transient. */
export function getGracePeriodEndMs({ stuck, reason, since, runningSinceMs }: PodProblem): number {
  if (!stuck) return Number.POSITIVE_INFINITY;
  const endMs = (Date.parse(since ?? '') || 0) + (gracePeriodSeconds[reason] ?? 0) * 1_000;
  return runningSinceMs !== undefined && runningSinceMs < endMs ? Number.POSITIVE_INFINITY : endMs;
}

/**
 * The order in which reasons are reported: first what can never work, then what keeps failing, then
 * what waits for the cluster. Then come all other reasons: Kubernetes has more, and can add new ones.
 * Problems that may be transient come last.
 */
const order = [
  'InvalidImageName',
  'ErrImageNeverPull',
  'ImagePullBackOff',
  'ErrImagePull',
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
  'StartError',
  'OOMKilled',
  'PostStartHookError',
  'StartupProbeFailed',
  'LivenessProbeFailed',
  'CrashLoopBackOff',
  'ContainerExited',
  'VolumeUnreachable',
  'Unschedulable',
  'NodeNotResponding',
] as const;

/** The problem with the lowest rank is reported. */
export function getProblemRank(problem: PodProblem): number {
  const known = (order as readonly string[]).indexOf(problem.reason);
  const position = known >= 0 ? known : order.length;
  if (problem.stuck) return position;
  // These only mean that a container isn't ready yet, so they come last.
  const last = ['NotReady', 'Starting'].indexOf(problem.reason) + 1;
  return order.length + 1 + position + last;
}

const crashReasons: ReadonlySet<string> = new Set([
  'ContainerExited',
  'CrashLoopBackOff',
  'LivenessProbeFailed',
  'OOMKilled',
  'PostStartHookError',
  'StartupProbeFailed',
]);

/** Whether a container of the new pods has exited, and hasn't run for long enough since. */
export function isCrash(reason: string): boolean {
  return crashReasons.has(reason);
}

/** The pods wait for another object, such as a ServiceAccount, a ConfigMap, a claim or a quota. */
const blockedReasons: ReadonlySet<string> = new Set([
  'CreateContainerConfigError',
  'FailedCreate',
  'FailedMount',
  'ReplicaSetCreateError',
  'Unschedulable',
]);

/** No longer than the grace periods of these reasons, so that a new failure is never reported later. */
const retryMs = 30_000;

/**
 * Whether a change may have repaired this failure, although Kubernetes still reports the failure.
 * For example, a change recreates a deleted ServiceAccount. `FailedCreate` then stays, with its grace
 * period long over, until the ReplicaSet tries again.
 */
export function mayBeRepaired(reason: string, appliedAtMs: number, nowMs: number): boolean {
  return blockedReasons.has(reason) && nowMs < appliedAtMs + retryMs;
}
