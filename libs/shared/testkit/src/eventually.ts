/** Waits in tests until something becomes true, instead of sleeping. */
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Pause between two attempts: a tenth of the time so far. So tests don't wait much longer than
 * necessary, and long waits leave the processor to the tested code.
 */
const pauseMs = { min: 20, max: 250 };
/**
 * On an overloaded machine, programs can take half a minute to start. Must be less than the timeout
 * of a test, or else the reason for the failure gets lost.
 */
const deadlineMsDefault = 60_000;

export type EventuallyOptions = {
  /** Milliseconds until it gives up. Default: 60,000. */
  readonly deadlineMs?: number;
};

type Attempt<Value> = () => Value | null | Promise<Value | null>;

/**
 * Assertions that pass return `undefined`, and so does a search that finds nothing. Only their types
 * differ, so the compiler rejects every value that may be `undefined`, including `any`.
 */
type RejectUndefined<Value> = undefined extends Value
  ? [Value, void, keyof Value] extends [void, Value, never]
    ? unknown
    : 'The attempt may return undefined. Assert with expect, or return null to try again.'
  : unknown;

/**
 * Calls `attempt` until it neither throws nor returns false or null, and returns its value.
 *
 * @throws the error of the last finished attempt, after the deadline
 */
export async function eventually<Value>(
  attempt: Attempt<Value> & NoInfer<RejectUndefined<Value>>,
  { deadlineMs = deadlineMsDefault }: EventuallyOptions = {},
): Promise<Value> {
  const startMs = performance.now();
  const deadline = startMs + deadlineMs;
  let last: unknown;
  for (;;) {
    const outcome = await runAttempt<Value>(attempt, deadline, deadlineMs);
    if (outcome.ok) return outcome.value;
    if (!outcome.isLate) last = outcome.error;
    if (performance.now() >= deadline) throw last ?? outcome.error;
    const tenthMs = (performance.now() - startMs) / 10;
    await sleep(Math.min(Math.max(tenthMs, pauseMs.min), pauseMs.max));
  }
}

type Outcome<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: unknown; readonly isLate: boolean };

function failed(error: unknown, isLate = false): Outcome<never> {
  return { ok: false, error, isLate };
}

async function runAttempt<Value>(
  attempt: Attempt<Value>,
  deadline: number,
  deadlineMs: number,
): Promise<Outcome<Value>> {
  const stop = new AbortController();
  const run = async (): Promise<Outcome<Value>> => {
    try {
      const value = await attempt();
      if (value !== false && value !== null) return { ok: true, value };
      return failed(new Error(`still ${String(value)} after ${deadlineMs} ms`));
    } catch (error) {
      return failed(error);
    }
  };
  const late = failed(new Error(`one attempt was still running after ${deadlineMs} ms`), true);
  const tooLate = sleep(Math.max(0, deadline - performance.now()), late, { signal: stop.signal });
  // Aborted below if the attempt was faster.
  tooLate.catch(() => undefined);
  try {
    return await Promise.race([run(), tooLate]);
  } finally {
    stop.abort();
  }
}
