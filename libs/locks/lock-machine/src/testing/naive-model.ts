/**
 * A second lock machine, simple enough to verify by reading: it filters arrays, and has no links
 * and no counters. model.test.ts compares it with the real machine.
 */
import {
  type Command,
  LockCode,
  type LockLimits,
  LockMode,
  type Operation,
  OperationKind,
  type OperationResult,
} from '@windlass/lock-wire';
import { defaultLimits } from '../limits.ts';
import {
  type ApplyOutput,
  type CommandOutcome,
  type EntryPosition,
  type LockEvent,
  LockEventKind,
  type LostHold,
  type SessionResult,
} from '../types.ts';
import {
  exhaustedResult,
  granted,
  type ModelHold,
  type ModelSession,
  type ModelWaiter,
  plainResult,
} from './naive-records.ts';

const none = new Uint8Array(0);

export class NaiveModel {
  sessions: ModelSession[] = [];
  /** In the order of their grants. */
  holds: ModelHold[] = [];
  /** In the order of their arrival. */
  waiters: ModelWaiter[] = [];
  limits: LockLimits = defaultLimits;
  lastToken = 0;
  #index = 0;
  #term = 0;
  #results: SessionResult[] = [];
  #lost: LostHold[] = [];
  #events: LockEvent[] = [];
  #outcomes: CommandOutcome[] = [];

  apply({ index, term }: EntryPosition, commands: readonly Command[]): ApplyOutput {
    this.#index = index;
    this.#term = term;
    this.#results = [];
    this.#lost = [];
    this.#events = [];
    this.#outcomes = [];
    for (const command of commands) this.#apply(command);
    return {
      results: this.#results,
      lost: this.#lost,
      events: this.#events,
      outcomes: this.#outcomes,
    };
  }

  #apply(command: Command): void {
    const outcomes = this.#outcomes;
    if (command.kind === 'operation') this.#operation(command);
    else if (command.kind === 'open-session') outcomes.push(this.#open(command));
    else if (command.kind === 'expire-session' || command.kind === 'session-silent') {
      this.#judge(command);
    } else if (command.kind === 'session-heard') {
      const { sessionId } = command;
      const session = this.sessions.find((each) => each.id === sessionId);
      if (session !== undefined) this.#touch(session);
      outcomes.push(session === undefined ? { kind: 'done' } : { kind: 'heard', sessionId });
    } else if (command.kind === 'end-wait') this.#endWait(command);
    else if (command.kind === 'force-release') this.#forceRelease(command);
    else {
      outcomes.push({ kind: 'done' });
      if (command.kind === 'raise-tokens') {
        this.lastToken = Math.max(this.lastToken, command.floor);
      } else if (command.kind === 'set-limits') this.limits = command.limits;
    }
  }

  #open(command: Extract<Command, { kind: 'open-session' }>): CommandOutcome {
    const { sessionId, ttlMs, clientName } = command;
    if (this.sessions.some(({ id }) => id === sessionId)) {
      const message = 'the session ID is already in use; retry';
      return { kind: 'not-opened', sessionId, code: LockCode.Unavailable, message };
    }
    if (this.sessions.length >= this.limits.sessionsMax) {
      const code = LockCode.ResourceExhausted;
      return { kind: 'not-opened', sessionId, code, message: 'sessionsMax' };
    }
    this.sessions.push({
      id: sessionId,
      ttlMs,
      clientName,
      lastIndex: this.#index,
      remainingMs: null,
      lastSequence: 0,
    });
    return { kind: 'opened', sessionId, ttlMs };
  }

  #judge(command: Extract<Command, { kind: 'expire-session' | 'session-silent' }>): void {
    const { sessionId, lastIndex, term } = command;
    const session = this.sessions.find(({ id }) => id === sessionId);
    if (session === undefined || term !== this.#term || session.lastIndex > lastIndex) {
      const isExpiry = command.kind === 'expire-session';
      this.#outcomes.push(isExpiry ? { kind: 'expiry-stale', sessionId } : { kind: 'done' });
    } else if (command.kind === 'expire-session') this.#endSession(session, true);
    else {
      session.remainingMs = command.remainingMs;
      const { remainingMs } = command;
      this.#outcomes.push({ kind: 'silent', sessionId, remainingMs });
    }
  }

  #touch(session: ModelSession): void {
    session.lastIndex = this.#index;
    session.remainingMs = null;
  }

  #operation(command: Extract<Command, { kind: 'operation' }>): void {
    const { sessionId, operation } = command;
    const session = this.sessions.find(({ id }) => id === sessionId);
    let result = plainResult(operation.sequence, LockCode.SessionExpired);
    if (session !== undefined) {
      this.#touch(session);
      result = this.#perform(session, operation);
      const named = operation.kind === OperationKind.Cancel ? [operation.token] : [];
      session.lastSequence = Math.max(session.lastSequence, operation.sequence, ...named);
    }
    this.#results.push({ sessionId, result, endsWait: false });
  }

  #findAcquire(session: ModelSession, sequence: number) {
    return {
      hold: this.holds.find((each) => each.session === session && each.sequence === sequence),
      wait: this.waiters.find(
        (each) => each.session === session && each.operation.sequence === sequence,
      ),
    };
  }

  #repeated(session: ModelSession, operation: Operation): OperationResult {
    const { key, sequence } = operation;
    const { hold, wait } = this.#findAcquire(session, sequence);
    const first = hold ?? wait?.operation;
    if (first === undefined) return plainResult(sequence, LockCode.Cancelled);
    const fields = ['key', 'mode', 'permits', 'limit'] as const;
    if (fields.some((field) => first[field] !== operation[field])) {
      return plainResult(sequence, LockCode.Invalid, 'sequence: was used for another acquire');
    }
    if (hold !== undefined) return granted(hold, sequence);
    const position = this.#queue(key).findIndex((each) => each === wait) + 1;
    return { ...plainResult(sequence, LockCode.Queued), position };
  }

  #queue(key: string): readonly ModelWaiter[] {
    return this.waiters.filter((each) => each.operation.key === key);
  }

  #holders(key: string): readonly ModelHold[] {
    return this.holds.filter((each) => each.key === key);
  }

  #perform(session: ModelSession, operation: Operation): OperationResult {
    const { kind, sequence, key, token } = operation;
    const sessionHolds = this.holds.filter((each) => each.session === session);
    const hold = sessionHolds.find((each) => each.key === key && each.token === token);
    if (sequence === 0 && (kind === OperationKind.Acquire || kind === OperationKind.SetMetadata)) {
      return plainResult(sequence, LockCode.Invalid, 'sequence: must be at least 1');
    }
    if (kind === OperationKind.Acquire) {
      const isNew = sequence > session.lastSequence;
      return isNew ? this.#acquire(session, operation) : this.#repeated(session, operation);
    }
    if (kind === OperationKind.Cancel) return plainResult(sequence, this.#cancel(session, token));
    if (kind === OperationKind.Close) this.#endSession(session, false);
    else if (hold === undefined) return plainResult(sequence, LockCode.NotHeld);
    else if (kind === OperationKind.Release) this.#release(hold);
    else if (sequence > hold.metadataSequence) {
      if (!this.#hasRoomForMetadata(hold, operation.metadata)) {
        return exhaustedResult(sequence, 'locksMax');
      }
      hold.metadata = operation.metadata;
      hold.metadataSequence = sequence;
      this.#event(LockEventKind.Metadata, hold, hold.metadata);
    }
    return plainResult(sequence, LockCode.Ok);
  }

  #acquire(session: ModelSession, operation: Operation): OperationResult {
    const { key, mode, permits, limit, sequence } = operation;
    if (mode === LockMode.Semaphore && (permits < 1 || permits > limit)) {
      return plainResult(sequence, LockCode.Invalid, 'permits');
    }
    const isNew = this.#holders(key).length === 0;
    const lacksRoom = !this.#hasRoom(operation);
    if (isNew && lacksRoom) return exhaustedResult(sequence, 'locksMax');
    const count =
      this.holds.filter((each) => each.session === session).length +
      this.waiters.filter((each) => each.session === session).length;
    const full = count >= this.limits.holdsPerSessionMax;
    const verdict = this.#verdict(operation);
    if (verdict === 'mismatch' && operation.waitMs === 0) {
      return plainResult(sequence, LockCode.LimitMismatch);
    }
    const queue = this.#queue(key);
    const next = verdict === 'free' && queue.length === 0;
    if (!next && operation.waitMs === 0) return plainResult(sequence, LockCode.Held);
    if (full) return exhaustedResult(sequence, 'holdsPerSessionMax');
    if (lacksRoom) return exhaustedResult(sequence, 'locksMax');
    if (next) return this.#grant(session, operation);
    if (queue.length >= this.limits.waitersPerLockMax) {
      return exhaustedResult(sequence, 'waitersPerLockMax');
    }
    this.waiters.push({ session, operation });
    return { ...plainResult(sequence, LockCode.Queued), position: queue.length + 1 };
  }

  #hasRoom({ key, metadata }: Pick<Operation, 'key' | 'metadata'>): boolean {
    const all = [...this.holds, ...this.waiters.map(({ operation }) => operation)];
    const units = [...all, { key, metadata }].map(
      (each) => 1 + Math.floor(each.key.length / 256) + Math.ceil(each.metadata.length / 256),
    );
    return units.reduce((sum, each) => sum + each, 0) <= this.limits.locksMax;
  }

  /** Like a new hold, more metadata needs room. The old metadata no longer counts. */
  #hasRoomForMetadata(hold: ModelHold, metadata: Uint8Array): boolean {
    if (Math.ceil(metadata.length / 256) <= Math.ceil(hold.metadata.length / 256)) return true;
    const { holds } = this;
    this.holds = holds.filter((each) => each !== hold);
    const hasRoom = this.#hasRoom({ ...hold, metadata });
    this.holds = holds;
    return hasRoom;
  }

  /** What happens to the request. The queue is not considered. */
  #verdict({ key, mode, limit, permits }: Operation): 'free' | 'busy' | 'mismatch' {
    const holders = this.#holders(key);
    const [first] = holders;
    if (first === undefined) return 'free';
    if (mode !== first.mode || mode === LockMode.Exclusive) return 'busy';
    if (mode === LockMode.Shared) return 'free';
    if (limit !== first.limit) return 'mismatch';
    const used = holders.reduce((sum, each) => sum + each.permits, 0);
    return used + permits <= limit ? 'free' : 'busy';
  }

  #grant(session: ModelSession, operation: Operation): OperationResult {
    const { key, sequence, mode, metadata } = operation;
    const before = this.#lastExclusive.get(key) ?? this.lastToken;
    this.lastToken += 1;
    const token = this.lastToken;
    const lastExclusiveToken = mode === LockMode.Exclusive ? token : before;
    this.#lastExclusive.set(key, lastExclusiveToken);
    const permits = mode === LockMode.Semaphore ? operation.permits : 0;
    const limit = mode === LockMode.Semaphore ? operation.limit : 0;
    const kind = { mode, permits, limit, lastExclusiveToken, metadata };
    const hold: ModelHold = { key, session, token, sequence, metadataSequence: 0, ...kind };
    this.holds.push(hold);
    this.#event(LockEventKind.Granted, hold, metadata);
    return granted(hold, sequence);
  }

  /** The last exclusive token of each lock in use. */
  readonly #lastExclusive = new Map<string, number>();

  #advance(key: string): void {
    for (;;) {
      const head = this.#queue(key)[0];
      if (head === undefined) break;
      const { session, operation } = head;
      const verdict = this.#verdict(operation);
      if (verdict === 'busy' || verdict === 'mismatch') break;
      this.waiters = this.waiters.filter((each) => each !== head);
      const result = this.#grant(session, operation);
      this.#notify(session, result);
    }
    if (this.#holders(key).length === 0) this.#lastExclusive.delete(key);
  }

  #release(hold: ModelHold): void {
    this.holds = this.holds.filter((each) => each !== hold);
    this.#event(LockEventKind.Released, hold, none);
    this.#advance(hold.key);
  }

  #cancel(session: ModelSession, sequence: number): LockCode {
    const { hold, wait } = this.#findAcquire(session, sequence);
    if (wait !== undefined) this.#removeWait(wait, LockCode.Cancelled);
    else if (hold !== undefined) this.#release(hold);
    else return LockCode.NotFound;
    return LockCode.Ok;
  }

  #endSession(session: ModelSession, expired: boolean): void {
    const holds = this.holds.filter((each) => each.session === session);
    const waiters = this.waiters.filter((each) => each.session === session);
    this.holds = this.holds.filter((each) => each.session !== session);
    this.waiters = this.waiters.filter((each) => each.session !== session);
    this.sessions = this.sessions.filter((each) => each !== session);
    for (const hold of holds) this.#event(LockEventKind.Expired, hold, none);
    this.#outcomes.push({ kind: 'ended', sessionId: session.id, expired });
    const keys = [...holds.map(({ key }) => key), ...waiters.map((each) => each.operation.key)];
    for (const key of new Set(keys)) this.#advance(key);
  }

  #endWait(command: Extract<Command, { kind: 'end-wait' }>): void {
    const { sessionId, sequence, code } = command;
    const wait = this.waiters.find(
      ({ session, operation }) => session.id === sessionId && operation.sequence === sequence,
    );
    if (wait !== undefined) this.#removeWait(wait, code);
    this.#outcomes.push({ kind: 'done' });
  }

  #removeWait(wait: ModelWaiter, code: LockCode): void {
    const { session, operation } = wait;
    const message = code === LockCode.WaitTimeout ? this.#timeoutText(operation) : '';
    this.waiters = this.waiters.filter((each) => each !== wait);
    this.#notify(session, plainResult(operation.sequence, code, message));
    this.#advance(operation.key);
  }

  #timeoutText({ key, limit, mode }: Operation): string {
    if (mode !== LockMode.Semaphore) return '';
    const blockers = [this.#holders(key)[0], this.#queue(key)[0]?.operation];
    const other = blockers.find((each) => each?.limit !== limit);
    if (other?.mode !== LockMode.Semaphore) return '';
    return `not granted in time: others use the semaphore with limit ${other.limit}, not ${limit}`;
  }

  #forceRelease(command: Extract<Command, { kind: 'force-release' }>): void {
    const { key, token, actor, reason } = command;
    const taken = this.#holders(key).filter((each) => token === 0 || each.token === token);
    this.holds = this.holds.filter((each) => !taken.includes(each));
    for (const hold of taken) {
      const code = LockCode.ForceReleased;
      this.#lost.push({ sessionId: hold.session.id, key, token: hold.token, code });
      this.#event(LockEventKind.ForceReleased, hold, none);
    }
    this.#advance(key);
    this.#outcomes.push({ kind: 'force-released', key, released: taken.length, actor, reason });
  }

  #event(kind: LockEventKind, hold: ModelHold, metadata: Uint8Array): void {
    const { key, session, token } = hold;
    this.#events.push({ kind, key, sessionId: session.id, token, metadata });
  }

  #notify(session: ModelSession, result: OperationResult): void {
    this.#results.push({ sessionId: session.id, result, endsWait: true });
  }
}
