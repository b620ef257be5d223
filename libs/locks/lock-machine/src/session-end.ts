/** Ends sessions, removes waiters from queues, and force-releases locks. */
import { LockCode } from '@windlass/lock-wire';
import { grantToWaiters } from './granting.ts';
import { findHoldByToken, listLockHolds, listSessionHolds, listSessionWaiters } from './lists.ts';
import { noMetadata, type Output } from './output.ts';
import { ensureDetails, type Hold, type Lock, type Session, type Waiter } from './records.ts';
import { plainResult } from './results.ts';
import type { State } from './state.ts';
import { LockEventKind } from './types.ts';

/** Ends a session: releases its locks, and removes it from all queues. */
export function endSession(state: State, session: Session, expired: boolean, output: Output): void {
  const locks: Lock[] = [];
  for (const hold of listSessionHolds(session)) {
    state.removeHold(hold);
    output.addEvent(LockEventKind.Expired, hold, noMetadata);
    locks.push(hold.lock);
  }
  for (const waiter of listSessionWaiters(session)) {
    state.removeWaiter(waiter);
    locks.push(waiter.lock);
  }
  state.dropSession(session);
  output.outcomes.push({ kind: 'ended', sessionId: session.id, expired });
  // A lock can be in the list several times. If it has been deleted, there are no waiters left.
  for (const lock of locks) grantToWaiters(state, lock, output);
}

/** Removes a waiter from its queue. Its acquire gets `code` as its result. */
export function endWait(state: State, waiter: Waiter, code: LockCode, output: Output): void {
  const message = code === LockCode.WaitTimeout ? timeoutReason(waiter) : '';
  const result = plainResult(waiter.sequence, code, message);
  state.removeWaiter(waiter);
  output.endWait(waiter.session.id, result);
  grantToWaiters(state, waiter.lock, output);
}

/** Releases one hold of a lock, or all of them if the token is 0. Returns how many. */
export function forceRelease(state: State, key: string, token: number, output: Output): number {
  const lock = state.locks.get(key);
  if (lock === undefined) return 0;
  const holds = token === 0 ? listLockHolds(lock) : [findHoldByToken(lock, token) ?? []].flat();
  for (const hold of holds) revokeHold(state, hold, output);
  if (holds.length > 0) grantToWaiters(state, lock, output);
  return holds.length;
}

function revokeHold(state: State, hold: Hold, output: Output): void {
  const { lock, session, token } = hold;
  const code = LockCode.ForceReleased;
  state.removeHold(hold);
  output.lost.push({ sessionId: session.id, key: lock.key, token, code });
  output.addEvent(LockEventKind.ForceReleased, hold, noMetadata);
}

/** If a semaphore request was blocked by a different limit, names that limit. Otherwise ''. */
function timeoutReason({ limit, lock }: Waiter): string {
  const { head, limit: held } = ensureDetails(lock);
  // If the holders use the same limit, the first request in the queue can be the reason.
  const other = held === limit && head !== null ? head.limit : held;
  // The limit is 0 in other modes.
  const isReason = limit > 0 && other > 0 && other !== limit;
  if (!isReason) return '';
  return `not granted in time: others use the semaphore with limit ${other}, not ${limit}`;
}
