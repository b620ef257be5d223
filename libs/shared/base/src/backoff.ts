import type { Random } from './random.ts';

export type BackoffPolicy = {
  /** Delay after the first failure, before jitter. */
  readonly initialMs: number;
  /** No delay is longer than this. Invariant: initialMs <= maxMs. */
  readonly maxMs: number;
};

/**
 * Delay before the next retry. It doubles with each failure, up to `maxMs`. Half of it is random
 * (equal jitter), so that callers that failed together don't retry at the same time.
 *
 * @param failures number of failed attempts so far, at least 1
 * @returns whole milliseconds in [cap / 2, cap]
 */
export function backoffDelayMs(
  failures: number,
  policy: BackoffPolicy,
  random: Pick<Random, 'next'>,
): number {
  const capMs = getCapMs(failures, policy);
  return Math.round(capMs / 2 + (capMs / 2) * random.next());
}

/**
 * Like `backoffDelayMs`, but all of the delay is random. This spreads many callers that were
 * throttled together over the whole time. Source: "Exponential Backoff And Jitter", AWS
 * Architecture Blog.
 *
 * @returns whole milliseconds in [0, cap]
 */
export function fullJitterMs(
  failures: number,
  policy: BackoffPolicy,
  random: Pick<Random, 'next'>,
): number {
  return Math.round(getCapMs(failures, policy) * random.next());
}

function getCapMs(failures: number, { initialMs, maxMs }: BackoffPolicy): number {
  return Math.min(maxMs, initialMs * 2 ** Math.min(Math.max(failures, 1) - 1, 30));
}
