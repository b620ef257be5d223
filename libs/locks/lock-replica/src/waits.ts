/** Removes queued acquires when they time out, or when their client doesn't reconnect in time. */
import { anonymousSequenceMin, LockCode } from '@windlass/lock-wire';
import type { BoundedWait } from './batch.ts';
import type { LeaderDeps } from './leader-deps.ts';
import type { Sessions } from './sessions.ts';
import { WaitTimers } from './wait-timers.ts';

export class Waits {
  readonly #deps: LeaderDeps;
  readonly #sessions: Sessions;
  readonly #timers = new WaitTimers();

  constructor(deps: LeaderDeps, sessions: Sessions, nowMs: number) {
    this.#deps = deps;
    this.#sessions = sessions;
    // After a failover, no client is connected yet.
    for (const { sessionId, ttlMs, waitCount } of deps.machine.sessions()) {
      if (waitCount > 0) this.#timers.startGrace(sessionId, null, ttlMs, nowMs);
    }
  }

  queued(wait: BoundedWait, nowMs: number): void {
    this.#timers.startWait(wait, nowMs);
  }

  streamClosed(sessionId: number, nowMs: number): void {
    const ttlMs = this.#sessions.ttlMs(sessionId);
    if (ttlMs !== null) this.#timers.startGrace(sessionId, null, ttlMs, nowMs);
  }

  /** An anonymous call can't be retried, so it gets no grace period. */
  callCancelled(sessionId: number, sequence: number, nowMs: number): void {
    if (sequence >= anonymousSequenceMin) this.#remove(sessionId, sequence, LockCode.Cancelled);
    else this.#timers.startGrace(sessionId, sequence, this.#sessions.ttlMs(sessionId) ?? 0, nowMs);
  }

  checkTimeouts(nowMs: number): void {
    for (const timer of this.#timers.due(nowMs)) {
      if (timer.kind === 'wait') this.#checkDeadline(timer.wait, nowMs);
      else if (this.#timers.finishGrace(timer)) this.#graceExpired(timer.sessionId, timer.sequence);
    }
  }

  #checkDeadline(wait: BoundedWait, nowMs: number): void {
    const { deadlineMs, sequence, sessionId } = wait;
    if (!this.#deps.machine.isWaiting(sessionId, sequence)) return;
    if (nowMs < deadlineMs) this.#timers.startWait(wait, nowMs);
    else this.#remove(sessionId, sequence, LockCode.WaitTimeout);
  }

  #graceExpired(sessionId: number, sequence: number | null): void {
    const { machine, routes } = this.#deps;
    if (routes.findSessionStream(sessionId) !== null) return;
    if (sequence === null) this.#removeStreamWaits(sessionId);
    else if (machine.isWaiting(sessionId, sequence) && !this.#hasCall(sessionId, sequence)) {
      this.#remove(sessionId, sequence, LockCode.Cancelled);
    }
  }

  /** Skips the waits of unary calls, because each of them has its own grace period. */
  #removeStreamWaits(sessionId: number): void {
    const waits = this.#deps.machine.listWaits(sessionId);
    const orphans = waits.filter(
      (each) => !this.#hasCall(sessionId, each) && !this.#timers.hasGrace(sessionId, each),
    );
    // Sequence 0 removes all waits with one command. That is only safe if no call is in flight.
    const isAll = orphans.length === waits.length && !this.#deps.routes.hasCalls(sessionId);
    for (const sequence of isAll && orphans.length > 1 ? [0] : orphans) {
      this.#remove(sessionId, sequence, LockCode.Cancelled);
    }
  }

  #hasCall(sessionId: number, sequence: number): boolean {
    return this.#deps.routes.findCall(sessionId, sequence) !== null;
  }

  #remove(sessionId: number, sequence: number, code: LockCode): void {
    this.#deps.batcher.add({ kind: 'end-wait', sessionId, sequence, code });
  }
}
