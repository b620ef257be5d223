/** Admits the lock operations of clients to the log, and delivers their results. */
import { type ApplyOutput, type CommandOutcome, exhaustedResult } from '@windlass/lock-machine';
import {
  anonymousSequenceMin,
  cancel,
  close,
  LockCode,
  type Operation,
  OperationKind,
  type OperationResult,
  type SessionOwner,
  type SessionRequestFrame,
  waitForever,
} from '@windlass/lock-wire';
import { type Batch, operationLoad } from './batch.ts';
import type { LeaderDeps } from './leader-deps.ts';
import { explainLimit } from './limit-messages.ts';
import { OrphanedGrants } from './orphaned-grants.ts';
import { getAutoAcknowledged, isWorthLogging } from './result-retention.ts';
import type { Stream } from './routes.ts';
import { countCloseUnits, type Sessions } from './sessions.ts';
import type { Tenants } from './tenants.ts';
import type { CallId, Query, RequestOfKind } from './types.ts';
import type { Waits } from './waits.ts';

type ForceReleased = Extract<CommandOutcome, { readonly kind: 'force-released' }>;

const overloadMessage = 'inflightOperationsMax: too many operations are in progress; retry later';

export class Operations {
  readonly #deps: LeaderDeps;
  readonly #sessions: Sessions;
  readonly #waits: Waits;
  readonly #tenants: Tenants;
  readonly #orphans: OrphanedGrants;
  /** Load of the operations that aren't applied yet; see operationLoad(). */
  #inflight = 0;
  #anonymousCount = 0;

  constructor(deps: LeaderDeps, sessions: Sessions, waits: Waits, tenants: Tenants) {
    this.#deps = deps;
    this.#sessions = sessions;
    this.#waits = waits;
    this.#tenants = tenants;
    this.#orphans = new OrphanedGrants(deps.machine);
  }

  frame(stream: Stream, frame: SessionRequestFrame, nowMs: number): void {
    const { acknowledgedSequence, operations } = frame;
    const { owner, sessionId } = stream;
    this.#orphans.forgetSession(sessionId);
    if (operations.length === 0) this.#acknowledge(sessionId, acknowledgedSequence);
    for (const operation of operations) {
      if (this.#isFull(owner)) {
        stream.sendResult(exhaustedResult(operation.sequence, overloadMessage));
        continue;
      }
      this.#add(sessionId, operation, acknowledgedSequence, nowMs);
      this.#tenants.addLoad(owner, operation);
    }
  }

  call(call: CallId, request: RequestOfKind<'operation'>, nowMs: number): void {
    const { machine, outbox, routes } = this.#deps;
    const { operation, owner, sessionId } = request;
    if (this.#isFull(owner)) {
      outbox.reject(call, LockCode.ResourceExhausted, overloadMessage);
      return;
    }
    this.#sessions.renew(sessionId);
    const numbered =
      operation.sequence === 0 ? { ...operation, sequence: this.#nextAnonymous() } : operation;
    const previous = routes.addCall(call, sessionId, numbered.sequence);
    // Either of the two calls may be the one with a live client: a delayed call can arrive last.
    if (previous !== null) {
      const message = 'another call has the same sequence; retry if you still need the result';
      outbox.reject(previous, LockCode.Unavailable, message);
    }
    const { key, kind, sequence } = operation;
    // Without a sequence, there can't be a retry, and a cancelled call leaves the queue immediately.
    if (kind === OperationKind.Acquire && sequence !== 0) {
      this.#orphans.called({ sessionId, sequence, key });
    }
    this.#add(sessionId, numbered, getAutoAcknowledged(machine, sessionId), nowMs);
    this.#tenants.addLoad(owner, operation);
  }

  callCancelled(sessionId: number, sequence: number, nowMs: number): void {
    this.#waits.callCancelled(sessionId, sequence, nowMs);
    this.#orphans.cancelled(sessionId, sequence, nowMs);
  }

  /** A retry that arrives later is behind the release in the log, and gets NOT_HELD. */
  releaseOrphans(nowMs: number): void {
    for (const { sequence: acquireSequence, sessionId } of this.#orphans.takeDue(nowMs)) {
      this.#sessions.renew(sessionId);
      this.#add(sessionId, cancel({ sequence: this.#nextAnonymous(), acquireSequence }), 0, nowMs);
    }
  }

  sessionEnded(sessionId: number): void {
    this.#orphans.forgetSession(sessionId);
  }

  /** Acknowledges old results on behalf of a client that uses unary calls. */
  autoAcknowledge(sessionId: number): void {
    this.#acknowledge(sessionId, getAutoAcknowledged(this.#deps.machine, sessionId));
  }

  closeSession(sessionId: number, nowMs: number): void {
    this.#add(sessionId, close({ sequence: 0 }), 0, nowMs);
  }

  forceRelease(call: CallId, { key, token, actor, reason }: RequestOfKind<'force-release'>): void {
    this.#deps.batcher.add({ kind: 'force-release', key, token, actor, reason });
    this.#deps.batcher.current.addForceRelease(call);
  }

  forceReleased({ actor, key, reason, released }: ForceReleased, batch: Batch | null): void {
    const { outbox } = this.#deps;
    outbox.notice({ kind: 'force-released', key, released, actor, reason });
    const call = batch?.takeForceRelease();
    if (call !== undefined) outbox.respond(call, { kind: 'force-released', released });
  }

  /** Responds from the lock machine, after a quorum has confirmed the leadership. */
  query(call: CallId, request: Query): void {
    const { machine, outbox } = this.#deps;
    const index = machine.appliedIndex;
    if (request.kind === 'barrier') outbox.respond(call, { kind: 'barrier', index });
    else if (request.kind === 'get') {
      outbox.respond(call, { kind: 'lock', lock: machine.get(request.key), index });
    } else {
      const { lastExclusiveToken, valid } = machine.validate(request.key, request.token);
      outbox.respond(call, { kind: 'validity', valid, lastExclusiveToken });
    }
  }

  /** Delivers the results of an applied entry, and starts the timeouts of queued acquires. */
  applied(batch: Batch | null, { results }: ApplyOutput, nowMs: number): void {
    this.#inflight -= batch?.load ?? 0;
    for (const { sessionId, result } of results) {
      const { code, message, sequence } = result;
      const wait = code === LockCode.Queued ? batch?.takeWait(sessionId, sequence) : undefined;
      if (wait !== undefined) this.#waits.queued(wait, nowMs);
      const isLimit = code === LockCode.ResourceExhausted;
      this.#deliver(sessionId, isLimit ? { ...result, message: explainLimit(message) } : result);
    }
  }

  #add(sessionId: number, operation: Operation, acknowledgedSequence: number, nowMs: number): void {
    const { batcher, machine } = this.#deps;
    const { kind, sequence, waitMs } = operation;
    this.#inflight += operationLoad(operation);
    const units = kind === OperationKind.Close ? countCloseUnits(machine.session(sessionId)) : 1;
    batcher.addOperation({ kind: 'operation', sessionId, operation, acknowledgedSequence }, units);
    if (kind !== OperationKind.Acquire || waitMs === 0) return;
    const deadlineMs = waitMs === waitForever ? Number.POSITIVE_INFINITY : nowMs + waitMs;
    batcher.current.addWait({ sessionId, sequence, deadlineMs });
  }

  #deliver(sessionId: number, result: OperationResult): void {
    const { outbox, routes } = this.#deps;
    const { sequence } = result;
    const call = routes.findCall(sessionId, sequence);
    if (call !== null) {
      if (result.code === LockCode.Queued) return;
      routes.removeCall(call);
      this.#orphans.forget(sessionId, sequence);
      outbox.respond(call, { kind: 'result', result });
    } else if (sequence < anonymousSequenceMin) {
      // Anonymous operations never come from a stream.
      const stream = routes.findSessionStream(sessionId);
      if (stream === null) return;
      this.#orphans.forget(sessionId, sequence);
      stream.sendResult(result);
    }
  }

  /** Only operations carry acknowledgements in the log. A session that only renews gets a no-op. */
  #acknowledge(sessionId: number, acknowledgedSequence: number): void {
    if (!isWorthLogging(this.#deps.machine, sessionId, acknowledgedSequence)) return;
    const operation = cancel({ sequence: this.#nextAnonymous(), acquireSequence: 0 });
    this.#deps.batcher.add({ kind: 'operation', sessionId, operation, acknowledgedSequence });
  }

  #isFull(owner: SessionOwner | undefined): boolean {
    const { inflightOperationsMax } = this.#deps.settings;
    return this.#inflight >= inflightOperationsMax || this.#tenants.isOverloaded(owner);
  }

  /** The sequence includes the term, because waits from earlier terms can still be queued. */
  #nextAnonymous(): number {
    this.#anonymousCount = (this.#anonymousCount + 1) % 2 ** 32;
    return anonymousSequenceMin + (this.#deps.term % 2 ** 19) * 2 ** 32 + this.#anonymousCount;
  }
}
