/** Exit codes of commands. They tell a script whether to fix the input, give up, or retry. */
export const ExitCode = {
  /** A bug, or a process that failed to start. */
  Failure: 1,
  /** The input is wrong. Retrying with the same input fails again. */
  Usage: 2,
  /** Valid, but rejected because of the caller or the current state. */
  Rejected: 3,
  /** Something was unavailable, full or slow. A retry may succeed. */
  TryAgain: 4,
} as const;
export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];
