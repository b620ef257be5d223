/** Stops processes reliably: SIGTERM, and SIGKILL after a grace period. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isAlive, type ProcessIdentity } from './process-identity.ts';
import { sendSignal } from './process-tree.ts';

/** How often a stopping process is checked. */
const pollMs = 25;
/** Limit for SIGKILL: the kernel must free the process's memory. */
const killDeadlineMs = 10_000;

type StopOutcome = 'not-running' | 'stopped' | 'killed' | 'survived';

/**
 * Sends SIGTERM, waits up to graceMs, and then sends SIGKILL. Only signals the process with
 * exactly this start time.
 *
 * @returns `survived` only if the kernel can't kill the process (uninterruptible I/O)
 */
export async function stopProcess(
  identity: ProcessIdentity,
  { graceMs }: { readonly graceMs: number },
): Promise<StopOutcome> {
  if (!signalProcess(identity, 'SIGTERM')) return 'not-running';
  // A suspended process handles the signal only after SIGCONT.
  signalProcess(identity, 'SIGCONT');
  if (await waitUntilGone(identity, graceMs)) return 'stopped';
  signalProcess(identity, 'SIGKILL');
  return (await waitUntilGone(identity, killDeadlineMs)) ? 'killed' : 'survived';
}

/** True once the process is gone, false if it still exists after deadlineMs. */
export async function waitUntilGone(
  identity: ProcessIdentity,
  deadlineMs: number,
): Promise<boolean> {
  const until = performance.now() + deadlineMs;
  while (isAlive(identity)) {
    if (performance.now() >= until) return false;
    await sleep(pollMs);
  }
  return true;
}

/** Signals exactly this process. False if it is gone. */
export function signalProcess(identity: ProcessIdentity, signal: NodeJS.Signals): boolean {
  return isAlive(identity) && sendSignal(identity.pid, signal);
}
