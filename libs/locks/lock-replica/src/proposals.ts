/** Passes a leader's batches to Raft, and tracks them until they are committed or confirmed. */
import { encodeCommands } from '@windlass/lock-wire';
import { type Batch, listWaiterCalls, type PendingRead } from './batch.ts';
import type { LeaderDeps } from './leader-deps.ts';
import type { CallId } from './types.ts';

export class Proposals {
  readonly #deps: LeaderDeps;
  /** Proposed but not yet applied, by log index. */
  readonly #batches = new Map<number, Batch>();
  /** Reads that wait for ReadIndex, by read ID. */
  readonly #reads = new Map<number, readonly PendingRead[]>();

  constructor(deps: LeaderDeps) {
    this.#deps = deps;
  }

  /**
   * Proposes the batches, or uses ReadIndex if there are only reads. Commands stay in the batcher
   * if more are expected soon, if too much is uncommitted, or during a leadership transfer.
   */
  flush(nowMs: number): void {
    const { batcher, raft } = this.#deps;
    if (batcher.delayMs(nowMs) === null) this.#propose(nowMs);
    const reads = batcher.readsWithoutCommands;
    if (reads.length === 0) return;
    const readId = raft.readIndex();
    if (!readId.ok) return;
    this.#reads.set(readId.value, reads);
    batcher.readsTaken();
  }

  takeBatch(index: number): Batch | null {
    const batch = this.#batches.get(index);
    if (batch === undefined) return null;
    this.#batches.delete(index);
    this.#deps.batcher.applied(batch);
    return batch;
  }

  takeReads(readId: number): readonly PendingRead[] {
    const reads = this.#reads.get(readId) ?? [];
    this.#reads.delete(readId);
    return reads;
  }

  /** The calls that wait for a batch, proposed or not, or for ReadIndex. */
  listCalls(): readonly CallId[] {
    const batches = [...this.#batches.values(), ...this.#deps.batcher.batches()];
    const calls = batches.flatMap((batch) => batch.listCalls());
    return calls.concat([...this.#reads.values()].flatMap(listWaiterCalls));
  }

  #propose(nowMs: number): void {
    const { batcher, raft } = this.#deps;
    const batches = batcher.toPropose(nowMs);
    if (batches.length === 0) return;
    const proposed = raft.propose(batches.map(({ commands }) => encodeCommands(commands)));
    if (!proposed.ok) return;
    batches.forEach((batch, offset) => {
      this.#batches.set(proposed.value.firstIndex + offset, batch);
    });
    batcher.proposed();
  }
}
