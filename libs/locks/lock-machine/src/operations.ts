/**
 * Applies the operations of sessions. A repeat changes no lock, however late it arrives: a session
 * remembers its highest sequence, and each hold and waiter that of its acquire. README.md has the
 * rules for all cases.
 */
import { unreachable } from '@windlass/base';
import {
  LockCode,
  LockMode,
  type Operation,
  OperationKind,
  type OperationResult,
} from '@windlass/lock-wire';
import { type AcquireRequest, acquire, grantToWaiters } from './granting.ts';
import { countUnits } from './limits.ts';
import { findHoldBySequence, findHoldByToken } from './lists.ts';
import { noMetadata, type Output } from './output.ts';
import { Hold, type Session } from './records.ts';
import { exhaustedResult, grantResult, plainResult, queuedResult } from './results.ts';
import { endSession, endWait } from './session-end.ts';
import type { State } from './state.ts';
import { lacksUnitShare } from './tenants.ts';
import { LockEventKind } from './types.ts';

const unnumbered = plainResult(0, LockCode.Invalid, 'sequence: must be at least 1');

/** Returns the operation's own result. What it causes for waiters goes to the output. */
export function applyOperation(
  state: State,
  sessionId: number,
  operation: Operation,
  output: Output,
): OperationResult {
  const { kind, sequence } = operation;
  const session = state.sessions.get(sessionId);
  if (session === undefined) return plainResult(sequence, LockCode.SessionExpired);
  const isNew = sequence > session.lastSequence;
  // A cancel also uses up the sequence that it names. Otherwise, its repeat could end a later hold.
  const cancelled = kind === OperationKind.Cancel ? operation.token : 0;
  state.touchSession(session, Math.max(sequence, cancelled));
  switch (kind) {
    case OperationKind.Acquire: {
      if (sequence === 0) return unnumbered;
      const request = toAcquireRequest(operation);
      if (isNew) return acquire(state, session, request, output);
      return describeEarlierAcquire(session, request);
    }
    case OperationKind.Release: {
      const hold = findOwnHold(state, session, operation);
      if (hold !== null) release(state, hold, output);
      return plainResult(sequence, hold === null ? LockCode.NotHeld : LockCode.Ok);
    }
    case OperationKind.Cancel:
      return plainResult(sequence, cancel(state, session, operation.token, output));
    case OperationKind.SetMetadata:
      return sequence === 0 ? unnumbered : setMetadata(state, session, operation, output);
    case OperationKind.Close:
      endSession(state, session, false, output);
      return plainResult(sequence, LockCode.Ok);
    default:
      return unreachable(kind);
  }
}

function toAcquireRequest(operation: Operation): AcquireRequest {
  const { sequence, key, mode, waitMs, metadata } = operation;
  const isSemaphore = mode === LockMode.Semaphore;
  const permits = isSemaphore ? operation.permits : 0;
  const limit = isSemaphore ? operation.limit : 0;
  return { sequence, key, mode, permits, limit, waitMs, metadata };
}

/** The result of an acquire that is a repeat, or that a higher sequence has overtaken. */
function describeEarlierAcquire(session: Session, request: AcquireRequest): OperationResult {
  const { sequence } = request;
  const found = session.waiters?.get(sequence) ?? findHoldBySequence(session, sequence);
  if (found === null) return plainResult(sequence, LockCode.Cancelled);
  const { lock, permits } = found;
  const isHeld = found instanceof Hold;
  const { limit, mode } = isHeld ? { limit: lock.details?.limit ?? 0, mode: lock.mode } : found;
  const isSameLock = lock.key === request.key && mode === request.mode;
  if (!isSameLock || permits !== request.permits || limit !== request.limit) {
    return plainResult(sequence, LockCode.Invalid, 'sequence: was used for another acquire');
  }
  return isHeld ? grantResult(found) : queuedResult(found);
}

function findOwnHold(state: State, session: Session, { key, token }: Operation): Hold | null {
  const lock = state.locks.get(key);
  const hold = lock === undefined ? null : findHoldByToken(lock, token);
  return hold?.session === session ? hold : null;
}

function release(state: State, hold: Hold, output: Output): void {
  state.removeHold(hold);
  output.addEvent(LockEventKind.Released, hold, noMetadata);
  grantToWaiters(state, hold.lock, output);
}

/** @param sequence of the acquire */
function cancel(state: State, session: Session, sequence: number, output: Output): LockCode {
  const found = session.waiters?.get(sequence) ?? findHoldBySequence(session, sequence);
  if (found === null) return LockCode.NotFound;
  if (found instanceof Hold) release(state, found, output);
  else endWait(state, found, LockCode.Cancelled, output);
  return LockCode.Ok;
}

function setMetadata(
  state: State,
  session: Session,
  operation: Operation,
  output: Output,
): OperationResult {
  const { sequence, key, metadata } = operation;
  const hold = findOwnHold(state, session, operation);
  if (hold === null) return plainResult(sequence, LockCode.NotHeld);
  if (sequence <= hold.metadataSequence) return plainResult(sequence, LockCode.Ok);
  const grown = countUnits(key, metadata) - countUnits(key, hold.metadata);
  if (grown > 0 && !state.hasRoomFor(grown)) return exhaustedResult(sequence, 'locksMax');
  if (grown > 0 && lacksUnitShare(state, session, grown, output)) {
    return exhaustedResult(sequence, 'tenantLocksMax');
  }
  state.setMetadata(hold, sequence, metadata);
  output.addEvent(LockEventKind.Metadata, hold, hold.metadata);
  return plainResult(sequence, LockCode.Ok);
}
