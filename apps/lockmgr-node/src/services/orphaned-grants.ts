/**
 * Releases orphaned grants. When a client cancels an acquire, its queue position is kept for a
 * retry. If the lock is granted during that time and no retry arrives, the session holds a lock
 * that its client doesn't know about.
 *
 * Releasing a lock that the client does know about would give it two holders. So this only happens
 * if this leader has seen every call that could have returned the grant, and none of them did.
 */
import type { CallResponse, LockReplica, RequestOfKind } from '@windlass/lock-replica';
import { cancel, LockCode } from '@windlass/lock-wire';
import { LockFailure } from '../base/lock-failure.ts';
import { type CallContext, type LockCalls, uncancellable } from '../group/lock-calls.ts';

/** Queue positions are kept for 5 s. This is a bit more, so that no grant can follow. */
const retryWithinMs = 5_500;

type AcquireCall = RequestOfKind<'operation'>;

type Replica = Pick<LockReplica, 'isServing' | 'machine'> & {
  readonly raft: { status(): { readonly term: number } };
};

/** The newest call of an acquire, and the term of its first call. */
type Unanswered = { readonly call: AcquireCall; readonly term: number };

export class OrphanedGrants {
  readonly #calls: Pick<LockCalls, 'submit'>;
  readonly #getReplica: () => Replica;
  /** The acquires whose result no call has returned, by session and sequence. */
  readonly #unanswered = new Map<string, Unanswered>();

  constructor(calls: Pick<LockCalls, 'submit'>, getReplica: () => Replica) {
    this.#calls = calls;
    this.#getReplica = getReplica;
  }

  /** Submits an acquire. If the call is cancelled and not retried, its grant is released. */
  async submit(call: AcquireCall, context: CallContext): Promise<CallResponse> {
    // Without a sequence, there can't be a retry, and the request leaves the queue immediately.
    if (call.operation.sequence === 0) return this.#calls.submit(call, context);
    const key = toCallKey(call);
    const term = this.#unanswered.get(key)?.term ?? this.#findTermIfUnanswered(call);
    const own = term === null ? null : { call, term };
    if (own !== null) this.#unanswered.set(key, own);
    try {
      const response = await this.#calls.submit(call, context);
      this.#unanswered.delete(key);
      return response;
    } catch (error) {
      // Skip this if a retry has replaced the call.
      if (own !== null && this.#unanswered.get(key) === own) {
        const isCancelled = error instanceof LockFailure && error.code === LockCode.Cancelled;
        if (isCancelled) setTimeout(() => void this.#release(own), retryWithinMs).unref();
        else this.#unanswered.delete(key);
      }
      throw error;
    }
  }

  /** Null if the client may have the result: a delayed call can arrive after its own retry. */
  #findTermIfUnanswered({ operation, sessionId }: AcquireCall): number | null {
    const { isServing, machine, raft } = this.#getReplica();
    if (!isServing || machine.isCompleted(sessionId, operation.sequence)) return null;
    return raft.status().term;
  }

  async #release(own: Unanswered): Promise<void> {
    const { operation, sessionId } = own.call;
    const key = toCallKey(own.call);
    const isNewest = () => this.#unanswered.get(key) === own;
    if (!isNewest()) return;
    try {
      // Check first, because a Cancel renews the session, and its client may have crashed.
      const response = await this.#calls.submit({ kind: 'get', key: operation.key }, uncancellable);
      const holders = response.kind === 'lock' ? (response.lock?.holders ?? []) : [];
      const isHeld = holders.some((holder) => holder.sessionId === sessionId);
      // A retry may have arrived in the meantime, possibly at another leader.
      if (!isHeld || !isNewest() || own.term !== this.#getReplica().raft.status().term) return;
      const release = cancel({ sequence: 0, acquireSequence: operation.sequence });
      await this.#calls.submit({ kind: 'operation', sessionId, operation: release }, uncancellable);
    } catch (error) {
      // This node isn't the leader any more, or is shutting down.
      if (!(error instanceof LockFailure)) throw error;
    } finally {
      if (isNewest()) this.#unanswered.delete(key);
    }
  }
}

function toCallKey({ operation, sessionId }: AcquireCall): string {
  return `${sessionId}/${operation.sequence}`;
}
