/**
 * Tracks the TTLs of sessions in the leader's memory, and decides what must be logged about them.
 *
 * A session without a renewal for a quarter of its TTL is silent. Its remaining TTL is then
 * checkpointed in the log, as with etcd's leases, so a failover doesn't reset it. A leader may not
 * last that long, so it writes early checkpoints for the sessions that it has not yet heard from.
 *
 * No checkpoint makes a session expire early, however soon it is written:
 * - It only subtracts time that this leader has measured since the session's last message, or since
 *   it began to serve. Every renewal that an earlier leader acknowledged was sent before that.
 * - From then on, a renewal is only acknowledged after the log has deleted the checkpoint.
 * - Times come from AwakeClock, so a pause of the process can only extend a session.
 */
import { assert } from '@windlass/base';
import type { SessionView } from '@windlass/lock-machine';
import { Deadlines } from './deadlines.ts';

/** The remaining TTL of a silent session is logged after each quarter of its TTL. */
const checkpointsPerTtl = 4;

/**
 * The time between two rounds of early checkpoints is a share of the time that this leader has
 * served. So a failover loses little of that time, and a stable leader soon writes few of them.
 * The minimum gives most clients with a stream the time to reconnect first.
 */
const earlyIntervalShare = 0.25;
const earlyIntervalMinMs = 100;

/**
 * Per round, because a new leader is busy with reconnects, and may have 100,000 sessions. Those that
 * expire first are logged. Each of them makes room for another when it renews or expires.
 */
const earlyCheckpointsMax = 1_000;

type ClockedSession = {
  readonly sessionId: number;
  readonly ttlMs: number;
  /** Time of the last renewal or checkpoint, or the start of this leadership. */
  renewedMs: number;
  /** Remaining TTL at renewedMs. Invariant: 0 <= remainingMs <= ttlMs. */
  remainingMs: number;
  /** Silent according to the log, now or soon. So the next renewal must go through the log. */
  silent: boolean;
  /** Its expiry was proposed, so no renewal may be acknowledged. */
  expiring: boolean;
  closed: boolean;
};

/** What must be written to the log. */
export type SessionTimeout =
  | { readonly kind: 'expire'; readonly sessionId: number }
  | { readonly kind: 'silent'; readonly sessionId: number; readonly remainingMs: number };

export const Renewal = {
  /** A confirmation of the leadership is enough. */
  Confirm: 'confirm',
  /** First, the log must record that the session is active again. */
  Log: 'log',
  /** The session is unknown, or its expiry was proposed. */
  Rejected: 'rejected',
} as const;
export type Renewal = (typeof Renewal)[keyof typeof Renewal];

export class SessionClock {
  readonly #sessions = new Map<number, ClockedSession>();
  readonly #deadlines = new Deadlines<ClockedSession>();
  /** Sessions that were renewed since the last due(). */
  #renewed: ClockedSession[] = [];
  /** Sessions of earlier leaders without a message to this one, in the order of their expiry. */
  readonly #unheard = new Set<ClockedSession>();
  #beganMs = 0;
  #nextEarlyRoundMs = 0;

  /** Starts with the data from the log, when this node becomes the leader. */
  begin(sessions: Iterable<SessionView>, nowMs: number): void {
    this.#beganMs = nowMs;
    this.#nextEarlyRoundMs = nowMs + earlyIntervalMinMs;
    for (const { remainingMs, sessionId, ttlMs } of [...sessions].sort(byExpiry)) {
      const isSilent = remainingMs !== null;
      this.#unheard.add(this.#add(sessionId, ttlMs, remainingMs ?? ttlMs, isSilent, nowMs));
    }
  }

  opened(sessionId: number, ttlMs: number, nowMs: number): void {
    this.#add(sessionId, ttlMs, ttlMs, false, nowMs);
  }

  closed(sessionId: number): void {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return;
    session.closed = true;
    this.#sessions.delete(sessionId);
    this.#unheard.delete(session);
  }

  /**
   * Call this for each message of the session's client. The TTL restarts at the next due(). So
   * messages that arrive while the process is blocked still count in full.
   */
  renew(sessionId: number): Renewal {
    const session = this.#sessions.get(sessionId);
    if (session === undefined || session.expiring) return Renewal.Rejected;
    session.remainingMs = session.ttlMs;
    this.#renewed.push(session);
    this.#unheard.delete(session);
    return session.silent ? Renewal.Log : Renewal.Confirm;
  }

  /** The session is no longer silent in the log, after its own command or `session-heard`. */
  cleared(sessionId: number): void {
    const session = this.#sessions.get(sessionId);
    if (session !== undefined) session.silent = false;
  }

  /** A proposed expiry was stale, because the session had logged something before it. */
  expiryOvertaken(sessionId: number, nowMs: number): void {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return;
    session.expiring = false;
    session.renewedMs = nowMs;
    session.remainingMs = session.ttlMs;
    this.#watch(session);
  }

  /** True if a renewal of this session may be acknowledged now. */
  mayAcknowledge(sessionId: number): boolean {
    const session = this.#sessions.get(sessionId);
    return session !== undefined && !session.expiring && !session.silent;
  }

  /** TTL of a live session in milliseconds, or null. */
  ttlMs(sessionId: number): number | null {
    return this.#sessions.get(sessionId)?.ttlMs ?? null;
  }

  /** Returns what is due. As long as the caller is the leader, it must propose all of it. */
  due(nowMs: number): readonly SessionTimeout[] {
    for (const session of this.#renewed) session.renewedMs = nowMs;
    this.#renewed = [];
    const timeouts = nowMs >= this.#nextEarlyRoundMs ? this.#checkpointEarly(nowMs) : [];
    for (const session of this.#deadlines.due(nowMs)) {
      if (session.closed || session.expiring) continue;
      if (getRemainingMs(session, nowMs) <= 0) {
        session.expiring = true;
        timeouts.push({ kind: 'expire', sessionId: session.sessionId });
        continue;
      }
      const silentMs = nowMs - session.renewedMs;
      if (silentMs >= session.ttlMs / checkpointsPerTtl) {
        timeouts.push(this.#checkpoint(session, nowMs));
      }
      this.#watch(session);
    }
    return timeouts;
  }

  #checkpointEarly(nowMs: number): SessionTimeout[] {
    const servedMs = nowMs - this.#beganMs;
    this.#nextEarlyRoundMs = nowMs + Math.max(servedMs * earlyIntervalShare, earlyIntervalMinMs);
    const round: ClockedSession[] = [];
    for (const session of this.#unheard) {
      if (round.length === earlyCheckpointsMax) break;
      if (getRemainingMs(session, nowMs) > 0) round.push(session);
    }
    return round.map((session) => this.#checkpoint(session, nowMs));
  }

  /** Doesn't change when the session expires under this leader. */
  #checkpoint(session: ClockedSession, nowMs: number): SessionTimeout {
    const remainingMs = getRemainingMs(session, nowMs);
    session.silent = true;
    session.remainingMs = remainingMs;
    session.renewedMs = nowMs;
    return { kind: 'silent', sessionId: session.sessionId, remainingMs: Math.ceil(remainingMs) };
  }

  #add(
    sessionId: number,
    ttlMs: number,
    remainingMs: number,
    silent: boolean,
    nowMs: number,
  ): ClockedSession {
    assert(!this.#sessions.has(sessionId), 'a session is opened once');
    const session: ClockedSession = {
      sessionId,
      ttlMs,
      renewedMs: nowMs,
      remainingMs: Math.min(remainingMs, ttlMs),
      silent,
      expiring: false,
      closed: false,
    };
    this.#sessions.set(sessionId, session);
    this.#watch(session);
    return session;
  }

  /** Schedules the next check: after a quarter of the TTL, or at its end if that is sooner. */
  #watch(session: ClockedSession): void {
    const aheadMs = Math.min(session.remainingMs, session.ttlMs / checkpointsPerTtl);
    this.#deadlines.add(session.renewedMs + aheadMs, session);
  }
}

/** A live session logs its renewal after a checkpoint, so among equals, the dead ones come first. */
function byExpiry(left: SessionView, right: SessionView): number {
  const differenceMs = (left.remainingMs ?? left.ttlMs) - (right.remainingMs ?? right.ttlMs);
  return differenceMs || left.lastIndex - right.lastIndex;
}

function getRemainingMs({ remainingMs, renewedMs }: ClockedSession, nowMs: number): number {
  return remainingMs - (nowMs - renewedMs);
}
