/**
 * Finds orphaned grants. When a client cancels a unary acquire, its queue position is kept for a
 * retry. If the lock is granted during that time and no retry arrives, the session holds a lock
 * that its client doesn't know about.
 *
 * Releasing a lock that the client does know about would give it two holders. So a grant is only
 * released if this leader saw the acquire before it had a result, and has sent the result to no one.
 */
import type { LockMachine } from '@windlass/lock-machine';
import { Deadlines } from './deadlines.ts';
import { graceMaxMs } from './wait-timers.ts';

/** A bit longer than the queue position is kept, so that no grant can follow. */
const retryWithinMs = graceMaxMs + 500;

type Acquire = { readonly sessionId: number; readonly sequence: number; readonly key: string };

export class OrphanedGrants {
  readonly #machine: LockMachine;
  /** The newest call of each acquire whose result no client has, by session and sequence. */
  readonly #unanswered = new Map<number, Map<number, Acquire>>();
  readonly #cancelled = new Deadlines<Acquire>();

  constructor(machine: LockMachine) {
    this.#machine = machine;
  }

  called(acquire: Acquire): void {
    const { sequence, sessionId } = acquire;
    const known = this.#unanswered.get(sessionId);
    // A delayed call can arrive after its own retry, which may have got the result.
    if (!known?.has(sequence) && this.#machine.isCompleted(sessionId, sequence)) return;
    this.#unanswered.set(sessionId, (known ?? new Map<number, Acquire>()).set(sequence, acquire));
  }

  cancelled(sessionId: number, sequence: number, nowMs: number): void {
    const acquire = this.#unanswered.get(sessionId)?.get(sequence);
    if (acquire !== undefined) this.#cancelled.add(nowMs + retryWithinMs, acquire);
  }

  /** The client may have the result. */
  forget(sessionId: number, sequence: number): void {
    const known = this.#unanswered.get(sessionId);
    if (known?.delete(sequence) && known.size === 0) this.#unanswered.delete(sessionId);
  }

  /** The session has ended, or uses a stream, which can retry or cancel each of its acquires. */
  forgetSession(sessionId: number): void {
    this.#unanswered.delete(sessionId);
  }

  /** Removes and returns the acquires whose grants must be released now. */
  takeDue(nowMs: number): readonly Acquire[] {
    return this.#cancelled.due(nowMs).filter((acquire) => {
      const { key, sequence, sessionId } = acquire;
      if (this.#unanswered.get(sessionId)?.get(sequence) !== acquire) return false;
      this.forget(sessionId, sequence);
      // A release renews the session, and its client may have crashed.
      return this.#machine.isInvolved(sessionId, key);
    });
  }
}
