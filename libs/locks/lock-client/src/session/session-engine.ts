/**
 * One session with the lock manager, over any number of streams. Opens it when it is needed, keeps
 * it alive, resumes it on the next leader, and notices when it is lost. There is no I/O and no
 * clock here: the owner (lock-session.ts) passes in the time, frames and ends of streams, and
 * implements the port.
 *
 * Phases: idle → connecting ⇄ open ⇄ pausing → …; any → closed. A session exists from its welcome
 * until it is lost, in any phase.
 *
 * Read next: operation-queue.ts, session-deadline.ts, address-plan.ts.
 */
import { assert } from '@windlass/base';
import {
  type Hold,
  heldPerFrameMax,
  LockCode,
  LockScope,
  type Operation,
  OperationKind,
  type OperationResult,
  type SessionResponseFrame,
  type Welcome,
} from '@windlass/lock-wire';
import { clusterReplacedError, LockError } from '../lock-error.ts';
import type { AddressPlan } from './address-plan.ts';
import { closeDeadlineMs, overloadRetryMs } from './limits.ts';
import { OperationQueue } from './operation-queue.ts';
import { CancelOperation, CloseOperation } from './own-operations.ts';
import {
  getNotifyAtMs,
  getResponseTimeoutMs,
  renewalIntervalMs,
  SessionDeadline,
} from './session-deadline.ts';
import type { SessionOperation } from './session-operation.ts';
import type { SessionPort, SessionSettings } from './session-port.ts';
import {
  classifyStreamEnd,
  type StreamEnd,
  StreamVerdict,
  streamEndToLockError,
} from './stream-end.ts';

/** If a timer is later than this, the process was paused. Read what is in the sockets first. */
const pauseMs = 100;

const Phase = {
  /** No session is needed. */
  Idle: 'idle',
  /** Waits for the next attempt. */
  Pausing: 'pausing',
  /** Hello was sent. */
  Connecting: 'connecting',
  /** Welcome has arrived. */
  Open: 'open',
  Closed: 'closed',
} as const;
type Phase = (typeof Phase)[keyof typeof Phase];

export class SessionEngine {
  readonly #port: SessionPort;
  readonly #settings: SessionSettings;
  readonly #plan: AddressPlan;
  readonly #queue = new OperationQueue();
  readonly #deadline = new SessionDeadline();
  #phase: Phase = Phase.Idle;
  /** ID of the session, or 0 if there is none. */
  #sessionId = 0;
  /** The last session, if the nodes may still keep it. Otherwise 0. */
  #abandonedSessionId = 0;
  #ttlMs = 0;
  /** Cluster of the last node that sent a welcome. 0 if unknown. Kept when the session is lost. */
  #clusterId = 0;
  #frame = 0;
  #helloFrame = 0;
  /** Locks whose revocation the client may have missed. They must be verified with the node. */
  #unverifiedHolds: Hold[] = [];
  /** The last frame that verifies locks, until it is acknowledged. Otherwise 0. */
  #verifyFrame = 0;
  #sentMs = 0;
  #receivedMs = 0;
  /**
   * The response timeout was extended because this process was paused. That is allowed only once,
   * because the process may always be late.
   */
  #wasTimeoutExtended = false;
  /** Consecutive streams that timed out. */
  #timeouts = 0;
  #resumeAtMs = 0;
  #retryAtMs = Number.POSITIVE_INFINITY;
  #closeByMs = Number.POSITIVE_INFINITY;
  #isClosing = false;

  constructor(port: SessionPort, settings: SessionSettings, plan: AddressPlan) {
    this.#port = port;
    this.#settings = settings;
    this.#plan = plan;
  }

  get isClosing(): boolean {
    return this.#isClosing;
  }

  get address(): string {
    return this.#plan.current;
  }

  /** As granted by the node. 0 without a session. */
  get ttlMs(): number {
    return this.#ttlMs;
  }

  /** The held locks are guaranteed until this time. -Infinity without a session. */
  get reliableUntilMs(): number {
    if (this.#sessionId === 0) return Number.NEGATIVE_INFINITY;
    return getNotifyAtMs(this.#deadline.endMs(this.#ttlMs), this.#ttlMs);
  }

  /** Sent with the next flush(). */
  submit(operation: SessionOperation): void {
    assert(this.#phase !== Phase.Closed, 'a closed session takes no operations');
    this.#queue.submit(operation);
  }

  /** The caller no longer waits. If the lock has been granted in the meantime, it is released. */
  abandon(acquire: SessionOperation): void {
    if (acquire.isAbandoned) return;
    // Even if it isn't in the queue: #lose() may be about to move it to the next session.
    acquire.isAbandoned = true;
    if (this.#queue.find(acquire.sequence) !== acquire) return;
    this.#queue.remove(acquire);
    // Its higher sequence also keeps a late copy of the acquire from being applied.
    if (acquire.wasSent) this.#queue.submit(new CancelOperation(acquire.sequence));
  }

  /** Sends the operations that have been collected. */
  flush(nowMs: number): void {
    if (!this.checkDeadline(nowMs)) return;
    if (this.#phase === Phase.Idle && this.#queue.size > 0) this.#connect(nowMs);
    else this.#sendOutgoing(nowMs);
  }

  frame(frame: SessionResponseFrame, nowMs: number): void {
    if (this.#phase !== Phase.Connecting && this.#phase !== Phase.Open) return;
    this.#receivedMs = nowMs;
    this.#wasTimeoutExtended = false;
    if (frame.welcome !== null && !this.#welcome(frame.welcome, nowMs)) return;
    // Before the welcome, the cluster is unknown. Its results are ignored, and requested again.
    const isKnown = this.#phase === Phase.Open;
    if (frame.renewedFrame > 0 && isKnown) {
      this.#deadline.acknowledged(frame.renewedFrame);
      this.#timeouts = 0;
      if (frame.renewedFrame >= this.#verifyFrame) this.#verifyFrame = 0;
    }
    // Check this before using the frame: the process may have been paused since it arrived.
    if (!this.checkDeadline(nowMs)) return;
    for (const result of isKnown ? frame.results : []) {
      if (this.#applyResult(result, nowMs)) continue;
      this.#plan.stay();
      this.#lose(new LockError('SessionExpired', 'the session has expired'), nowMs, 0);
      return;
    }
    // After the results, because a lock can be granted and revoked in the same frame.
    if (frame.revocations.length > 0) this.#port.revoked(frame.revocations);
    if (frame.redirect !== null) {
      this.#pause(this.#plan.redirected(frame.redirect, nowMs), nowMs);
      return;
    }
    this.#sendOutgoing(nowMs);
    this.#verifyHolds(nowMs);
  }

  /** The stream has ended, but not because of disconnect(). */
  ended(end: StreamEnd, nowMs: number): void {
    if (this.#phase !== Phase.Connecting && this.#phase !== Phase.Open) return;
    const verdict = classifyStreamEnd(end);
    switch (verdict) {
      case StreamVerdict.Redirect:
        this.#pause(this.#plan.redirected(end.leaderAddress, nowMs), nowMs);
        return;
      case StreamVerdict.Expired: {
        const wasKnown = this.#sessionId !== 0;
        if (wasKnown) this.#plan.stay();
        const delayMs = wasKnown ? 0 : this.#plan.failed(streamEndToLockError(end), nowMs);
        this.#lose(streamEndToLockError(end), nowMs, delayMs);
        return;
      }
      case StreamVerdict.Rejected:
        this.#giveUp(streamEndToLockError(end));
        return;
      case StreamVerdict.Blocked:
        // The locks are kept until the deadline: a token or certificate may be renewed soon.
        if (this.#plan.blocked() && this.#sessionId === 0) this.#giveUp(streamEndToLockError(end));
        else this.#pause(this.#plan.failed(streamEndToLockError(end), nowMs), nowMs);
        return;
      case StreamVerdict.Broken:
        if (this.#isClosing && end.code === null && end.isRegular) this.#finish();
        else this.#pause(this.#plan.failed(streamEndToLockError(end), nowMs), nowMs);
        return;
      default:
        verdict satisfies never;
    }
  }

  /** Does everything that is due. `dueMs` is when this call was due. */
  tick(nowMs: number, dueMs: number): void {
    if (this.#phase === Phase.Closed) return;
    if (nowMs >= this.#closeByMs) {
      this.#finish();
      return;
    }
    if (!this.checkDeadline(nowMs)) return;
    if (nowMs - dueMs > pauseMs && nowMs >= this.#timeoutAtMs() && !this.#wasTimeoutExtended) {
      this.#receivedMs = nowMs;
      this.#wasTimeoutExtended = true;
    }
    if (nowMs >= this.#retryAtMs) {
      this.#retryAtMs = Number.POSITIVE_INFINITY;
      this.#queue.retryRejected();
      this.#sendOutgoing(nowMs);
    }
    if (this.#phase === Phase.Pausing && nowMs >= this.#resumeAtMs) this.#proceed(nowMs);
    if (nowMs >= this.#timeoutAtMs()) {
      this.#timeouts += 1;
      // On a first timeout, keep the connection: the node may just be busy with many new ones.
      if (this.#timeouts > 1) this.#port.giveUpConnection();
      const error = new LockError('Unavailable', 'timed out');
      this.#pause(this.#plan.failed(error, nowMs, true), nowMs);
    }
    if (nowMs >= this.#renewAtMs()) this.#send([], nowMs);
  }

  /** When to call tick(). Infinity if nothing will be due. */
  dueMs(): number {
    if (this.#phase === Phase.Closed) return Number.POSITIVE_INFINITY;
    return Math.min(
      this.#closeByMs,
      this.#retryAtMs,
      this.#phase === Phase.Pausing ? this.#resumeAtMs : Number.POSITIVE_INFINITY,
      this.#sessionId === 0 ? Number.POSITIVE_INFINITY : this.reliableUntilMs,
      this.#timeoutAtMs(),
      this.#renewAtMs(),
    );
  }

  /** Ends the session. Submitted operations are still sent, then all locks are released. */
  close(nowMs: number): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.#port.lost(new LockError('Closed', 'the client is closed'));
    if (this.#sessionId === 0) {
      this.#finish();
      return;
    }
    this.#closeByMs = nowMs + closeDeadlineMs;
    this.#queue.submit(new CloseOperation());
    this.#sendOutgoing(nowMs);
  }

  #connect(nowMs: number): void {
    this.#phase = Phase.Connecting;
    this.#retryAtMs = Number.POSITIVE_INFINITY;
    this.#receivedMs = nowMs;
    this.#wasTimeoutExtended = false;
    this.#port.connect(this.#plan.take(nowMs));
    this.#queue.restart();
    this.#helloFrame = this.#frame + 1;
    // The hello frame has no operations. So if the welcome is lost, the session holds no locks. And
    // if this is another cluster, it applies nothing for this session.
    this.#send([], nowMs);
  }

  #send(operations: readonly Operation[], nowMs: number, held: readonly Hold[] = []): void {
    this.#frame += 1;
    const frame = this.#frame;
    const { clientName, preferredTtlMs, scope, ttlMs } = this.#settings;
    const isGlobal = scope === LockScope.Global;
    const greeting = {
      sessionId: this.#sessionId,
      ttlMs,
      preferredTtlMs,
      clientName,
      ...(isGlobal ? { scope } : {}),
    };
    const hello = frame === this.#helloFrame ? greeting : null;
    this.#sentMs = nowMs;
    this.#deadline.sent(frame, nowMs);
    const scoped = isGlobal ? operations.map((each) => ({ ...each, scope })) : operations;
    const request = { hello, operations: scoped, frame };
    this.#port.send(held.length === 0 ? request : { ...request, held });
  }

  /** Verifies in batches, so that other clients of the node don't have to wait long. */
  #verifyHolds(nowMs: number): void {
    if (this.#unverifiedHolds.length === 0 || this.#verifyFrame !== 0 || this.#phase !== Phase.Open)
      return;
    this.#verifyFrame = this.#frame + 1;
    this.#send([], nowMs, this.#unverifiedHolds.splice(-heldPerFrameMax));
  }

  #sendOutgoing(nowMs: number): void {
    if (this.#phase !== Phase.Open) return;
    while (this.#queue.hasOutgoing) {
      const operations = this.#queue.takeFrame(nowMs);
      if (operations.length > 0) this.#send(operations, nowMs);
    }
  }

  /** Returns false if the welcome is from another cluster, which doesn't have this session. */
  #welcome({ clusterId, sessionId, ttlMs }: Welcome, nowMs: number): boolean {
    const before = this.#clusterId;
    if (clusterId !== 0) this.#clusterId = clusterId;
    if (this.#sessionId !== 0 && before !== 0 && before !== this.#clusterId) {
      this.#plan.stay();
      this.#lose(clusterReplacedError(before, clusterId), nowMs, 0);
      return false;
    }
    // The session was opened after its hello was sent, and lives for its TTL from then on.
    if (this.#sessionId === 0) this.#deadline.acknowledged(this.#helloFrame);
    // A lock may have been revoked while there was no stream, or by a leader that died before it
    // could report this.
    else this.#unverifiedHolds = [...this.#port.held()];
    this.#sessionId = sessionId;
    this.#ttlMs = ttlMs;
    this.#phase = Phase.Open;
    this.#plan.served();
    if (this.#abandonedSessionId !== 0) this.#port.closeAbandoned(this.#abandonedSessionId);
    this.#abandonedSessionId = 0;
    return true;
  }

  /** Returns false if the session turns out to be lost. */
  #applyResult(result: OperationResult, nowMs: number): boolean {
    const operation = this.#queue.find(result.sequence);
    if (operation === undefined) return true;
    switch (result.code) {
      case LockCode.Queued:
        operation.queued(result.position);
        return true;
      case LockCode.SessionExpired:
        return false;
      case LockCode.Cancelled:
        // The acquire was overtaken, or ended while there was no stream. It needs a new sequence.
        this.#queue.remove(operation);
        this.#queue.submit(operation);
        return true;
      case LockCode.NotLeader:
      case LockCode.Unavailable:
        this.#queue.reject(operation);
        this.#retryAtMs = Math.min(this.#retryAtMs, nowMs + overloadRetryMs);
        return true;
      default:
        this.#queue.remove(operation);
        operation.completed(result);
        if (operation.fields.kind === OperationKind.Close) this.#finish();
        return true;
    }
  }

  /** Gives up the session, and returns false, if its deadline has passed. */
  checkDeadline(nowMs: number): boolean {
    if (this.#sessionId === 0 || nowMs < this.reliableUntilMs) return true;
    // This process was paused. An open stream can also be used for the next session.
    const isUp = this.#phase === Phase.Open;
    if (isUp) this.#plan.stay();
    const error = new LockError('SessionExpired', 'the session was not renewed in time');
    this.#abandonedSessionId = this.#sessionId;
    this.#lose(error, nowMs, isUp ? 0 : this.#plan.failed(error, nowMs));
    return false;
  }

  /** The stream can't be used any more. If there is a session, it continues on the next one. */
  #pause(delayMs: number, nowMs: number): void {
    this.#port.disconnect();
    this.#deadline.streamLost();
    this.#phase = Phase.Pausing;
    this.#resumeAtMs = nowMs + delayMs;
    if (delayMs === 0) this.#proceed(nowMs);
  }

  #proceed(nowMs: number): void {
    if (this.#sessionId !== 0 || this.#queue.size > 0) this.#connect(nowMs);
    else this.#phase = Phase.Idle;
  }

  /** The session is lost, with all its locks. Acquires may continue in the next session. */
  #lose(error: LockError, nowMs: number, delayMs: number): void {
    const operations = this.#forgetSession();
    this.#port.lost(error);
    const shouldRetry = this.#settings.retriesAcquires && !this.#isClosing;
    for (const operation of operations) {
      const { fields, isAbandoned } = operation;
      if (fields.kind !== OperationKind.Acquire || !shouldRetry) operation.failed(error);
      else if (!isAbandoned) this.#queue.submit(operation);
    }
    if (this.#isClosing) this.#finish();
    else this.#pause(delayMs, nowMs);
  }

  /** No node accepts the session, so all waiting operations fail. The next operation reconnects. */
  #giveUp(error: LockError): void {
    const operations = this.#forgetSession();
    this.#port.disconnect();
    this.#phase = Phase.Idle;
    this.#port.lost(error);
    for (const operation of operations) operation.failed(error);
    if (this.#isClosing) this.#finish();
  }

  #forgetSession(): readonly SessionOperation[] {
    this.#sessionId = 0;
    this.#ttlMs = 0;
    this.#unverifiedHolds = [];
    this.#timeouts = 0;
    this.#retryAtMs = Number.POSITIVE_INFINITY;
    this.#deadline.reset();
    return this.#queue.takeAll();
  }

  #finish(): void {
    if (this.#phase === Phase.Closed) return;
    const operations = this.#forgetSession();
    this.#closeByMs = Number.POSITIVE_INFINITY;
    this.#port.disconnect();
    this.#phase = Phase.Closed;
    const error = new LockError('Closed', 'the client is closed');
    for (const operation of operations) operation.failed(error);
    this.#port.closed();
  }

  #renewAtMs(): number {
    if (this.#phase !== Phase.Open) return Number.POSITIVE_INFINITY;
    return this.#sentMs + renewalIntervalMs(this.#ttlMs);
  }

  #timeoutAtMs(): number {
    if (this.#phase !== Phase.Connecting && this.#phase !== Phase.Open) {
      return Number.POSITIVE_INFINITY;
    }
    const sinceMs = Math.max(this.#deadline.waitingSinceMs, this.#receivedMs);
    return sinceMs + getResponseTimeoutMs(this.#timeouts, this.#ttlMs);
  }
}
