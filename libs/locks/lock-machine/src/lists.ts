/**
 * Returns the lists of a lock or session as sorted arrays: holds by token, waiters by ticket.
 * Behaviour may depend on this order. Lists that were restored from a snapshot are unsorted, all
 * others are already sorted.
 *
 * Also finds holds. A long list gets an index when a search first needs one, because most lists are
 * never searched, and an index for all of them would cost memory. No result may depend on whether
 * there is an index.
 */
import { findFirstWaiter, type Hold, type Lock, type Session, type Waiter } from './records.ts';

/** A search reads at most this many holds. Beyond that, it uses an index. */
const searchedMax = 64;

export function listLockHolds(lock: Lock): Hold[] {
  const holds: Hold[] = [];
  for (let hold = lock.newestHold; hold !== null; hold = hold.olderInLock) holds.push(hold);
  return byToken(holds.reverse());
}

export function listSessionHolds(session: Session): Hold[] {
  const holds: Hold[] = [];
  for (let hold = session.newestHold; hold !== null; hold = hold.olderInSession) holds.push(hold);
  return byToken(holds.reverse());
}

export function listSessionWaiters(session: Session): Waiter[] {
  return byTicket([...(session.waiters?.values() ?? [])]);
}

export function byTicket(waiters: Waiter[]): Waiter[] {
  return waiters.sort((left, right) => left.ticket - right.ticket);
}

/** Any of the session's holds on this lock. */
export function findHold(lock: Lock, session: Session): Hold | null {
  if (lock.details !== null && lock.details.holderCount > session.holdCount) {
    let hold = session.newestHold;
    while (hold !== null && hold.lock !== lock) hold = hold.olderInSession;
    return hold;
  }
  let hold = lock.newestHold;
  while (hold !== null && hold.session !== session) hold = hold.olderInLock;
  return hold;
}

/** True if the session is in the queue of this lock. Reads the shorter of the two lists. */
export function isQueued(lock: Lock, session: Session): boolean {
  if ((lock.details?.waiterCount ?? 0) > session.waitCount) {
    for (const waiter of session.waiters?.values() ?? []) if (waiter.lock === lock) return true;
    return false;
  }
  let waiter = findFirstWaiter(lock);
  while (waiter !== null && waiter.session !== session) waiter = waiter.behind;
  return waiter !== null;
}

/** Like listLockHolds(), for callers that stop early. Don't change the lock while you read. */
export function readLockHolds(lock: Lock): Iterable<Hold> {
  return indexLockHolds(lock)?.values() ?? listLockHolds(lock);
}

/** The hold on this lock with this token, of any session. */
export function findHoldByToken(lock: Lock, token: number): Hold | null {
  const index = indexLockHolds(lock);
  if (index !== null) return index.get(token) ?? null;
  let hold = lock.newestHold;
  while (hold !== null && hold.token !== token) hold = hold.olderInLock;
  return hold;
}

/** The hold that the acquire with this sequence has created. */
export function findHoldBySequence(session: Session, sequence: number): Hold | null {
  let hold = session.newestHold;
  for (let read = 0; session.holdsBySequence === null && read < searchedMax; read += 1) {
    if (hold === null || hold.sequence === sequence) return hold;
    hold = hold.olderInSession;
  }
  session.holdsBySequence ??= new Map(listSessionHolds(session).map((one) => [one.sequence, one]));
  return session.holdsBySequence.get(sequence) ?? null;
}

/** Null if the lock has too few holders for an index. */
function indexLockHolds(lock: Lock): ReadonlyMap<number, Hold> | null {
  const { details } = lock;
  if (details === null || details.holderCount <= searchedMax) return null;
  details.holdsByToken ??= new Map(listLockHolds(lock).map((hold) => [hold.token, hold]));
  return details.holdsByToken;
}

function byToken(holds: Hold[]): Hold[] {
  return holds.sort((left, right) => left.token - right.token);
}
