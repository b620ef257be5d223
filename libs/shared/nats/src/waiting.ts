/** Waits with a time limit. This adapter uses it for every wait. */
import { fail, ok, type Result, raceDeadline } from '@windlass/base';

export type WaitFailure =
  { readonly kind: 'deadline' } | { readonly kind: 'rejected'; readonly error: unknown };

/**
 * Returns the promise's value if it arrives before the deadline. After that, the promise is
 * ignored, even if it rejects.
 */
export function settleWithin<Value>(
  promise: Promise<Value>,
  deadlineMs: number,
): Promise<Result<Value, WaitFailure>> {
  const settled = promise.then(
    (value) => ok(value),
    (error: unknown) => fail({ kind: 'rejected' as const, error }),
  );
  return raceDeadline(settled, deadlineMs, () => fail({ kind: 'deadline' as const }));
}
