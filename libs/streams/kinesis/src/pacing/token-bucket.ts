import { assert } from '@windlass/base';

export type TokenBucketSettings = {
  /** Above 0. Infinity means no limit. */
  readonly ratePerSecond: number;
  /** Maximum and initial number of tokens. */
  readonly capacity: number;
};

/**
 * A token bucket that can go below 0. The size of a response is known only when it arrives. Then
 * its tokens are taken, and the next call waits until they are refilled. Times are in monotonic
 * milliseconds.
 */
export class TokenBucket {
  readonly #settings: TokenBucketSettings;
  #level: number;
  #atMs: number;

  constructor(settings: TokenBucketSettings, nowMs: number) {
    assert(settings.ratePerSecond > 0, 'ratePerSecond is above 0');
    this.#settings = settings;
    this.#level = settings.capacity;
    this.#atMs = nowMs;
  }

  /** Time until the level is at least `level`, or 0. `level` must not exceed the capacity. */
  waitMs(level: number, nowMs: number): number {
    assert(level <= this.#settings.capacity, 'the level is at most the capacity');
    this.#refill(nowMs);
    if (this.#level >= level) return 0;
    return Math.ceil(((level - this.#level) * 1_000) / this.#settings.ratePerSecond);
  }

  /** Takes tokens. The level can become negative. */
  take(tokens: number, nowMs: number): void {
    this.#refill(nowMs);
    if (this.#settings.ratePerSecond !== Number.POSITIVE_INFINITY) this.#level -= tokens;
  }

  /** Adds no tokens if the clock has not advanced. */
  #refill(nowMs: number): void {
    const elapsedMs = nowMs - this.#atMs;
    if (elapsedMs <= 0) return;
    const { capacity, ratePerSecond } = this.#settings;
    this.#level = Math.min(capacity, this.#level + (elapsedMs * ratePerSecond) / 1_000);
    this.#atMs = nowMs;
  }
}
