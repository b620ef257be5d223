/**
 * When SubscribeToShard may be called again for a shard. Pure: the caller passes in a monotonic
 * time.
 *
 * Source: SubscribeToShard in the Amazon Kinesis Data Streams API reference. It allows one call per
 * second for each consumer and shard. For 5 s after a successful call, others are rejected
 * (ResourceInUseException). After that, a new call takes over the subscription.
 */
import { type BackoffPolicy, fullJitterMs, type Random } from '@windlass/base';

export type SubscribePacingSettings = {
  /** Time between two calls. Kinesis allows one per second. */
  readonly callIntervalMs: number;
  /** Time after a successful call, by this reader or another one. Kinesis needs 5 s. */
  readonly heldMs: number;
  /** Additional delay after errors. */
  readonly retryDelays: BackoffPolicy;
};

export const defaultSubscribePacing: SubscribePacingSettings = {
  callIntervalMs: 1_000,
  heldMs: 5_000,
  retryDelays: { initialMs: 1_000, maxMs: 10_000 },
};

export class SubscribePacing {
  readonly #settings: SubscribePacingSettings;
  readonly #random: Pick<Random, 'next'>;
  #notBeforeMs: number;
  #failuresInRow = 0;

  constructor(settings: SubscribePacingSettings, random: Pick<Random, 'next'>, nowMs: number) {
    this.#settings = settings;
    this.#random = random;
    this.#notBeforeMs = nowMs;
  }

  /** Failed calls and subscriptions since the last event. */
  get failuresInRow(): number {
    return this.#failuresInRow;
  }

  /** Time until the next call is allowed, or 0. */
  waitMs(nowMs: number): number {
    return Math.max(0, Math.ceil(this.#notBeforeMs - nowMs));
  }

  onCall(nowMs: number): void {
    this.#notBefore(nowMs + this.#settings.callIntervalMs);
  }

  onSubscribed(nowMs: number): void {
    this.#notBefore(nowMs + this.#settings.heldMs);
  }

  onEvent(): void {
    this.#failuresInRow = 0;
  }

  onFailure(nowMs: number): void {
    this.#failuresInRow += 1;
    const { retryDelays } = this.#settings;
    this.#notBefore(nowMs + fullJitterMs(this.#failuresInRow, retryDelays, this.#random));
  }

  /**
   * Rejected, because a subscription is younger than 5 s. The delay doesn't grow: rejections do no
   * harm, and the shard is unread until the next call.
   */
  onRejected(): void {
    this.#failuresInRow += 1;
  }

  /** Another reader has just taken over the subscription. */
  onTakenOver(nowMs: number): void {
    this.#failuresInRow += 1;
    this.#notBefore(nowMs + this.#settings.heldMs);
  }

  /** If several delays apply, the longest one counts. */
  #notBefore(atMs: number): void {
    this.#notBeforeMs = Math.max(this.#notBeforeMs, atMs);
  }
}
