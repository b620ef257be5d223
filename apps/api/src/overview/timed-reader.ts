/** Gives each part of the overview its own time, and keeps its last answer for when it has none. */
import { pause } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { withDeadline } from '@windlass/lifecycle';
import type { Scope } from '@windlass/postgres';
import type { Log } from '@windlass/telemetry';

/** For a page that polls. A caller who only asks once can wait longer. */
export const waitMsDefault = 500;
/** A part that has been silent for this long isn't just slow. */
const outageAfterMs = 5_000;
/** If nobody has asked for longer, the part may have worked between two failures. */
const sameOutageMs = 300_000;

export type Failure = {
  /** Such as `no answer in time`. */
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
export function createTimedReader<Value>(
  read: (scope: Scope) => Value | Promise<Value>,
  { nowMs, log }: { readonly nowMs: () => number; readonly log: Log },
): (scope: Scope, waitMs?: number) => Promise<Reading<Value>> {
  let last: Value | null = null;
  let shared: { readonly value: Promise<Value>; readonly startedAtMs: number } | null = null;
  let failing: { readonly sinceMs: number; readonly lastMs: number } | null = null;

  const start = (scope: Scope) => ({
    value: Promise.resolve(scope).then(async () => {
      const value = await read(scope);
      // Also if it comes too late for its caller: a part that responds is slow, not down.
      failing = null;
      return value;
    }),
    startedAtMs: nowMs(),
  });
  const startShared = (scope: Scope) => {
    const call = start(scope);
    const value = call.value
      .then((value) => {
        last = value;
        return value;
      })
      .finally(() => {
        shared = null;
      });
    shared = { ...call, value };
    return shared;
  };

  const readUntil = async (scope: Scope, endMs: number): Promise<Reading<Value>> => {
    const seesAll = scope.userId === null;
    const call = seesAll ? (shared ?? startShared(scope)) : start(scope);
    try {
      const leftMs = Math.max(1, endMs - nowMs());
      return { value: await withDeadline(call.value, leftMs, 'the overview'), failure: null };
    } catch (error) {
      if (!(error instanceof WindlassError)) log.error('overview_part_failed', { error });
      const isLate = error instanceof WindlassError && error.code === 'deadline';
      const before = failing !== null && nowMs() - failing.lastMs < sameOutageMs ? failing : null;
      failing = { sinceMs: before?.sinceMs ?? call.startedAtMs, lastMs: nowMs() };
      const isCertain = !isLate || nowMs() - failing.sinceMs >= outageAfterMs;
      // The part has a shorter deadline of its own.
      if (!isCertain && endMs - nowMs() > waitMsDefault) {
        await pause(waitMsDefault);
        return readUntil(scope, endMs);
      }
      const failure = {
        reason: describeFailure(error, isLate),
        isCertain,
        sinceMs: failing.sinceMs,
      };
      return { value: seesAll ? last : null, failure };
    }
  };
  return (scope, waitMs = waitMsDefault) => readUntil(scope, nowMs() + waitMs);
}

function describeFailure(error: unknown, isLate: boolean): string {
  if (isLate) return 'no answer in time';
  return error instanceof WindlassError
    ? error.detail
    : 'an internal error; see the log of the API';
}
