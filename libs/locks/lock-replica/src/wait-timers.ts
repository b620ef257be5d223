/** The timers of queued acquires: their deadlines, and the grace periods of their clients. */
import type { BoundedWait } from './batch.ts';
import { Deadlines } from './deadlines.ts';

/**
 * A long wait is rechecked at this interval. Timers can't be cancelled, so with one long timer per
 * wait, a lock with 1,000 owners per second would accumulate too many of them.
 */
const waitCheckMs = 30_000;

/**
 * How long a wait continues after its client has disconnected. Long enough to find the next leader,
 * and short enough that a crashed client doesn't block the queue.
 */
const graceMaxMs = 5_000;

type GraceTimer = {
  readonly kind: 'grace';
  readonly sessionId: number;
  /** The sequence of a cancelled call. Null if the session has lost its stream. */
  readonly sequence: number | null;
  readonly endsMs: number;
};

type WaitTimer = GraceTimer | { readonly kind: 'wait'; readonly wait: BoundedWait };

export class WaitTimers {
  readonly #deadlines = new Deadlines<WaitTimer>();
  /** When the newest grace period of a session or call ends. */
  readonly #graceEndsMs = new Map<number | string, number>();

  startWait(wait: BoundedWait, nowMs: number): void {
    if (wait.deadlineMs === Number.POSITIVE_INFINITY) return;
    const checkAtMs = Math.min(wait.deadlineMs, nowMs + waitCheckMs);
    this.#deadlines.add(Math.max(checkAtMs, nowMs), { kind: 'wait', wait });
  }

  startGrace(sessionId: number, sequence: number | null, ttlMs: number, nowMs: number): void {
    const endsMs = nowMs + Math.min(ttlMs, graceMaxMs);
    this.#graceEndsMs.set(toKey(sessionId, sequence), endsMs);
    this.#deadlines.add(endsMs, { kind: 'grace', sessionId, sequence, endsMs });
  }

  hasGrace(sessionId: number, sequence: number): boolean {
    return this.#graceEndsMs.has(toKey(sessionId, sequence));
  }

  /** Returns false for a stale timer: its client has disconnected again, and got a new one. */
  finishGrace({ endsMs, sequence, sessionId }: GraceTimer): boolean {
    const key = toKey(sessionId, sequence);
    return this.#graceEndsMs.get(key) === endsMs && this.#graceEndsMs.delete(key);
  }

  due(nowMs: number): readonly WaitTimer[] {
    return this.#deadlines.due(nowMs);
  }
}

function toKey(sessionId: number, sequence: number | null): number | string {
  return sequence === null ? sessionId : `${sessionId}/${sequence}`;
}
