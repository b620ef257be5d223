/** Groups of reasons that callers treat alike. */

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

/** The reasons for Progressing that every rollout has. All others name a problem. */
export const progressReasons: readonly string[] = [
  'NotObserved',
  'Starting',
  'TerminatingOldReplicas',
  'UpdatingReplicas',
  'WaitingForReplicas',
];
