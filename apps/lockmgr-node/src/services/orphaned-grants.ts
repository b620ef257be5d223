/**
 * Releases orphaned grants. When a client cancels an acquire, its queue position is kept for a
 * retry. If the lock is granted during that time and no retry arrives, the session holds a lock
 * that its client doesn't know about.
 */
import type { CallResponse, RequestOfKind } from '@windlass/lock-replica';
import { cancel, LockCode } from '@windlass/lock-wire';
import { LockFailure } from '../base/lock-failure.ts';
import { type CallContext, type LockCalls, uncancellable } from '../group/lock-calls.ts';

/** Queue positions are kept for 5 s. This is a bit more, so that no grant can follow. */
const retryWithinMs = 5_500;

type AcquireCall = RequestOfKind<'operation'>;

export class OrphanedGrants {
  readonly #calls: LockCalls;
  /** The newest call for each acquire in progress, by session and sequence. */
  readonly #newest = new Map<string, AcquireCall>();

  constructor(calls: LockCalls) {
    this.#calls = calls;
  }

  /** Submits an acquire. If the call is cancelled and not retried, its grant is released. */
  async submit(call: AcquireCall, context: CallContext): Promise<CallResponse> {
    // Without a sequence, there can't be a retry, and the request leaves the queue immediately.
    if (call.operation.sequence === 0) return this.#calls.submit(call, context);
    const key = toCallKey(call);
    this.#newest.set(key, call);
    let isCancelled = false;
    try {
      return await this.#calls.submit(call, context);
    } catch (error) {
      isCancelled = error instanceof LockFailure && error.code === LockCode.Cancelled;
      throw error;
    } finally {
      // Skip this if a retry has replaced the call.
      if (this.#newest.get(key) === call) {
        if (isCancelled) this.#releaseLater(call);
        else this.#newest.delete(key);
      }
    }
  }

  #releaseLater(call: AcquireCall): void {
    const term = this.#term();
    setTimeout(() => void this.#release(call, term), retryWithinMs).unref();
  }

  async #release(call: AcquireCall, term: number): Promise<void> {
    const { operation, sessionId } = call;
    const key = toCallKey(call);
    if (this.#newest.get(key) !== call) return;
    try {
      // Check first, because a Cancel renews the session, and its client may have crashed.
      const response = await this.#calls.submit({ kind: 'get', key: operation.key }, uncancellable);
      const holders = response.kind === 'lock' ? (response.lock?.holders ?? []) : [];
      const isHeld = holders.some((holder) => holder.sessionId === sessionId);
      // A retry may have arrived in the meantime, possibly at another leader.
      if (!isHeld || this.#newest.get(key) !== call || term !== this.#term()) return;
      const release = cancel({ sequence: 0, acquireSequence: operation.sequence });
      await this.#calls.submit({ kind: 'operation', sessionId, operation: release }, uncancellable);
    } catch (error) {
      // This node isn't the leader any more, or is shutting down.
      if (!(error instanceof LockFailure)) throw error;
    } finally {
      if (this.#newest.get(key) === call) this.#newest.delete(key);
    }
  }

  #term(): number {
    return this.#calls.runner().replica.raft.status().term;
  }
}

function toCallKey({ operation, sessionId }: AcquireCall): string {
  return `${sessionId}/${operation.sequence}`;
}
