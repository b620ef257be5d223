/**
 * Limits the size of records that are fetched but not yet processed. First come, first served.
 * Evicted shards keep only their share, so half of the budget is always left for the other shards.
 */
import { assert, type Clock } from '@windlass/base';

/** Memory of a record besides its data: its object, sequence number, key and typed array. */
const recordOverheadBytes = 400;

/**
 * How long a shard may keep its space while others wait. An eviction costs a second read, so the
 * limit is longer if the queue still moves.
 */
const holdMsMax = { stalled: 1_000, moving: 10_000 };

export function estimateBytes({ data }: { readonly data: Uint8Array }): number {
  return data.length + recordOverheadBytes;
}

export class BytesBudget {
  readonly #bytesMax: number;
  readonly #waiting = new Set<{ readonly bytes: number; readonly enter: () => void }>();
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #countShards: () => number;
  #bytesHeld = 0;
  #bytesEvicted = 0;
  /** When the queue last started or moved. */
  #movedMs = 0;

  constructor(bytesMax: number, clock: Pick<Clock, 'monotonicMs'>, countShards: () => number) {
    assert(bytesMax > 0, 'the budget must be positive');
    this.#bytesMax = bytesMax;
    this.#clock = clock;
    this.#countShards = countShards;
  }

  get bytesHeld(): number {
    return this.#bytesHeld + this.#bytesEvicted;
  }

  /** The space that a shard may keep without being evicted. */
  get shareBytes(): number {
    return Math.ceil(this.#bytesMax / 2 / Math.max(1, this.#countShards()));
  }

  /** Whether a shard that has held its space since `sinceMs` must be evicted. */
  isBlockedBy(sinceMs: number): boolean {
    if (this.#waiting.size === 0) return false;
    const nowMs = this.#clock.monotonicMs();
    const isStalled = nowMs - this.#movedMs >= holdMsMax.stalled;
    return nowMs - sinceMs >= (isStalled ? holdMsMax.stalled : holdMsMax.moving);
  }

  /**
   * Reserves space, immediately or as soon as there is enough. A request for more than the whole
   * budget gets the whole budget.
   *
   * @returns the reserved size, for give(); 0 if the signal aborted first
   */
  take(bytes: number, signal: AbortSignal): Promise<number> {
    const requested = Math.min(bytes, this.#bytesMax);
    if (signal.aborted) return Promise.resolve(0);
    if (this.#waiting.size === 0 && this.#fits(requested)) {
      this.#bytesHeld += requested;
      return Promise.resolve(requested);
    }
    if (this.#waiting.size === 0) this.#movedMs = this.#clock.monotonicMs();
    return new Promise((resolve) => {
      const end = (taken: number) => {
        signal.removeEventListener('abort', leave);
        this.#waiting.delete(waiter);
        resolve(taken);
      };
      const waiter = { bytes: requested, enter: () => end(requested) };
      const leave = () => {
        end(0);
        this.#admit();
      };
      signal.addEventListener('abort', leave, { once: true });
      this.#waiting.add(waiter);
    });
  }

  /** Corrects a reservation when the actual size is known. */
  adjust(taken: number, bytes: number): number {
    const requested = Math.min(bytes, this.#bytesMax);
    this.#bytesHeld += requested - taken;
    if (requested < taken) this.#admit();
    return requested;
  }

  give(taken: number): void {
    this.#bytesHeld -= taken;
    assert(this.#bytesHeld >= 0, 'space must not be released twice');
    this.#admit();
  }

  /** Gives back a reservation, except for `keptBytes`. Return those with giveEvicted(). */
  evict(taken: number, keptBytes: number): void {
    this.#bytesEvicted += keptBytes;
    this.give(taken);
  }

  giveEvicted(keptBytes: number): void {
    this.#bytesEvicted -= keptBytes;
    this.#admit();
  }

  #fits(bytes: number): boolean {
    // A single record can be larger than a share.
    const evicted = Math.min(this.#bytesEvicted, this.#bytesMax / 2);
    return this.#bytesHeld === 0 || this.#bytesHeld + evicted + bytes <= this.#bytesMax;
  }

  #admit(): void {
    for (const waiter of this.#waiting) {
      if (!this.#fits(waiter.bytes)) return;
      this.#bytesHeld += waiter.bytes;
      this.#movedMs = this.#clock.monotonicMs();
      waiter.enter();
    }
  }
}
