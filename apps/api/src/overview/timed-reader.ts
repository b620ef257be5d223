/** Gives each part of the overview its own timeout, and caches its last result as a fallback. */
import { pause } from '@windlass/base';
import type { Reading } from '@windlass/diagnosis';
import { WindlassError } from '@windlass/errors';
import { withDeadline } from '@windlass/lifecycle';
import type { FilteredScope } from '@windlass/team-model';
import type { Log } from '@windlass/telemetry';

/** The default suits a page that polls. A caller with a single request can wait longer. */
export const waitMsDefault = 500;
/** A part that hasn't responded for this long isn't just slow. */
const outageAfterMs = 5_000;
/** If two failed reads are further apart, the part may have recovered between them. */
const sameOutageMs = 300_000;

/**
 * Admins and viewers all see the same data. They share a read in progress, so a part that hangs is
 * only called once, and they share the last result. Nothing is cached for other users, or
 * with a filter.
 *
 * @returns a function that never rejects
 */
export function createTimedReader<Value>(
  read: (scope: FilteredScope) => Value | Promise<Value>,
  { nowMs, log }: { readonly nowMs: () => number; readonly log: Log },
): (scope: FilteredScope, waitMs?: number) => Promise<Reading<Value>> {
  let last: Value | null = null;
  let shared: { readonly value: Promise<Value>; readonly startedAtMs: number } | null = null;
  let failing: { readonly sinceMs: number; readonly lastMs: number } | null = null;

  const start = (scope: FilteredScope) => ({
    value: Promise.resolve(scope).then(async () => {
      const value = await read(scope);
      // Reset even if the result is too late for its caller: a part that responds isn't down.
      failing = null;
      return value;
    }),
    startedAtMs: nowMs(),
  });
  const startShared = (scope: FilteredScope) => {
    const call = start(scope);
    const value = call.value
      .then((result) => {
        last = result;
        return result;
      })
      .finally(() => {
        shared = null;
      });
    shared = { ...call, value };
    return shared;
  };

  const readUntil = async (scope: FilteredScope, endMs: number): Promise<Reading<Value>> => {
    const seesAll = scope.userId === null && scope.namespaces === undefined;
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
  if (isLate) return 'The health check timed out';
  return error instanceof WindlassError
    ? error.detail
    : "An internal error occurred. See the API's logs.";
}
