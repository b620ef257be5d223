/** Keeps a loop running until the process stops. */
import { type BackoffPolicy, backoffDelayMs, pause, systemRandom } from '@windlass/base';
import type { Log } from '@windlass/telemetry';

export type SuperviseOptions = {
  readonly signal: AbortSignal;
  readonly log: Log;
  readonly backoff: BackoffPolicy;
};

/**
 * Runs the function until the signal aborts. If it throws or returns, it is restarted after a
 * delay. The delay grows with each restart, and is reset after a run that lasts longer than the
 * longest delay. Resolves when the last run has finished. Never rejects.
 *
 * @param fn the loop; it must return soon after its signal aborts
 */
export async function superviseLoop(
  name: string,
  fn: (signal: AbortSignal) => Promise<void>,
  { signal, log, backoff }: SuperviseOptions,
): Promise<void> {
  let failures = 0;
  while (!signal.aborted) {
    const startedMs = performance.now();
    const failure = await runOnce(fn, signal);
    if (signal.aborted) {
      if (failure !== null) log.debug('loop_stopped', { loop: name, error: failure.error });
      return;
    }
    failures = performance.now() - startedMs > backoff.maxMs ? 1 : failures + 1;
    const delayMs = backoffDelayMs(failures, backoff, systemRandom);
    const fields = { loop: name, failures, delay_ms: delayMs };
    if (failure === null) log.warn('loop_ended', fields);
    else log.warn('loop_failed', { ...fields, error: failure.error });
    await pause(delayMs, signal);
  }
}

/** The error of the run; null if it returned. */
async function runOnce(
  fn: (signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<{ readonly error: unknown } | null> {
  try {
    await fn(signal);
    return null;
  } catch (error) {
    return { error };
  }
}
