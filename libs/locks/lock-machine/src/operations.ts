/** Applies the operations of sessions. Each one is applied exactly once, even if it is retried. */
import { unreachable } from '@windlass/base';
import {
  LockCode,
  LockMode,
  type Operation,
  OperationKind,
  type OperationResult,
} from '@windlass/lock-wire';
import { type AcquireRequest, acquire, grantResult, grantToWaiters } from './granting.ts';
import { countUnits } from './limits.ts';
import { findHoldByToken, findSessionHold } from './lists.ts';
import { noMetadata, type Output } from './output.ts';
import { type Hold, type Session, Waiter } from './records.ts';
import { endSession } from './session-end.ts';
import type { State } from './state.ts';
import {
  exhaustedResult,
  findStoredResult,
  findWaiter,
  getQueuePosition,
  isRetryable,
  plainResult,
  queuedResult,
} from './stored-results.ts';
import { lacksResultShare, lacksUnitShare } from './tenants.ts';
import { LockEventKind } from './types.ts';

export function applyOperation(
  state: State,
  sessionId: number,
  operation: Operation,
  acknowledgedSequence: number,
  output: Output,
): void {
  const { sequence } = operation;
  const session = state.sessions.get(sessionId);
  if (session === undefined) {
    output.addResult(sessionId, plainResult(sequence, LockCode.SessionExpired));
    return;
  }
  state.touchSession(session, acknowledgedSequence);
  const repeated = findRetryResult(state, session, operation, output);
  if (repeated !== null) output.addResult(sessionId, repeated);
  else perform(state, session, operation, output);
}

/** The result if the operation was already applied, or can't be applied; otherwise null. */
function findRetryResult(
  state: State,
  session: Session,
  operation: Operation,
  output: Output,
): OperationResult | null {
  const { sequence } = operation;
  if (!isRetryable(sequence)) return null;
  if (sequence <= session.acknowledged) return getAcknowledgedResult(state, session, operation);
  const stored = sequence > session.lastSequence ? null : findStoredResult(session, sequence);
  if (stored instanceof Waiter) {
    const isSame = operation.kind === OperationKind.Acquire && stored.lock.key === operation.key;
    return isSame
      ? queuedResult(sequence, getQueuePosition(stored))
      : reusedSequenceResult(sequence);
  }
  if (stored !== null) return replayResult(session, operation, stored);
  if (operation.kind === OperationKind.Close) return null;
  const isFull = session.results.length >= state.limits.unacknowledgedPerSessionMax;
  if (!isFull && !lacksResultShare(state, session, output)) return null;
  return exhaustedResult(sequence, 'unacknowledgedPerSessionMax');
}

/**
 * A client must never believe that it holds a lock when it doesn't. So a grant is replayed only
 * while it is valid, and never for another lock. Only acquires return tokens.
 */
function replayResult(
  session: Session,
  { kind, key, sequence }: Operation,
  stored: OperationResult,
): OperationResult {
  if (stored.code !== LockCode.Ok) return stored;
  if ((kind === OperationKind.Acquire) !== stored.token > 0) return reusedSequenceResult(sequence);
  if (stored.token === 0) return stored;
  const hold = findSessionHold(session, stored.token);
  if (hold === null) return plainResult(sequence, LockCode.NotHeld);
  return hold.lock.key === key ? stored : reusedSequenceResult(sequence);
}

function reusedSequenceResult(sequence: number): OperationResult {
  return plainResult(sequence, LockCode.Invalid, 'sequence: was used for another operation');
}

/**
 * The result itself has been deleted. But an acquire can still wait after its acknowledgement, so
 * that clients can continue with other operations. Also, its grant can get lost on the way to the
 * client. So a retry still finds its position in the queue, or its hold.
 */
function getAcknowledgedResult(
  state: State,
  session: Session,
  operation: Operation,
): OperationResult {
  const { sequence } = operation;
  if (operation.kind === OperationKind.Acquire) {
    const waiter = findWaiter(session, sequence);
    if (waiter !== null) return queuedResult(sequence, getQueuePosition(waiter));
    const hold = findHoldBySequence(session, sequence);
    if (hold !== null && hold.lock.key === operation.key) return grantResult(hold, sequence);
  }
  return plainResult(sequence, LockCode.SequenceForgotten);
}

function perform(state: State, session: Session, operation: Operation, output: Output): void {
  switch (operation.kind) {
    case OperationKind.Acquire:
      performAcquire(state, session, operation, output);
      break;
    case OperationKind.Release:
      performRelease(state, session, operation, output);
      break;
    case OperationKind.Cancel:
      performCancel(state, session, operation, output);
      break;
    case OperationKind.SetMetadata:
      performSetMetadata(state, session, operation, output);
      break;
    case OperationKind.Close:
      output.addResult(session.id, plainResult(operation.sequence, LockCode.Ok));
      endSession(state, session, false, output);
      break;
    default:
      unreachable(operation.kind);
  }
}

function performAcquire(
  state: State,
  session: Session,
  operation: Operation,
  output: Output,
): void {
  const { sequence, mode, permits, limit } = operation;
  if (mode === LockMode.Semaphore && (permits < 1 || permits > limit)) {
    stored(state, session, plainResult(sequence, LockCode.Invalid, 'permits'), output);
    return;
  }
  const result = acquire(state, session, toAcquireRequest(operation), output);
  if (result.code === LockCode.Queued) output.addResult(session.id, result);
  else stored(state, session, result, output);
}

function toAcquireRequest(operation: Operation): AcquireRequest {
  const { sequence, key, mode, waitMs, metadata } = operation;
  const isSemaphore = mode === LockMode.Semaphore;
  const permits = isSemaphore ? operation.permits : 0;
  const limit = isSemaphore ? operation.limit : 0;
  return { sequence, key, mode, permits, limit, waitMs, metadata };
}

function performRelease(
  state: State,
  session: Session,
  operation: Operation,
  output: Output,
): void {
  const lock = state.locks.get(operation.key);
  const hold = lock === undefined ? null : findHoldByToken(lock, session, operation.token);
  if (hold === null) {
    stored(state, session, plainResult(operation.sequence, LockCode.NotHeld), output);
  } else releaseHold(state, hold, operation.sequence, output);
}

/** Ends the hold, and adds the result. Then the next waiters get the lock. */
function releaseHold(state: State, hold: Hold, sequence: number, output: Output): void {
  stored(state, hold.session, plainResult(sequence, LockCode.Ok), output);
  state.removeHold(hold);
  output.addEvent(LockEventKind.Released, hold, noMetadata);
  grantToWaiters(state, hold.lock, output);
}

/** In a cancel, the field `token` contains the sequence of the acquire. */
function performCancel(
  state: State,
  session: Session,
  { sequence, token: acquireSequence }: Operation,
  output: Output,
): void {
  const waiter = acquireSequence > 0 ? findWaiter(session, acquireSequence) : null;
  if (waiter !== null) {
    state.removeWaiter(waiter);
    const cancelled = plainResult(acquireSequence, LockCode.Cancelled);
    state.storeResult(session, cancelled);
    output.endWait(session.id, cancelled);
    stored(state, session, plainResult(sequence, LockCode.Ok), output);
    grantToWaiters(state, waiter.lock, output);
    return;
  }
  const hold = findGrantedHold(session, acquireSequence);
  if (hold !== null) releaseHold(state, hold, sequence, output);
  else stored(state, session, plainResult(sequence, LockCode.NotFound), output);
}

/** The hold that an acquire has created, if it still exists. */
function findGrantedHold(session: Session, acquireSequence: number): Hold | null {
  if (acquireSequence === 0) return null;
  const first = findStoredResult(session, acquireSequence);
  if (first === null) return findHoldBySequence(session, acquireSequence);
  if (first instanceof Waiter || first.token === 0) return null;
  return findSessionHold(session, first.token);
}

function findHoldBySequence(session: Session, sequence: number): Hold | null {
  let hold = session.newestHold;
  while (hold !== null && hold.sequence !== sequence) hold = hold.olderInSession;
  return hold;
}

function performSetMetadata(
  state: State,
  session: Session,
  { sequence, key, token, metadata }: Operation,
  output: Output,
): void {
  const lock = state.locks.get(key);
  const hold = lock === undefined ? null : findHoldByToken(lock, session, token);
  if (hold === null) {
    stored(state, session, plainResult(sequence, LockCode.NotHeld), output);
    return;
  }
  const grown = countUnits(key, metadata) - countUnits(key, hold.metadata);
  if (grown > 0 && !state.hasRoomFor(grown)) {
    stored(state, session, exhaustedResult(sequence, 'locksMax'), output);
    return;
  }
  if (grown > 0 && lacksUnitShare(state, session, grown, output)) {
    stored(state, session, exhaustedResult(sequence, 'tenantLocksMax'), output);
    return;
  }
  state.setMetadata(hold, metadata);
  output.addEvent(LockEventKind.Metadata, hold, hold.metadata);
  stored(state, session, plainResult(sequence, LockCode.Ok), output);
}

function stored(state: State, session: Session, result: OperationResult, output: Output): void {
  state.storeResult(session, result);
  output.addResult(session.id, result);
}
