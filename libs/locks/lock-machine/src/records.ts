/**
 * The records of the state: sessions, locks, holds and waiters, and the lists that link them. They
 * are small, because there can be millions of holds. So they use intrusive lists instead of sets.
 * What only shared locks, semaphores and queues need is in a separate record (LockDetails).
 *
 * Only state.ts changes them, except that lists.ts creates the indexes. Invariant: a lock is in the
 * table if and only if it is held, because a free lock is immediately granted to the head of its queue.
 */
import type { LockMode, SessionOwner } from '@windlass/lock-wire';

/** What all sessions of a tenant use together. Snapshots don't have it: it follows from them. */
export class TenantUsage {
  sessions = 0;
  /** Of holds and waits; see countUnits(). */
  units = 0;
  /** Number of its waiters in each queue that has any. */
  readonly waiters = new Map<Lock, number>();
}

export class Session {
  readonly id: number;
  readonly ttlMs: number;
  readonly clientName: string;
  owner: SessionOwner | null = null;
  /** Of the owner's tenant. */
  usage: TenantUsage | null = null;
  /** Remaining TTL according to the log, in milliseconds; -1 if the session isn't silent. */
  remainingMs = -1;
  lastIndex: number;
  /** Highest sequence applied, even if that operation failed. Only higher ones can acquire. */
  lastSequence = 0;
  newestHold: Hold | null = null;
  holdCount = 0;
  /** An index of its holds. Null until lists.ts needs it, and again when no hold is left. */
  holdsBySequence: Map<number, Hold> | null = null;
  /** By sequence. Null until its first wait, to save memory. */
  waiters: Map<number, Waiter> | null = null;
  /** As in Hold. */
  epoch: number;

  constructor(id: number, ttlMs: number, clientName: string, lastIndex: number, epoch: number) {
    this.id = id;
    this.ttlMs = ttlMs;
    this.clientName = clientName;
    this.lastIndex = lastIndex;
    this.epoch = epoch;
  }

  get waitCount(): number {
    return this.waiters?.size ?? 0;
  }
}

/** What a lock needs only if it is shared, a semaphore, or has a queue. */
export class LockDetails {
  /** Total permits of a semaphore; otherwise 0. */
  limit = 0;
  lastExclusiveToken: number;
  holderCount = 0;
  /** An index of the holds, in the order of their tokens. Null until lists.ts needs it. */
  holdsByToken: Map<number, Hold> | null = null;
  permitsHeld = 0;
  head: Waiter | null = null;
  tail: Waiter | null = null;
  waiterCount = 0;

  constructor(lastExclusiveToken: number) {
    this.lastExclusiveToken = lastExclusiveToken;
  }
}

export class Lock {
  readonly key: string;
  mode: LockMode;
  newestHold: Hold | null = null;
  /** Null: at most one holder, which is exclusive, and no queue. */
  details: LockDetails | null = null;

  constructor(key: string, mode: LockMode) {
    this.key = key;
    this.mode = mode;
  }
}

export class Hold {
  readonly lock: Lock;
  readonly session: Session;
  readonly token: number;
  /** Sequence of the acquire that was granted. */
  readonly sequence: number;
  readonly permits: number;
  metadata: Uint8Array;
  /** Sequence of the newest change of the metadata, or 0. */
  metadataSequence = 0;
  olderInLock: Hold | null = null;
  newerInLock: Hold | null = null;
  olderInSession: Hold | null = null;
  newerInSession: Hold | null = null;
  /** The newest snapshot that contains this record, or that started before the record existed. */
  epoch: number;

  constructor(
    lock: Lock,
    session: Session,
    token: number,
    sequence: number,
    permits: number,
    metadata: Uint8Array,
    epoch: number,
  ) {
    this.lock = lock;
    this.session = session;
    this.token = token;
    this.sequence = sequence;
    this.permits = permits;
    this.metadata = metadata;
    this.epoch = epoch;
  }
}

/** The parameters of an acquire. */
export type Request = {
  readonly sequence: number;
  readonly mode: LockMode;
  readonly permits: number;
  readonly limit: number;
  readonly metadata: Uint8Array;
};

export class Waiter {
  readonly lock: Lock;
  readonly session: Session;
  /** Increases with each new waiter of the machine. Defines the order of queues. */
  readonly ticket: number;
  readonly sequence: number;
  readonly mode: LockMode;
  readonly permits: number;
  readonly limit: number;
  readonly metadata: Uint8Array;
  before: Waiter | null = null;
  behind: Waiter | null = null;
  /** As in Hold. */
  epoch: number;

  constructor(lock: Lock, session: Session, ticket: number, request: Request, epoch: number) {
    this.lock = lock;
    this.session = session;
    this.ticket = ticket;
    this.sequence = request.sequence;
    this.mode = request.mode;
    this.permits = request.permits;
    this.limit = request.limit;
    this.metadata = request.metadata;
    this.epoch = epoch;
  }
}

/** Returns the details of a lock, and creates them if there are none. */
export function ensureDetails(lock: Lock): LockDetails {
  if (lock.details !== null) return lock.details;
  const { newestHold } = lock;
  const details = new LockDetails(newestHold === null ? 0 : newestHold.token);
  details.holderCount = newestHold === null ? 0 : 1;
  details.permitsHeld = newestHold === null ? 0 : newestHold.permits;
  lock.details = details;
  return details;
}

/** 0 if there is none. */
export function getLastExclusiveToken(lock: Lock): number {
  if (lock.details !== null) return lock.details.lastExclusiveToken;
  return lock.newestHold === null ? 0 : lock.newestHold.token;
}

export function countHolders(lock: Lock): number {
  if (lock.details !== null) return lock.details.holderCount;
  return lock.newestHold === null ? 0 : 1;
}

export function findFirstWaiter(lock: Lock): Waiter | null {
  return lock.details === null ? null : lock.details.head;
}

/** Adds a hold to its lock and its session, as the newest one. */
export function linkHold(hold: Hold): void {
  const { lock, session } = hold;
  hold.olderInLock = lock.newestHold;
  if (lock.newestHold !== null) lock.newestHold.newerInLock = hold;
  lock.newestHold = hold;
  hold.olderInSession = session.newestHold;
  if (session.newestHold !== null) session.newestHold.newerInSession = hold;
  session.newestHold = hold;
  session.holdCount += 1;
  session.holdsBySequence?.set(hold.sequence, hold);
  if (lock.details === null) return;
  lock.details.holdsByToken?.set(hold.token, hold);
  lock.details.holderCount += 1;
  lock.details.permitsHeld += hold.permits;
}

export function unlinkHold(hold: Hold): void {
  const { lock, session } = hold;
  if (hold.newerInLock === null) lock.newestHold = hold.olderInLock;
  else hold.newerInLock.olderInLock = hold.olderInLock;
  if (hold.olderInLock !== null) hold.olderInLock.newerInLock = hold.newerInLock;
  if (hold.newerInSession === null) session.newestHold = hold.olderInSession;
  else hold.newerInSession.olderInSession = hold.olderInSession;
  if (hold.olderInSession !== null) hold.olderInSession.newerInSession = hold.newerInSession;
  session.holdCount -= 1;
  session.holdsBySequence?.delete(hold.sequence);
  if (session.holdCount === 0) session.holdsBySequence = null;
  if (lock.details === null) return;
  lock.details.holdsByToken?.delete(hold.token);
  lock.details.holderCount -= 1;
  lock.details.permitsHeld -= hold.permits;
}

/** Adds a waiter to the end of its lock's queue, and to its session. */
export function linkWaiter(waiter: Waiter): void {
  const { session } = waiter;
  const details = ensureDetails(waiter.lock);
  waiter.before = details.tail;
  if (details.tail === null) details.head = waiter;
  else details.tail.behind = waiter;
  details.tail = waiter;
  details.waiterCount += 1;
  session.waiters ??= new Map();
  session.waiters.set(waiter.sequence, waiter);
}

export function unlinkWaiter(waiter: Waiter): void {
  const { session } = waiter;
  const details = ensureDetails(waiter.lock);
  if (waiter.before === null) details.head = waiter.behind;
  else waiter.before.behind = waiter.behind;
  if (waiter.behind === null) details.tail = waiter.before;
  else waiter.behind.before = waiter.before;
  details.waiterCount -= 1;
  session.waiters?.delete(waiter.sequence);
}
