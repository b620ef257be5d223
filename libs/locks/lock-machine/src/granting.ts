/**
 * Decides who gets a lock. Each lock has one queue: first come, first served. A session's own holds
 * count like those of others. Each hold gets the next fencing token (State.addHold).
 */
import { LockCode, LockMode, type OperationResult } from '@windlass/lock-wire';
import { countUnits } from './limits.ts';
import type { Output } from './output.ts';
import { findFirstWaiter, type Lock, type Request, type Session } from './records.ts';
import { exhaustedResult, grantResult, plainResult, queuedResult } from './results.ts';
import type { State } from './state.ts';
import { lacksUnitShare, lacksWaiterShare } from './tenants.ts';
import { LockEventKind } from './types.ts';

/** What happens to a request, given the current holders. The queue is not considered. */
type Admission = 'grant' | 'wait' | 'limit-mismatch';

export type AcquireRequest = Request & { readonly key: string; readonly waitMs: number };

/** Grants a lock or queues the request. */
export function acquire(
  state: State,
  session: Session,
  request: AcquireRequest,
  output: Output,
): OperationResult {
  const { key, limit, metadata, mode, permits, sequence } = request;
  if (mode === LockMode.Semaphore && (permits < 1 || permits > limit)) {
    return plainResult(sequence, LockCode.Invalid, 'permits');
  }
  const found = state.locks.get(key);
  const units = countUnits(key, metadata);
  const hasRoom = state.hasRoomFor(units);
  if (found === undefined) {
    if (!hasRoom) return exhaustedResult(sequence, 'locksMax');
    if (isFull(state, session)) return exhaustedResult(sequence, 'holdsPerSessionMax');
    if (lacksUnitShare(state, session, units, output)) {
      return exhaustedResult(sequence, 'tenantLocksMax');
    }
    return grant(state, state.createLock(key, mode), session, request, output);
  }
  const admission = admit(found, request);
  if (admission === 'limit-mismatch' && request.waitMs === 0) {
    return plainResult(sequence, LockCode.LimitMismatch);
  }
  const isNext = admission === 'grant' && findFirstWaiter(found) === null;
  if (!isNext && request.waitMs === 0) return plainResult(sequence, LockCode.Held);
  if (isFull(state, session)) return exhaustedResult(sequence, 'holdsPerSessionMax');
  if (!hasRoom) return exhaustedResult(sequence, 'locksMax');
  if (lacksUnitShare(state, session, units, output)) {
    return exhaustedResult(sequence, 'tenantLocksMax');
  }
  if (isNext) return grant(state, found, session, request, output);
  if (lacksWaiterShare(state, session, found, output)) {
    return exhaustedResult(sequence, 'tenantWaitersPerLockMax');
  }
  if ((found.details?.waiterCount ?? 0) >= state.limits.waitersPerLockMax) {
    return exhaustedResult(sequence, 'waitersPerLockMax');
  }
  return queuedResult(state.addWaiter(found, session, request));
}

/** Processes the queue until a request has to wait. Deletes the lock if it is free. */
export function grantToWaiters(state: State, lock: Lock, output: Output): void {
  for (let head = findFirstWaiter(lock); head !== null; head = findFirstWaiter(lock)) {
    if (admit(lock, head) !== 'grant') return;
    const { session } = head;
    state.removeWaiter(head);
    output.endWait(session.id, grant(state, lock, session, head, output));
  }
  if (lock.newestHold === null) state.dropLock(lock);
}

function admit(lock: Lock, request: Request): Admission {
  const { mode } = request;
  if (lock.newestHold === null) return 'grant';
  if (lock.mode !== mode || lock.details === null) return 'wait';
  if (mode === LockMode.Shared) return 'grant';
  if (mode === LockMode.Exclusive) return 'wait';
  if (lock.details.limit !== request.limit) return 'limit-mismatch';
  return lock.details.permitsHeld + request.permits <= request.limit ? 'grant' : 'wait';
}

function grant(
  state: State,
  lock: Lock,
  session: Session,
  request: Request,
  output: Output,
): OperationResult {
  const hold = state.addHold(lock, session, request);
  output.addEvent(LockEventKind.Granted, hold, hold.metadata);
  return grantResult(hold);
}

/** Counts holds and waits together, so that a grant from the queue can't exceed the limit. */
function isFull(state: State, session: Session): boolean {
  return session.holdCount + session.waitCount >= state.limits.holdsPerSessionMax;
}
