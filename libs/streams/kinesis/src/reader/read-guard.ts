/** Asserts that a reader has at most one read in progress, and none after it was closed. */
import { assert } from '@windlass/base';
import type { ShardRead } from './types.ts';

export class ReadGuard {
  readonly #shardId: string;
  #isReading = false;
  #isClosed = false;

  constructor(shardId: string) {
    this.#shardId = shardId;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  async run(read: () => Promise<ShardRead>): Promise<ShardRead> {
    assert(!this.#isReading, `shard ${this.#shardId} is already being read`);
    assert(!this.#isClosed, `the reader of shard ${this.#shardId} is closed`);
    this.#isReading = true;
    try {
      return await read();
    } finally {
      this.#isReading = false;
    }
  }

  close(): void {
    this.#isClosed = true;
  }
}
