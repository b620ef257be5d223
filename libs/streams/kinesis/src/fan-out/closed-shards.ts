/**
 * Finds closed shards in the list of shards, in case a subscription doesn't report the end of its
 * shard. All readers of a source share one list, so many idle shards cause no more calls than one.
 */
import { systemClock } from '@windlass/base';
import type { Shard } from '@windlass/stream-model';
import type { StreamDirectory } from '../directory/types.ts';
import { findChildrenIfClosed } from '../reader/missing-shard.ts';
import type { ChildShard } from '../reader/types.ts';

/** A closed shard never opens again, so an old list isn't wrong, only late. */
const listAgeMaxMs = 5_000;
const listDeadlineMs = 10_000;

export class ClosedShards {
  readonly #directory: StreamDirectory;
  readonly #signal: AbortSignal;
  #shards: readonly Shard[] = [];
  #listedMs = Number.NEGATIVE_INFINITY;
  #isListing = false;

  constructor(directory: StreamDirectory, signal: AbortSignal) {
    this.#directory = directory;
    this.#signal = signal;
  }

  /**
   * The child shards if the shard is closed. Null if it is open, or if there is no list. Never
   * waits: uses the current list, and starts an update if it is old.
   */
  childrenIfClosed(shardId: string): readonly ChildShard[] | null {
    const ageMs = systemClock.monotonicMs() - this.#listedMs;
    if (ageMs > listAgeMaxMs && !this.#isListing) void this.#list();
    return findChildrenIfClosed(shardId, this.#shards);
  }

  async #list(): Promise<void> {
    this.#isListing = true;
    const listed = await this.#directory.listShards({
      deadlineMs: listDeadlineMs,
      signal: this.#signal,
    });
    this.#isListing = false;
    // Also after an error, so that the next call isn't made too early.
    this.#listedMs = systemClock.monotonicMs();
    if (listed.ok) this.#shards = listed.value;
  }
}
