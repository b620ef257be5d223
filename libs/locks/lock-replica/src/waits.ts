/** Removes queued acquires when they time out, or when their client doesn't reconnect in time. */
import { LockCode } from '@windlass/lock-wire';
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
    const { sequence, sessionId } = wait;
    this.#timers.startWait(wait, nowMs);
    // Its client may have left before the acquire was committed.
    if (!this.#deps.routes.isAwaited(sessionId, sequence))
      this.abandoned(sessionId, sequence, nowMs);
  }

  streamClosed(sessionId: number, nowMs: number): void {
    const ttlMs = this.#sessions.ttlMs(sessionId);
    if (ttlMs !== null) this.#timers.startGrace(sessionId, null, ttlMs, nowMs);
  }

  /** Keeps the queue position for a retry. */
  abandoned(sessionId: number, sequence: number, nowMs: number): void {
    this.#timers.startGrace(sessionId, sequence, this.#sessions.ttlMs(sessionId) ?? 0, nowMs);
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

  /** Only ends waits, never a hold: its client may know the grant. */
  #graceExpired(sessionId: number, sequence: number | null): void {
    const { machine, routes } = this.#deps;
    for (const each of sequence === null ? machine.listWaits(sessionId) : [sequence]) {
      if (routes.isAwaited(sessionId, each) || this.#timers.hasGrace(sessionId, each)) continue;
      if (machine.isWaiting(sessionId, each)) this.#remove(sessionId, each, LockCode.Cancelled);
    }
  }

  #remove(sessionId: number, sequence: number, code: LockCode): void {
    this.#deps.batcher.add({ kind: 'end-wait', sessionId, sequence, code });
  }
}
