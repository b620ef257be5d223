/**
 * Serves clients while this node is the leader, after the first entry of its own term was applied.
 * All its data may get lost with the leadership: everything promised to clients is in the log.
 *
 * Input: frames and calls of clients, applied entries, confirmed reads, time. Output: commands for
 * the log, and answers in the outbox. leader-results.ts handles applied entries.
 */
import type { LockMachine, SessionView } from '@windlass/lock-machine';
import {
  anonymousSequenceMin,
  type Command,
  cancel,
  close,
  encodeCommands,
  type Hello,
  LockCode,
  type Operation,
  OperationKind,
  type SessionRequestFrame,
  waitForever,
} from '@windlass/lock-wire';
import type { ConfigurationChange, Raft } from '@windlass/raft';
import {
  type Batch,
  type BoundedWait,
  type OpenWaiter,
  operationLoad,
  type ReadWaiter,
} from './batch.ts';
import { Collected } from './collected.ts';
import { Deadlines } from './deadlines.ts';
import { Graces, graceMs } from './graces.ts';
import { getAutoAcknowledged, isWorthLogging } from './kept-answers.ts';
import {
  isNeeded,
  type MemberRequest,
  neededMessage,
  toRejection,
  withReplacedLearners,
} from './membership-plan.ts';
import type { Outbox } from './outbox.ts';
import type { Routes, StreamState } from './routes.ts';
import { Renewal, SessionClock } from './session-clock.ts';
import type { CallId, CallRequest, ReplicaSettings } from './types.ts';

/**
 * Interval for checks of a long wait. It only gets a timer for its end when the end is near. Timers
 * can't be cancelled, so a lock with 1,000 owners per second would leave too many of them.
 */
const waitCheckMs = 30_000;

export type LeaderTimer =
  /** A wait with a time limit is over, or must be checked. */
  | { readonly kind: 'wait'; readonly wait: BoundedWait }
  /** End of the grace period for an acquire whose caller was gone. */
  | {
      readonly kind: 'call-grace';
      readonly sessionId: number;
      readonly sequence: number;
      readonly endsMs: number;
    }
  /** End of the grace period for a session that had lost its stream or its leader. */
  | { readonly kind: 'grace'; readonly sessionId: number; readonly endsMs: number };

export type LeaderDeps = {
  readonly raft: Raft;
  readonly routes: Routes;
  readonly outbox: Outbox;
  readonly settings: ReplicaSettings;
};

export class Leader {
  readonly term: number;
  readonly clock = new SessionClock();
  readonly timers = new Deadlines<LeaderTimer>();
  /** Proposed but not yet applied, by log index. */
  readonly #proposed = new Map<number, Batch>();
  /** Reads in progress that don't belong to a log entry, by read ID. */
  readonly reads = new Map<number, readonly ReadWaiter[]>();
  /** Membership changes in progress. Answered when a configuration at or after `index` is final. */
  readonly membershipCalls: { readonly call: CallId; readonly index: number }[] = [];
  readonly #deps: LeaderDeps;
  readonly #machine: LockMachine;
  readonly #collected: Collected;
  readonly #graces = new Graces();
  /** Load of the operations that aren't applied yet; see operationLoad(). */
  #inflight = 0;
  #anonymous = 0;
  #machineVersion: number;

  constructor(deps: LeaderDeps, machine: LockMachine, term: number, nowMs: number) {
    this.#deps = deps;
    this.#machine = machine;
    this.#collected = new Collected(deps.settings.expiryPace);
    this.term = term;
    this.#machineVersion = machine.counts().version;
    this.clock.begin(machine.sessions(), nowMs);
    for (const session of machine.sessions()) {
      if (session.waitCount > 0) this.startGrace(session.sessionId, session.ttlMs, nowMs);
    }
  }

  /** A frame of a client's stream. */
  frame(stream: StreamState, frame: SessionRequestFrame, nowMs: number): void {
    const { hello } = frame;
    if (hello !== null && !this.#greet(stream, hello)) return;
    const { sessionId } = stream;
    if (sessionId === 0) {
      const message = 'hello: the first frame must have one';
      this.#deps.outbox.end(stream.id, LockCode.Invalid, message);
      return;
    }
    if (hello === null || hello.sessionId !== 0) {
      const renewal = this.clock.renew(sessionId);
      if (renewal === Renewal.Log) this.command({ kind: 'session-heard', sessionId });
    }
    this.#collected.batch.reads.push({
      kind: 'stream-renewal',
      stream: stream.id,
      sessionId,
      frame: frame.frame,
    });
    if (frame.held !== undefined) stream.holdsQuery = frame;
    if (frame.operations.length === 0)
      this.#acknowledgeResults(sessionId, frame.acknowledgedSequence);
    for (const operation of frame.operations) {
      if (this.#isFull()) {
        this.#rejectOperation(stream, operation);
        continue;
      }
      this.#operate(sessionId, operation, frame.acknowledgedSequence, nowMs);
    }
  }

  /** Newest version of the lock machine that is in the log, or is about to be. */
  get machineVersion(): number {
    return this.#machineVersion;
  }

  /** A unary call. */
  call(call: CallId, request: CallRequest, nowMs: number): void {
    switch (request.kind) {
      case 'open': {
        const sessionId = this.#deps.settings.newSessionId();
        const { ttlMs, clientName } = request;
        this.#open(sessionId, ttlMs, clientName, { kind: 'call', call });
        return;
      }
      case 'renew': {
        const { sessionId } = request;
        if (this.clock.renew(sessionId) === Renewal.Log) {
          this.command({ kind: 'session-heard', sessionId });
        }
        this.#acknowledgeResults(sessionId, getAutoAcknowledged(this.#machine, sessionId));
        this.#collected.batch.reads.push({ kind: 'call-renewal', call, sessionId });
        return;
      }
      case 'operation':
        this.#callOperation(call, request.sessionId, request.operation, nowMs);
        return;
      case 'get':
        this.#collected.batch.reads.push({ kind: 'get', call, key: request.key });
        return;
      case 'validate':
        this.#collected.batch.reads.push({
          kind: 'validate',
          call,
          key: request.key,
          token: request.token,
        });
        return;
      case 'barrier':
        this.#collected.batch.reads.push({ kind: 'barrier', call });
        return;
      case 'force-release': {
        const { key, token, actor, reason } = request;
        this.command({ kind: 'force-release', key, token, actor, reason });
        this.#collected.batch.forceReleases.push(call);
        return;
      }
      case 'add-member':
        this.#addMember(call, request);
        return;
      case 'remove-member':
        if (isNeeded(request.id, this.#deps.raft.status())) {
          this.#deps.outbox.answer(call, { kind: 'not-now', message: neededMessage });
        } else this.#changeMembers(call, request, [{ kind: 'remove', id: request.id }]);
        return;
      case 'transfer': {
        const target = this.#deps.raft.transferLeadership(request.to);
        if (target.ok) {
          this.#deps.outbox.answer(call, { kind: 'transferring', to: target.value });
        } else this.#deps.outbox.answer(call, toRejection(request, target.error));
        return;
      }
      default:
        request satisfies never;
    }
  }

  /** The caller is gone. Its wait ends, after the grace period if the request can be retried. */
  cancelled(sessionId: number, sequence: number, nowMs: number): void {
    if (sequence >= anonymousSequenceMin) {
      this.command({ kind: 'end-wait', sessionId, sequence, code: LockCode.Cancelled });
      return;
    }
    const endsMs = nowMs + graceMs(this.clock.ttlMs(sessionId) ?? 0);
    this.#graces.begin(toWaitKey(sessionId, sequence), endsMs);
    this.timers.add(endsMs, { kind: 'call-grace', sessionId, sequence, endsMs });
  }

  /** Ends a session that no client knows. */
  close(sessionId: number, nowMs: number): void {
    this.#operate(sessionId, close({ sequence: 0 }), 0, nowMs);
  }

  startGrace(sessionId: number, ttlMs: number, nowMs: number): void {
    const endsMs = nowMs + graceMs(ttlMs);
    this.#graces.begin(sessionId, endsMs);
    this.timers.add(endsMs, { kind: 'grace', sessionId, endsMs });
  }

  /** Makes sure that the wait ends at its deadline. */
  boundWait(wait: BoundedWait, nowMs: number): void {
    if (wait.deadlineMs === Number.POSITIVE_INFINITY) return;
    const checkAtMs = Math.min(wait.deadlineMs, nowMs + waitCheckMs);
    this.timers.add(Math.max(checkAtMs, nowMs), { kind: 'wait', wait });
  }

  /** Handles what is due: silent sessions, expiries, and waits that are over. */
  due(nowMs: number): void {
    for (const finding of this.clock.due(nowMs)) {
      const { sessionId } = finding;
      const session = this.#machine.session(sessionId);
      if (session === null) {
        this.clock.closed(sessionId);
        continue;
      }
      const { term } = this;
      const { lastIndex } = session;
      if (finding.kind === 'expire') {
        const expiry = { kind: 'expire-session', sessionId, lastIndex, term } as const;
        this.#collected.addExpiry(expiry, endUnits(session));
      } else {
        const { remainingMs } = finding;
        this.command({ kind: 'session-silent', sessionId, remainingMs, lastIndex, term });
      }
    }
    for (const timer of this.timers.due(nowMs)) this.#fire(timer, nowMs);
  }

  /** Switches to a version that all members support. */
  switchTo(version: number): void {
    this.#machineVersion = version;
    this.command({ kind: 'set-version', version });
  }

  /** Adds a command to the next log entry. */
  command(command: Command): void {
    this.#collected.add(command);
  }

  /**
   * Proposes the collected commands. If there are only reads, asks for a confirmation of the
   * leadership. Commands stay collected if more are expected soon, or if Raft accepts none: too
   * much is uncommitted, or the leadership is being transferred.
   */
  flush(nowMs: number): void {
    if (this.waitMs(nowMs) === null) this.#propose(nowMs);
    const reads = this.#collected.readsWithoutCommands;
    if (reads.length === 0) return;
    const readId = this.#deps.raft.readIndex();
    if (!readId.ok) return;
    this.reads.set(readId.value, reads);
    this.#collected.readsTaken();
  }

  /** How long the collected commands wait for others, in ms. Null: they don't. */
  waitMs(nowMs: number): number | null {
    return this.#collected.waitMs(nowMs);
  }

  /** The batch of an applied entry, or null if it is from another leadership. */
  takeProposed(index: number): Batch | null {
    const batch = this.#proposed.get(index);
    if (batch === undefined) return null;
    this.#proposed.delete(index);
    this.#inflight -= batch.operationLoad;
    this.#collected.applied(batch);
    return batch;
  }

  /** All batches that can't be answered, because the leadership is over. */
  abandoned(): readonly Batch[] {
    return [...this.#proposed.values(), ...this.#collected.batches()];
  }

  #propose(nowMs: number): void {
    const batches = this.#collected.toPropose(nowMs);
    if (batches.length === 0) return;
    const entries = batches.map(({ commands }) => encodeCommands(commands));
    const proposed = this.#deps.raft.propose(entries);
    if (!proposed.ok) return;
    batches.forEach((each, at) => {
      this.#proposed.set(proposed.value.firstIndex + at, each);
    });
    this.#collected.proposed();
  }

  /** Returns false if the rest of the frame must be ignored. */
  #greet(stream: StreamState, hello: Hello): boolean {
    const { outbox, routes, settings } = this.#deps;
    if (stream.sessionId !== 0) {
      outbox.end(stream.id, LockCode.Invalid, 'hello: only the first frame may have one');
      return false;
    }
    if (hello.sessionId === 0) {
      const sessionId = settings.newSessionId();
      const { clientName, ttlMs } = hello;
      this.#open(sessionId, ttlMs, clientName, { kind: 'stream', stream: stream.id });
      routes.attach(stream, sessionId);
      return true;
    }
    const previous = routes.attach(stream, hello.sessionId);
    if (previous !== null) {
      outbox.end(previous.id, LockCode.Cancelled, 'the session continues in another stream');
    }
    const { sessionId } = hello;
    this.#collected.batch.reads.push({ kind: 'resume', stream: stream.id, sessionId });
    return this.clock.ttlMs(sessionId) !== null;
  }

  /** Rejects a member that doesn't know the current version, because its process would exit. */
  #addMember(call: CallId, request: MemberRequest<'add-member'>): void {
    const { machineVersionMax, member } = request;
    const { outbox, raft } = this.#deps;
    const machineVersion = this.machineVersion;
    if (machineVersionMax < machineVersion) {
      outbox.answer(call, { kind: 'program-too-old', machineVersion });
      return;
    }
    const { configuration } = raft.status();
    const changes = withReplacedLearners([{ kind: 'add-learner', member }], configuration);
    this.#changeMembers(call, request, changes);
  }

  #changeMembers(
    call: CallId,
    request: MemberRequest,
    changes: readonly ConfigurationChange[],
  ): void {
    const proposed = this.#deps.raft.proposeConfiguration(changes);
    if (proposed.ok) this.membershipCalls.push({ call, index: proposed.value.index });
    else this.#deps.outbox.answer(call, toRejection(request, proposed.error));
  }

  #open(sessionId: number, ttlMs: number, clientName: string, waiter: OpenWaiter): void {
    this.command({ kind: 'open-session', sessionId, ttlMs: this.#ttl(ttlMs), clientName });
    this.#collected.batch.openWaiters.set(sessionId, waiter);
  }

  #operate(
    sessionId: number,
    operation: Operation,
    acknowledgedSequence: number,
    nowMs: number,
  ): void {
    this.#inflight += operationLoad(operation);
    const command = { kind: 'operation', sessionId, operation, acknowledgedSequence } as const;
    const isEnd = operation.kind === OperationKind.Close;
    const units = isEnd ? endUnits(this.#machine.session(sessionId)) : 1;
    this.#collected.addOperation(command, units);
    if (operation.kind !== OperationKind.Acquire || operation.waitMs === 0) return;
    const deadlineMs =
      operation.waitMs === waitForever ? Number.POSITIVE_INFINITY : nowMs + operation.waitMs;
    this.#collected.batch.waits.push({ sessionId, sequence: operation.sequence, deadlineMs });
  }

  #callOperation(call: CallId, sessionId: number, operation: Operation, nowMs: number): void {
    const { outbox, routes } = this.#deps;
    if (this.#isFull()) {
      outbox.reject(call, LockCode.ResourceExhausted, inflightMessage);
      return;
    }
    if (this.clock.renew(sessionId) === Renewal.Log) {
      this.command({ kind: 'session-heard', sessionId });
    }
    const numbered =
      operation.sequence === 0 ? { ...operation, sequence: this.#anonymousSequence() } : operation;
    const previous = routes.addCall(call, sessionId, numbered.sequence);
    // It's unknown which of the two calls still has a client: a delayed one can arrive last.
    if (previous !== null) {
      const message = 'another call has the same sequence; retry if you still need the result';
      outbox.reject(previous, LockCode.Unavailable, message);
    }
    this.#operate(sessionId, numbered, getAutoAcknowledged(this.#machine, sessionId), nowMs);
  }

  #fire(timer: LeaderTimer, nowMs: number): void {
    const machine = this.#machine;
    const { routes } = this.#deps;
    switch (timer.kind) {
      case 'wait': {
        const { deadlineMs, sequence, sessionId } = timer.wait;
        if (!machine.isWaiting(sessionId, sequence)) return;
        if (nowMs < deadlineMs) this.boundWait(timer.wait, nowMs);
        else this.command({ kind: 'end-wait', sessionId, sequence, code: LockCode.WaitTimeout });
        return;
      }
      case 'call-grace': {
        const { endsMs, sequence, sessionId } = timer;
        if (!this.#graces.end(toWaitKey(sessionId, sequence), endsMs)) return;
        if (!machine.isWaiting(sessionId, sequence) || this.#isAttended(sessionId, sequence))
          return;
        this.command({ kind: 'end-wait', sessionId, sequence, code: LockCode.Cancelled });
        return;
      }
      case 'grace': {
        const { endsMs, sessionId } = timer;
        if (!this.#graces.end(sessionId, endsMs)) return;
        if (routes.findSessionStream(sessionId) !== null) return;
        // A waiting call gets its own grace period when its caller is gone.
        const waits = machine.listWaits(sessionId);
        const left = waits.filter((sequence) => !this.#isWaitOfCall(sessionId, sequence));
        // 0 ends all waits with one command, but only if no other one is on its way into the log.
        const isAll = left.length === waits.length && !routes.hasCalls(sessionId);
        const ended = isAll && left.length > 1 ? [0] : left;
        for (const sequence of ended) {
          this.command({ kind: 'end-wait', sessionId, sequence, code: LockCode.Cancelled });
        }
        return;
      }
      default:
        timer satisfies never;
    }
  }

  #isAttended(sessionId: number, sequence: number): boolean {
    const { routes } = this.#deps;
    return (
      routes.findCall(sessionId, sequence) !== null || routes.findSessionStream(sessionId) !== null
    );
  }

  /** True if a unary call waits there, or did a moment ago. */
  #isWaitOfCall(sessionId: number, sequence: number): boolean {
    const isCalled = this.#deps.routes.findCall(sessionId, sequence) !== null;
    return isCalled || this.#graces.has(toWaitKey(sessionId, sequence));
  }

  /**
   * In the log, only operations can acknowledge. So a session that only renews needs an empty one.
   */
  #acknowledgeResults(sessionId: number, acknowledgedSequence: number): void {
    if (!isWorthLogging(this.#machine, sessionId, acknowledgedSequence)) return;
    const operation = cancel({ sequence: this.#anonymousSequence(), acquireSequence: 0 });
    this.command({ kind: 'operation', sessionId, operation, acknowledgedSequence });
  }

  #isFull(): boolean {
    return this.#inflight >= this.#deps.settings.inflightOperationsMax;
  }

  #rejectOperation(stream: StreamState, operation: Operation): void {
    stream.results.push({
      sequence: operation.sequence,
      code: LockCode.ResourceExhausted,
      token: 0,
      lastExclusiveToken: 0,
      holdCount: 0,
      position: 0,
      message: inflightMessage,
    });
    this.#deps.routes.touch(stream);
  }

  #ttl(ttlMs: number): number {
    return ttlMs === 0 ? this.#deps.settings.ttlDefaultMs : ttlMs;
  }

  /** Differs from the sequences of earlier leaders, whose waits can still be in a queue. */
  #anonymousSequence(): number {
    this.#anonymous = (this.#anonymous + 1) % 2 ** 32;
    return anonymousSequenceMin + (this.term % 2 ** 19) * 2 ** 32 + this.#anonymous;
  }
}

const inflightMessage = 'inflightOperationsMax: too many operations are in progress; retry later';

/** 1, plus the holds and waits of the session. */
function endUnits(session: SessionView | null): number {
  return session === null ? 1 : 1 + session.holdCount + session.waitCount;
}

function toWaitKey(sessionId: number, sequence: number): string {
  return `${sessionId}/${sequence}`;
}
