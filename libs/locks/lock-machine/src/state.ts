/**
 * The state, and the only code that changes its records. A running snapshot is notified before each
 * change. granting.ts, operations.ts and commands.ts decide what to change.
 */
import { assert } from '@windlass/base';
import {
  type LockLimits,
  type LockMode,
  LockMode as Mode,
  type SessionOwner,
} from '@windlass/lock-wire';
import { countUnits, defaultLimits } from './limits.ts';
import { noMetadata } from './output.ts';
import {
  ensureDetails,
  findFirstWaiter,
  getLastExclusiveToken,
  Hold,
  Lock,
  linkHold,
  linkWaiter,
  type Request,
  Session,
  TenantUsage,
  unlinkHold,
  unlinkWaiter,
  Waiter,
} from './records.ts';
import { hashId, hashText, Table } from './table.ts';
import { countSession, countWaiter } from './tenant-usage.ts';
import { type Features, firstVersion, UnknownVersionError, type VersionTable } from './versions.ts';

/** A running snapshot. It is called with each record before the record's first change. */
export type Capture = {
  readonly session: (session: Session) => void;
  readonly hold: (hold: Hold) => void;
  readonly waiter: (waiter: Waiter) => void;
};

export class State {
  readonly versions: VersionTable;
  readonly sessions = new Table<number, Session>(hashId);
  readonly locks = new Table<string, Lock>(hashText);
  /** The tenants that have sessions. */
  readonly tenants = new Map<string, TenantUsage>();
  limits: LockLimits = defaultLimits;
  appliedIndex = 0;
  /** The newest fencing token. One counter for all keys; a new cluster seeds it from its clock. */
  lastToken = 0;
  /** Numbers the waiters in the order of their arrival. */
  lastTicket = 0;
  holdCount = 0;
  waiterCount = 0;
  /** Units of all holds and waiters; see countUnits(). */
  units = 0;
  version = firstVersion;
  features: Features;
  /** Counts snapshots. A record with a lower epoch isn't in the running snapshot yet. */
  epoch = 0;
  capture: Capture | null = null;

  constructor(versions: VersionTable) {
    this.versions = versions;
    this.features = this.#getFeatures(firstVersion);
  }

  /** True if `locksMax` has room for these units (countUnits). */
  hasRoomFor(units: number): boolean {
    return this.units + units <= this.limits.locksMax;
  }

  setVersion(version: number): void {
    this.features = this.#getFeatures(version);
    this.version = version;
  }

  openSession(id: number, ttlMs: number, clientName: string, owner: SessionOwner | null): void {
    const session = new Session(id, ttlMs, clientName, this.appliedIndex, this.epoch);
    session.owner = owner;
    this.attachSession(session);
  }

  /** Adds a session that is new, or comes from a snapshot. */
  attachSession(session: Session): void {
    this.sessions.add(session.id, session);
    this.#joinTenant(session);
  }

  setOwner(session: Session, owner: SessionOwner | null): void {
    this.#beforeSession(session);
    // Moving reads all its holds, and a new share arrives with each call until it is applied.
    const isMoved = owner?.tenant !== session.owner?.tenant;
    if (isMoved) this.#leaveTenant(session);
    session.owner = owner;
    if (isMoved) this.#joinTenant(session);
  }

  /** Deletes a session from the table. The caller ends its holds and waits. */
  dropSession(session: Session): void {
    this.#beforeSession(session);
    this.#leaveTenant(session);
    this.sessions.delete(session.id);
  }

  /** Records activity: the session is no longer silent, and has reached this sequence. */
  touchSession(session: Session, sequence: number): void {
    this.#beforeSession(session);
    session.lastIndex = this.appliedIndex;
    session.remainingMs = -1;
    if (sequence > session.lastSequence) session.lastSequence = sequence;
  }

  setRemaining(session: Session, remainingMs: number): void {
    this.#beforeSession(session);
    session.remainingMs = remainingMs;
  }

  /** Creates a lock. The caller must then add a hold. */
  createLock(key: string, mode: LockMode): Lock {
    const lock = new Lock(key, mode);
    this.locks.add(key, lock);
    return lock;
  }

  /** Adds a hold with a new token. It must be compatible with the current holders. */
  addHold(lock: Lock, session: Session, request: Request): Hold {
    const before = this.lastToken;
    const { sequence, permits } = request;
    this.lastToken += this.features.tokenStep;
    if (request.mode !== Mode.Exclusive && lock.details === null) {
      // The lock was free, so all its earlier tokens are at most `before`.
      ensureDetails(lock).lastExclusiveToken = before;
    }
    lock.mode = request.mode;
    if (lock.details !== null) {
      lock.details.limit = request.limit;
      if (request.mode === Mode.Exclusive) lock.details.lastExclusiveToken = this.lastToken;
    }
    const metadata = ownBytes(request.metadata);
    const hold = new Hold(lock, session, this.lastToken, sequence, permits, metadata, this.epoch);
    this.attachHold(hold);
    return hold;
  }

  /** Adds a hold that is new, or comes from a snapshot. */
  attachHold(hold: Hold): void {
    linkHold(hold);
    this.holdCount += 1;
    this.#addUnits(hold.session, countUnits(hold.lock.key, hold.metadata));
  }

  setMetadata(hold: Hold, sequence: number, metadata: Uint8Array): void {
    this.#beforeHold(hold);
    const { key } = hold.lock;
    this.#addUnits(hold.session, countUnits(key, metadata) - countUnits(key, hold.metadata));
    hold.metadataSequence = sequence;
    hold.metadata = ownBytes(metadata);
  }

  /** Right after this, the caller must process the lock's queue or delete the lock. */
  removeHold(hold: Hold): void {
    this.#beforeHold(hold);
    unlinkHold(hold);
    this.holdCount -= 1;
    this.#addUnits(hold.session, -countUnits(hold.lock.key, hold.metadata));
  }

  addWaiter(lock: Lock, session: Session, request: Request): Waiter {
    this.lastTicket += 1;
    const metadata = ownBytes(request.metadata);
    const waiter = new Waiter(lock, session, this.lastTicket, { ...request, metadata }, this.epoch);
    this.attachWaiter(waiter);
    return waiter;
  }

  /** Adds a waiter that is new, or comes from a snapshot. */
  attachWaiter(waiter: Waiter): void {
    linkWaiter(waiter);
    this.waiterCount += 1;
    this.#addUnits(waiter.session, countUnits(waiter.lock.key, waiter.metadata));
    countWaiter(waiter.session.usage, waiter.lock, 1);
  }

  removeWaiter(waiter: Waiter): void {
    if (this.capture !== null && waiter.epoch !== this.epoch) this.capture.waiter(waiter);
    unlinkWaiter(waiter);
    this.waiterCount -= 1;
    this.#addUnits(waiter.session, -countUnits(waiter.lock.key, waiter.metadata));
    countWaiter(waiter.session.usage, waiter.lock, -1);
  }

  /** Deletes a lock without holders and waiters. */
  dropLock(lock: Lock): void {
    assert(lock.newestHold === null && findFirstWaiter(lock) === null, 'a lock in use was dropped');
    this.locks.delete(lock.key);
  }

  /** The newest exclusive token of a key; 0 if the lock is free. */
  lastExclusiveToken(key: string): number {
    const lock = this.locks.get(key);
    return lock === undefined ? 0 : getLastExclusiveToken(lock);
  }

  #addUnits({ usage }: Session, units: number): void {
    this.units += units;
    if (usage !== null) usage.units += units;
  }

  #joinTenant(session: Session): void {
    if (session.owner === null) return;
    const { tenant } = session.owner;
    session.usage = this.tenants.get(tenant) ?? new TenantUsage();
    this.tenants.set(tenant, session.usage);
    countSession(session.usage, session, 1);
  }

  #leaveTenant(session: Session): void {
    const { owner, usage } = session;
    if (owner === null || usage === null) return;
    countSession(usage, session, -1);
    if (usage.sessions === 0) this.tenants.delete(owner.tenant);
    session.usage = null;
  }

  #getFeatures(version: number): Features {
    const features = this.versions.get(version);
    // A node that doesn't know the version must stop. Otherwise its state would diverge.
    if (features === undefined) throw new UnknownVersionError(version, this.versions);
    return features;
  }

  #beforeSession(session: Session): void {
    if (this.capture !== null && session.epoch !== this.epoch) this.capture.session(session);
  }

  #beforeHold(hold: Hold): void {
    if (this.capture !== null && hold.epoch !== this.epoch) this.capture.hold(hold);
  }
}

/** Copies the bytes, so that the frame that contained them can be garbage-collected. */
export function ownBytes(bytes: Uint8Array): Uint8Array {
  return bytes.length === 0 ? noMetadata : bytes.slice();
}
