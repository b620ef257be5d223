/**
 * Returns the lists of a lock or session as sorted arrays: holds by token, waiters by ticket.
 * Behaviour may depend on this order. Lists that were restored from a snapshot are unsorted, all
 * others are already sorted.
 */
import type { Hold, Lock, Session, Waiter } from './records.ts';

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

/** The session's hold on this lock with this token. */
export function findHoldByToken(lock: Lock, session: Session, token: number): Hold | null {
  if (lock.details !== null && lock.details.holderCount > session.holdCount) {
    const hold = findSessionHold(session, token);
    return hold !== null && hold.lock === lock ? hold : null;
  }
  let hold = lock.newestHold;
  while (hold !== null && hold.token !== token) hold = hold.olderInLock;
  return hold !== null && hold.session === session ? hold : null;
}

/** The hold that the acquire with this sequence has created. */
export function findHoldBySequence(session: Session, sequence: number): Hold | null {
  let hold = session.newestHold;
  while (hold !== null && hold.sequence !== sequence) hold = hold.olderInSession;
  return hold;
}

function findSessionHold(session: Session, token: number): Hold | null {
  let hold = session.newestHold;
  while (hold !== null && hold.token !== token) hold = hold.olderInSession;
  return hold;
}

function byToken(holds: Hold[]): Hold[] {
  return holds.sort((left, right) => left.token - right.token);
}
