/**
 * Creates images of the state, one at a time, because the machine can preserve the old state only
 * for one of them. Snapshots of the node and backups of operators wait for each other here.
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

  /** For the node's own snapshot: waits its turn, starts an image, and closes it after the work. */
  runForNode<Value>(work: (taken: OpenSnapshot) => Promise<Value>): Promise<Value> {
    const overdue = setTimeout(() => this.#preemption.abort(), ownWaitMsMax);
    return this.#enqueue((taken) => {
      clearTimeout(overdue);
      this.#preemption = new AbortController();
      return work(taken);
    });
  }

  /** The same for a backup, which must end when the signal aborts. */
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
