/**
 * Serves clients while this node is the leader, once the first entry of its term is applied. Its
 * state is dropped when it steps down: everything that was promised to clients is in the log.
 *
 * Leader only coordinates. Each job has its own class, which owns the state for that job.
 */
import type { ApplyOutput, CommandOutcome } from '@windlass/lock-machine';
import { LockCode, type SessionRequestFrame } from '@windlass/lock-wire';
import type { Configuration } from '@windlass/raft';
import type { Batch, PendingRead } from './batch.ts';
import { Batcher } from './batcher.ts';
import type { LeaderDeps } from './leader-deps.ts';
import { Membership } from './membership.ts';
import { Operations } from './operations.ts';
import { Proposals } from './proposals.ts';
import type { Stream } from './routes.ts';
import { Sessions } from './sessions.ts';
import { foreignSessionMessage, Tenants } from './tenants.ts';
import type { CallId, CallRequest } from './types.ts';
import { Waits } from './waits.ts';

export class Leader {
  readonly #deps: LeaderDeps;
  readonly #proposals: Proposals;
  readonly #tenants: Tenants;
  readonly #sessions: Sessions;
  readonly #waits: Waits;
  readonly #operations: Operations;
  readonly #membership: Membership;

  constructor(replica: Omit<LeaderDeps, 'batcher'>, nowMs: number) {
    const { expiryPace, limits } = replica.settings;
    const deps = { ...replica, batcher: new Batcher(expiryPace) };
    this.#deps = deps;
    this.#proposals = new Proposals(deps);
    this.#tenants = new Tenants(deps);
    this.#sessions = new Sessions(deps, nowMs);
    this.#waits = new Waits(deps, this.#sessions, nowMs);
    this.#operations = new Operations(deps, this.#sessions, this.#waits, this.#tenants);
    this.#membership = new Membership(deps);
    const hasLimits = JSON.stringify(deps.machine.counts().limits) === JSON.stringify(limits);
    if (!hasLimits) deps.batcher.add({ kind: 'set-limits', limits });
  }

  frame(stream: Stream, frame: SessionRequestFrame, nowMs: number): void {
    const sessionId = stream.sessionId || (frame.hello?.sessionId ?? 0);
    if (!this.#tenants.admit(sessionId, stream.owner)) {
      this.#deps.outbox.end(stream.id, LockCode.PermissionDenied, foreignSessionMessage);
    } else if (this.#sessions.frame(stream, frame)) this.#operations.frame(stream, frame, nowMs);
  }

  call(call: CallId, request: CallRequest, nowMs: number): void {
    const { batcher, outbox } = this.#deps;
    if ('sessionId' in request && !this.#tenants.admit(request.sessionId, request.owner)) {
      outbox.reject(call, LockCode.PermissionDenied, foreignSessionMessage);
      return;
    }
    switch (request.kind) {
      case 'open':
        this.#sessions.open(request, { kind: 'call', call });
        return;
      case 'renew': {
        const { sessionId } = request;
        this.#sessions.renew(sessionId);
        batcher.current.addRead({ kind: 'call-renewal', call, sessionId });
        return;
      }
      case 'operation':
        this.#operations.call(call, request, nowMs);
        return;
      case 'get':
      case 'validate':
      case 'barrier':
        batcher.current.addRead({ kind: 'query', call, request });
        return;
      case 'force-release':
        this.#operations.forceRelease(call, request);
        return;
      default:
        this.#membership.call(call, request);
    }
  }

  disconnected(sessionId: number, nowMs: number): void {
    this.#waits.streamClosed(sessionId, nowMs);
  }

  cancelCall(call: CallId, nowMs: number): void {
    this.#operations.cancelCall(call, nowMs);
  }

  checkTimeouts(nowMs: number): void {
    this.#sessions.checkTimeouts(nowMs);
    this.#waits.checkTimeouts(nowMs);
  }

  checkMembers(nowMs: number): void {
    this.#membership.check(nowMs);
  }

  flush(nowMs: number): void {
    this.#proposals.flush(nowMs);
  }

  /** How long until the next flush() is due, in ms. Null: no commands are being delayed. */
  delayMs(nowMs: number): number | null {
    return this.#deps.batcher.delayMs(nowMs);
  }

  /** Returns the batch of a committed entry, or null if this leader didn't build one for it. */
  takeBatch(index: number): Batch | null {
    return this.#proposals.takeBatch(index);
  }

  /** Responds to the clients of an applied entry. */
  applied(batch: Batch | null, output: ApplyOutput, nowMs: number): void {
    if (batch !== null) this.#tenants.applied(batch);
    this.#operations.applied(batch, output, nowMs);
    for (const outcome of output.outcomes) this.#handleOutcome(outcome, batch, nowMs);
    for (const { sessionId, key, token, code } of output.lost) {
      this.#deps.routes.findSessionStream(sessionId)?.sendRevocation({ key, token, code });
    }
    if (batch !== null) for (const read of batch.reads) this.#serveRead(read);
  }

  configurationApplied(index: number, configuration: Configuration): void {
    this.#membership.applied(index, configuration);
  }

  /** A quorum has confirmed the leadership, and the read index is applied. */
  readConfirmed(readId: number): void {
    for (const read of this.#proposals.takeReads(readId)) this.#serveRead(read);
  }

  readLost(readId: number, leaderAddress: string): void {
    for (const read of this.#proposals.takeReads(readId)) {
      if ('call' in read) this.#abandon(read.call, leaderAddress);
    }
  }

  /** Responds to all pending calls. The replica redirects the streams. */
  stepDown(leaderAddress: string): void {
    for (const call of this.#proposals.listCalls()) this.#abandon(call, leaderAddress);
    for (const call of this.#membership.stepDown()) this.#abandon(call, leaderAddress);
    for (const call of this.#operations.takeCalls()) this.#abandon(call, leaderAddress);
  }

  #abandon(call: CallId, leaderAddress: string): void {
    const message = 'the leadership ended before the outcome was known';
    this.#deps.outbox.reject(call, LockCode.Unavailable, message, leaderAddress);
  }

  #handleOutcome(outcome: CommandOutcome, batch: Batch | null, nowMs: number): void {
    switch (outcome.kind) {
      case 'opened':
        if (this.#sessions.opened(outcome, batch, nowMs)) return;
        // No client knows this session, but the operations in its first frame may have taken locks.
        this.#operations.closeSession(outcome.sessionId, nowMs);
        return;
      case 'not-opened':
        this.#sessions.notOpened(outcome, batch);
        return;
      case 'ended':
        this.#sessions.closed(outcome.sessionId, outcome.expired);
        return;
      case 'expiry-stale':
        this.#sessions.expiryIgnored(outcome.sessionId, nowMs);
        return;
      case 'heard':
        this.#sessions.renewalLogged(outcome.sessionId);
        return;
      case 'force-released':
        this.#operations.forceReleased(outcome, batch);
        return;
      case 'share-exceeded':
        this.#tenants.report(outcome.owner, outcome.limit);
        return;
      default:
        outcome.kind satisfies 'silent' | 'done';
    }
  }

  #serveRead(read: PendingRead): void {
    if (read.kind === 'query') this.#operations.query(read.call, read.request);
    else this.#sessions.confirm(read);
  }
}
