/** Views of the state for callers. They are copies, never the records themselves. */
import { shownPerLockMax } from './limits.ts';
import { readLockHolds } from './lists.ts';
import {
  countHolders,
  findFirstWaiter,
  getLastExclusiveToken,
  type Lock,
  type Session,
} from './records.ts';
import type { HolderView, LockView, SessionView, WaiterView } from './types.ts';

export function toSessionView(session: Session): SessionView {
  return {
    sessionId: session.id,
    ttlMs: session.ttlMs,
    clientName: session.clientName,
    remainingMs: session.remainingMs < 0 ? null : session.remainingMs,
    lastIndex: session.lastIndex,
    lastSequence: session.lastSequence,
    holdCount: session.holdCount,
    waitCount: session.waitCount,
  };
}

export function toLockView(lock: Lock): LockView {
  const { key, mode, details } = lock;
  return {
    key,
    mode,
    limit: details === null ? 0 : details.limit,
    lastExclusiveToken: getLastExclusiveToken(lock),
    holders: toHolderViews(lock),
    waiters: toWaiterViews(lock),
    holderCount: countHolders(lock),
    waiterCount: details === null ? 0 : details.waiterCount,
  };
}

function toHolderViews(lock: Lock): readonly HolderView[] {
  const views: HolderView[] = [];
  for (const { session, token, permits, metadata } of readLockHolds(lock)) {
    if (views.length === shownPerLockMax) break;
    const { id: sessionId, clientName } = session;
    const identity = session.owner?.identity ?? '';
    views.push({ sessionId, token, permits, clientName, identity, metadata });
  }
  return views;
}

function toWaiterViews(lock: Lock): readonly WaiterView[] {
  const views: WaiterView[] = [];
  let waiter = findFirstWaiter(lock);
  while (waiter !== null && views.length < shownPerLockMax) {
    const { session, sequence, mode, permits, limit } = waiter;
    const { id: sessionId, clientName } = session;
    const identity = session.owner?.identity ?? '';
    views.push({ sessionId, sequence, mode, permits, limit, clientName, identity });
    waiter = waiter.behind;
  }
  return views;
}
