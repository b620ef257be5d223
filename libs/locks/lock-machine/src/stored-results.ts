/**
 * The stored results of a session. They make retries safe: each operation is applied exactly once.
 * The results are in one array, sorted by sequence, because most sessions have at most one.
 *
 * Only state.ts and restore.ts change them.
 */
import { anonymousSequenceMin, LockCode, type OperationResult } from '@windlass/lock-wire';
import { ensureDetails, noResults, type Session, type StoredResult, Waiter } from './records.ts';

/** After a failover, up to 10,000 waiters of a queue request their positions. */
const countedMax = 100;

/** True if an operation with this sequence can be retried. */
export function isRetryable(sequence: number): boolean {
  return sequence > 0 && sequence < anonymousSequenceMin;
}

export function findStoredResult(session: Session, sequence: number): StoredResult | null {
  const stored = session.results[findResultIndex(session.results, sequence)];
  return stored !== undefined && stored.sequence === sequence ? stored : null;
}

/** Stores a result. It replaces a waiter with the same sequence. */
export function storeResult(session: Session, stored: StoredResult): void {
  const { sequence } = stored;
  if (!isRetryable(sequence) || sequence <= session.acknowledged) return;
  const { results } = session;
  const index = findResultIndex(results, sequence);
  const isNew = results[index]?.sequence !== sequence;
  if (isNew && session.usage !== null) session.usage.results += 1;
  if (results.length === 0) session.results = [stored];
  else if (!isNew) results[index] = stored;
  else if (index === results.length) results.push(stored);
  else results.splice(index, 0, stored);
  if (sequence > session.lastSequence) session.lastSequence = sequence;
}

/** Deletes the results up to a sequence. Waiting acquires continue to wait. */
export function discardResults(session: Session, acknowledged: number): void {
  if (acknowledged <= session.acknowledged) return;
  session.acknowledged = acknowledged;
  const { results } = session;
  if (results.length === 0) return;
  const kept = findResultIndex(results, acknowledged + 1);
  if (session.usage !== null) session.usage.results -= kept;
  if (kept === results.length) session.results = noResults;
  else if (kept > 0) results.splice(0, kept);
}

/** The waiting acquire with this sequence, even if it has been acknowledged. */
export function findWaiter(session: Session, sequence: number): Waiter | null {
  if (sequence > session.acknowledged && isRetryable(sequence)) {
    const stored = findStoredResult(session, sequence);
    return stored instanceof Waiter ? stored : null;
  }
  let waiter = session.newestWaiter;
  while (waiter !== null && waiter.sequence !== sequence) waiter = waiter.olderInSession;
  return waiter;
}

/** Position in the queue, from 1; above countedMax: the queue length. No state may depend on it. */
export function getQueuePosition(waiter: Waiter): number {
  let position = 1;
  for (let ahead = waiter.before; ahead !== null; ahead = ahead.before) {
    if (position === countedMax) return ensureDetails(waiter.lock).waiterCount;
    position += 1;
  }
  return position;
}

export function plainResult(sequence: number, code: LockCode, message = ''): OperationResult {
  return {
    sequence,
    code,
    token: 0,
    lastExclusiveToken: 0,
    position: 0,
    message,
  };
}

export function exhaustedResult(sequence: number, limit: string): OperationResult {
  return plainResult(sequence, LockCode.ResourceExhausted, limit);
}

export function queuedResult(sequence: number, position: number): OperationResult {
  return {
    sequence,
    code: LockCode.Queued,
    token: 0,
    lastExclusiveToken: 0,
    position,
    message: '',
  };
}

/** Index of the first result with this sequence or a higher one. */
function findResultIndex(results: readonly StoredResult[], sequence: number): number {
  const last = results.at(-1);
  if (last === undefined || last.sequence < sequence) return results.length;
  let low = 0;
  let high = results.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const stored = results[middle];
    if (stored !== undefined && stored.sequence < sequence) low = middle + 1;
    else high = middle;
  }
  return low;
}
