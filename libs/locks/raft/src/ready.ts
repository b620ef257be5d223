/** The output of the Raft engine, which its caller carries out. */
import type { Message } from './messages.ts';
import type { Entry, PersistBatch, ReadReady } from './types.ts';

/**
 * What the caller must do, in this order: send `messages`, start to write `persist`, apply
 * `committed`, serve the `reads` whose index is applied. When `persist` is durable, call
 * `persisted()` and then `ready()` again. Only then do you get the messages that depend on the
 * write.
 */
export type Ready = {
  /** For several receivers. Keep the order of the messages for the same receiver. */
  readonly messages: readonly Message[];
  /** Only one write runs at a time. Until it is durable, this is null and new data waits. */
  readonly persist: PersistBatch | null;
  /** Apply each entry once, in this order. */
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadReady[];
  /** Reads that will never be confirmed, because the node has lost its leadership. */
  readonly readsLost: readonly number[];
};
