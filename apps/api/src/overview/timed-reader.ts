/** Gives each part of the overview its own time, and keeps its last answer for when it has none. */
import { WindlassError } from '@windlass/errors';
import { withDeadline } from '@windlass/lifecycle';
import type { Scope } from '@windlass/postgres';
import type { Log } from '@windlass/telemetry';

const partDeadlineMs = 500;
/** A part that has been silent for this long isn't just slow. */
const silenceMs = 5_000;
/** If nobody has asked for longer, the part may have worked between two failures. */
const sameOutageMs = 300_000;

export type Failure = {
  /** Such as `no answer within 500 ms`. */
  readonly reason: string;
  /** False if it may only be slow at the moment. */
  readonly isCertain: boolean;
  /** The first failure after its last answer, as far as somebody has asked. */
  readonly sinceMs: number;
};

/** With a failure, `value` is from an earlier call, or null. */
export type Reading<Value> = { readonly value: Value | null; readonly failure: Failure | null };

/**
 * Admins and viewers all see the same. They share a call that is under way, so a part that hangs
 * gets one call, and they share the last answer. Nothing is kept for other users.
 *
 * @returns a function that never rejects
 */
export function timedReader<Value>(
  read: (scope: Scope) => Value | Promise<Value>,
  { nowMs, log }: { readonly nowMs: () => number; readonly log: Log },
): (scope: Scope) => Promise<Reading<Value>> {
  let last: Value | null = null;
  let shared: { readonly value: Promise<Value>; readonly startedAtMs: number } | null = null;
  let failing: { readonly sinceMs: number; readonly lastMs: number } | null = null;

  const start = (scope: Scope) => ({
    value: Promise.resolve(scope).then(read),
    startedAtMs: nowMs(),
  });
  const startShared = (scope: Scope) => {
    const call = start(scope);
    const value = call.value
      .then((answer) => {
        last = answer;
        return answer;
      })
      .finally(() => {
        shared = null;
      });
    shared = { ...call, value };
    return shared;
  };

  return async (scope) => {
    const seesAll = scope.userId === null;
    const call = seesAll ? (shared ?? startShared(scope)) : start(scope);
    try {
      const value = await withDeadline(call.value, partDeadlineMs, 'a part of the overview');
      failing = null;
      return { value, failure: null };
    } catch (error) {
      if (!(error instanceof WindlassError)) log.error('overview_part_failed', { error });
      const isLate = error instanceof WindlassError && error.code === 'deadline';
      const before = failing !== null && nowMs() - failing.lastMs < sameOutageMs ? failing : null;
      failing = { sinceMs: before?.sinceMs ?? call.startedAtMs, lastMs: nowMs() };
      const isCertain = !isLate || nowMs() - failing.sinceMs >= silenceMs;
      const failure = { reason: reasonOf(error, isLate), isCertain, sinceMs: failing.sinceMs };
      return { value: seesAll ? last : null, failure };
    }
  };
}

function reasonOf(error: unknown, isLate: boolean): string {
  if (isLate) return `no answer within ${partDeadlineMs} ms`;
  return error instanceof WindlassError
    ? error.detail
    : 'an internal error; see the log of the API';
}
