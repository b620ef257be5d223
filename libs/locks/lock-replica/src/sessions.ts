/** Opens, resumes, renews and expires sessions on the leader. */
import type { CommandOutcome, SessionView } from '@windlass/lock-machine';
import { type Hello, LockCode, type SessionRequestFrame } from '@windlass/lock-wire';
import type { Batch, OpenWaiter, SessionRead } from './batch.ts';
import type { LeaderDeps } from './leader-deps.ts';
import { explainLimit } from './limit-messages.ts';
import type { Stream } from './routes.ts';
import { Renewal, SessionClock } from './session-clock.ts';
import type { FromClient } from './types.ts';

type Outcome<Kind> = Extract<CommandOutcome, { readonly kind: Kind }>;

const expiredMessage = 'the session has expired';

export class Sessions {
  readonly #deps: LeaderDeps;
  readonly #clock = new SessionClock();

  constructor(deps: LeaderDeps, nowMs: number) {
    this.#deps = deps;
    this.#clock.begin(deps.machine.sessions(), nowMs);
  }

  /** TTL of a live session, or null. */
  ttlMs(sessionId: number): number | null {
    return this.#clock.ttlMs(sessionId);
  }

  /** Handles the hello and the renewal of a frame. Returns false if the rest must be ignored. */
  frame(stream: Stream, frame: SessionRequestFrame): boolean {
    const { batcher, outbox } = this.#deps;
    const { hello } = frame;
    if (hello !== null && !this.#attach(stream, hello)) return false;
    const { id, sessionId } = stream;
    if (sessionId === 0) {
      outbox.end(id, LockCode.Invalid, 'hello: the first frame must have one');
      return false;
    }
    if (hello === null || hello.sessionId !== 0) this.renew(sessionId);
    batcher.current.addRead({ kind: 'stream-renewal', stream: id, sessionId, frame: frame.frame });
    if (frame.held !== undefined) stream.holdsQuery = frame;
    return true;
  }

  /** Returns the ID of the new session. */
  open(request: FromClient & Pick<Hello, 'clientName' | 'ttlMs'>, waiter: OpenWaiter): number {
    const { batcher, settings } = this.#deps;
    const { clientName, owner } = request;
    const sessionId = settings.newSessionId();
    const ttlMs = request.ttlMs === 0 ? settings.ttlDefaultMs : request.ttlMs;
    batcher.add({ kind: 'open-session', sessionId, ttlMs, clientName, ...(owner && { owner }) });
    batcher.current.addOpenWaiter(sessionId, waiter);
    return sessionId;
  }

  renew(sessionId: number): void {
    if (this.#clock.renew(sessionId) !== Renewal.Log) return;
    this.#deps.batcher.add({ kind: 'session-heard', sessionId });
  }

  /** Logs the remaining TTL of silent sessions, and proposes the expiries that are due. */
  checkTimeouts(nowMs: number): void {
    const { batcher, machine, term } = this.#deps;
    for (const timeout of this.#clock.due(nowMs)) {
      const { sessionId } = timeout;
      const session = machine.session(sessionId);
      if (session === null) {
        this.#clock.closed(sessionId);
        continue;
      }
      const { lastIndex } = session;
      if (timeout.kind === 'expire') {
        const expiry = { kind: 'expire-session', sessionId, lastIndex, term } as const;
        batcher.addExpiry(expiry, countCloseUnits(session));
      } else {
        const { remainingMs } = timeout;
        batcher.add({ kind: 'session-silent', sessionId, remainingMs, lastIndex, term });
      }
    }
  }

  /** Starts the TTL, and notifies the client. Returns false if its stream has closed meanwhile. */
  opened({ sessionId, ttlMs }: Outcome<'opened'>, batch: Batch | null, nowMs: number): boolean {
    this.#clock.opened(sessionId, ttlMs, nowMs);
    const waiter = batch?.findOpenWaiter(sessionId);
    if (waiter?.kind === 'call') {
      this.#deps.outbox.respond(waiter.call, { kind: 'opened', sessionId, ttlMs });
    } else if (waiter?.kind === 'stream') {
      const stream = this.#deps.routes.stream(waiter.stream);
      if (stream === null) return false;
      this.#welcome(stream, sessionId, ttlMs, 0);
    }
    return true;
  }

  notOpened({ code, message, sessionId }: Outcome<'not-opened'>, batch: Batch | null): void {
    const { outbox } = this.#deps;
    const waiter = batch?.findOpenWaiter(sessionId);
    if (waiter?.kind === 'call') outbox.reject(waiter.call, code, explainLimit(message));
    if (waiter?.kind === 'stream') outbox.end(waiter.stream, code, explainLimit(message));
  }

  renewalLogged(sessionId: number): void {
    this.#clock.cleared(sessionId);
  }

  expiryIgnored(sessionId: number, nowMs: number): void {
    this.#clock.expiryOvertaken(sessionId, nowMs);
  }

  closed(sessionId: number, expired: boolean): void {
    const { outbox, routes } = this.#deps;
    this.#clock.closed(sessionId);
    outbox.notice({ kind: expired ? 'session-expired' : 'session-closed', sessionId });
    const message = expired ? expiredMessage : 'the session is closed';
    // Its waits are over too, and they get no other response.
    for (const call of routes.takeSessionCalls(sessionId)) {
      outbox.reject(call, LockCode.SessionExpired, message);
    }
    const stream = routes.findSessionStream(sessionId);
    if (stream === null) return;
    outbox.end(stream.id, expired ? LockCode.SessionExpired : LockCode.Ok, message);
  }

  /** Responds to a renewal or a resume, after a quorum has confirmed the leadership. */
  confirm(read: SessionRead): void {
    const { machine, outbox, routes } = this.#deps;
    const { sessionId } = read;
    if (read.kind === 'call-renewal') {
      const ttlMs = this.#clock.ttlMs(sessionId);
      if (ttlMs === null) outbox.reject(read.call, LockCode.SessionExpired, expiredMessage);
      else if (!this.#clock.mayAcknowledge(sessionId)) {
        // Its silence or expiry is being logged. A retry gets the outcome.
        outbox.reject(read.call, LockCode.Unavailable, 'the renewal was confirmed too late; retry');
      } else outbox.respond(read.call, { kind: 'renewed', ttlMs });
      return;
    }
    const stream = routes.stream(read.stream);
    if (stream === null) return;
    if (read.kind === 'resume') {
      const session = machine.session(sessionId);
      if (session === null) outbox.end(stream.id, LockCode.SessionExpired, expiredMessage);
      else this.#welcome(stream, sessionId, session.ttlMs, session.lastSequence);
    } else if (stream.sessionId === sessionId) {
      this.#revokeLostHolds(stream, read.frame);
      if (this.#clock.mayAcknowledge(sessionId)) stream.sendRenewal(read.frame);
    }
  }

  /** Returns false if the rest of the frame must be ignored. */
  #attach(stream: Stream, hello: Hello): boolean {
    const { batcher, outbox, routes } = this.#deps;
    if (stream.sessionId !== 0) {
      outbox.end(stream.id, LockCode.Invalid, 'hello: only the first frame may have one');
      return false;
    }
    const { sessionId } = hello;
    if (sessionId === 0) {
      const request = { ...hello, owner: stream.owner };
      routes.attach(stream, this.open(request, { kind: 'stream', stream: stream.id }));
      return true;
    }
    const previous = routes.attach(stream, sessionId);
    if (previous !== null) {
      outbox.end(previous.id, LockCode.Cancelled, 'the session continues in another stream');
    }
    batcher.current.addRead({ kind: 'resume', stream: stream.id, sessionId });
    return this.#clock.ttlMs(sessionId) !== null;
  }

  #welcome(stream: Stream, sessionId: number, ttlMs: number, lastSequence: number): void {
    const { clusterId, region } = this.#deps.settings;
    stream.sendWelcome({ sessionId, ttlMs, lastSequence, region, clusterId });
  }

  /**
   * Notifies a client of the holds that it lost while it was disconnected. The leadership was
   * confirmed after its query, so all its grants are applied here: a missing hold is lost.
   */
  #revokeLostHolds(stream: Stream, confirmedFrame: number): void {
    const query = stream.holdsQuery;
    if (query === null || query.frame > confirmedFrame) return;
    for (const { key, token } of query.held ?? []) {
      if (this.#deps.machine.isHeld(stream.sessionId, key, token)) continue;
      stream.sendRevocation({ key, token, code: LockCode.ForceReleased });
    }
    stream.holdsQuery = null;
    stream.sendFrame();
  }
}

/** The cost of closing a session: 1, plus its holds and waits. */
export function countCloseUnits(session: SessionView | null): number {
  return session === null ? 1 : 1 + session.holdCount + session.waitCount;
}
