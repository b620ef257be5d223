/** Decides when the command's process group must stop. Pure. */

/** The group receives SIGTERM this long before the session expires. */
export const termBeforeExpiryMs = 5_000;
/** The same for SIGKILL. Timers can be late, and a large process takes a moment to exit. */
const killBeforeExpiryMs = 1_000;
/** Time between the two, also for processes that the command leaves behind. */
const graceMs = termBeforeExpiryMs - killBeforeExpiryMs;

export type GroupState = {
  /** How long the lock is certainly held. 0: it is lost. */
  readonly remainingMs: number;
  /** The command has exited. Other processes of its group may still run. */
  readonly hasExited: boolean;
  /** Time since the first signal that this function chose. Null before that. */
  readonly stoppingMs: number | null;
};

export function nextSignal(situation: GroupState): 'SIGTERM' | 'SIGKILL' | null {
  const { remainingMs, hasExited, stoppingMs } = situation;
  // If this process wakes up late, there is no time to send SIGTERM first.
  if (remainingMs <= killBeforeExpiryMs) return 'SIGKILL';
  // A renewal can't take back a SIGTERM, so it doesn't end the countdown.
  if (stoppingMs !== null) return stoppingMs >= graceMs ? 'SIGKILL' : null;
  return hasExited || remainingMs <= termBeforeExpiryMs ? 'SIGTERM' : null;
}
