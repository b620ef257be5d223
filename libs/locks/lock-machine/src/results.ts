/** The results of operations. They describe the current state, and are never stored. */
import { LockCode, type OperationResult } from '@windlass/lock-wire';
import { ensureDetails, getLastExclusiveToken, type Hold, type Waiter } from './records.ts';

/** After a failover, up to 10,000 waiters of a queue request their positions. */
const countedMax = 100;

/** A result without a grant and without a position. */
export function plainResult(sequence: number, code: LockCode, message = ''): OperationResult {
  return { sequence, code, token: 0, lastExclusiveToken: 0, position: 0, message };
}

export function exhaustedResult(sequence: number, limit: string): OperationResult {
  return plainResult(sequence, LockCode.ResourceExhausted, limit);
}

export function grantResult({ lock, sequence, token }: Hold): OperationResult {
  const lastExclusiveToken = getLastExclusiveToken(lock);
  return { sequence, code: LockCode.Ok, token, lastExclusiveToken, position: 0, message: '' };
}

export function queuedResult(waiter: Waiter): OperationResult {
  return { ...plainResult(waiter.sequence, LockCode.Queued), position: getPosition(waiter) };
}

/** Position in the queue, from 1; above countedMax: the queue length. No state may depend on it. */
function getPosition(waiter: Waiter): number {
  const { waiterCount } = ensureDetails(waiter.lock);
  if (waiter.behind === null) return waiterCount;
  let position = 1;
  for (let ahead = waiter.before; ahead !== null; ahead = ahead.before) {
    if (position === countedMax) return waiterCount;
    position += 1;
  }
  return position;
}
