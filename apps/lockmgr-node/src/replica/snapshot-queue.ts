/**
 * Runs one snapshot at a time, because the lock machine can preserve its old state for only one.
 * The node's own snapshots and operators' backups queue here.
 */
import type { LockReplica } from '@windlass/lock-replica';

type OpenSnapshot = ReturnType<LockReplica['beginSnapshot']>;

/** How long the node's own snapshot waits for backups. Its log grows meanwhile. */
const ownWaitMsMax = 60_000;

export class SnapshotQueue {
  readonly #replica: Pick<LockReplica, 'beginSnapshot'>;
  #last: Promise<void> = Promise.resolve();
  /** Aborted when the node's own snapshot has waited too long. */
  #preemption = new AbortController();

  constructor(replica: Pick<LockReplica, 'beginSnapshot'>) {
    this.#replica = replica;
  }

  /** Waits for its turn, opens a snapshot, and closes it after `work`. */
  runForNode<Value>(work: (taken: OpenSnapshot) => Promise<Value>): Promise<Value> {
    const overdue = setTimeout(() => this.#preemption.abort(), ownWaitMsMax);
    return this.#enqueue((taken) => {
      clearTimeout(overdue);
      this.#preemption = new AbortController();
      return work(taken);
    });
  }

  /** Like runForNode(), but `work` must stop when the signal aborts. */
  runForBackup<Value>(
    work: (taken: OpenSnapshot, preempted: AbortSignal) => Promise<Value>,
  ): Promise<Value> {
    return this.#enqueue((taken) => work(taken, this.#preemption.signal));
  }

  async #enqueue<Value>(work: (taken: OpenSnapshot) => Promise<Value>): Promise<Value> {
    const before = this.#last;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#last = promise;
    await before;
    try {
      const taken = this.#replica.beginSnapshot();
      try {
        return await work(taken);
      } finally {
        taken.image.close();
      }
    } finally {
      resolve();
    }
  }
}
