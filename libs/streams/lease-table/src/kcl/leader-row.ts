/**
 * The row of KCL's leader lock. Its leader renews it with a new record version number each time. As
 * in the DynamoDB lock client of AWS, a lock has expired if an observer has seen the same number
 * for the duration of the lock. No clocks are compared. See src/kcl/presence.ts in
 * @windlass/kinesis-consumer.
 */
import type { Result } from '@windlass/base';
import type { LeaderLock } from '@windlass/stream-model';
import type { DynamodbRow } from '../client/failures.ts';
import {
  decodeRow,
  optionalText,
  type RowProblem,
  text,
  toTextAttribute,
} from '../rows/attributes.ts';

export const leaderKey = 'Leader';
export const leaderEntityType = 'LEADER';

export function decodeLeader(row: DynamodbRow): Result<LeaderLock, RowProblem> {
  return decodeRow(leaderKey, () => ({
    ownerName: text(row, 'ownerName'),
    recordVersionNumber: text(row, 'recordVersionNumber'),
    // A string, in milliseconds. If it isn't a number, the lock never expires.
    leaseDurationMs: durationMs(text(row, 'leaseDuration')),
    released: optionalText(row, 'isReleased') !== null,
  }));
}

function durationMs(value: string): number {
  return /^\d+$/.test(value) ? Number(value) : Number.POSITIVE_INFINITY;
}

/** Encodes owner, version and duration. */
export function encodeLeader(lock: Omit<LeaderLock, 'released'>): DynamodbRow {
  return {
    ownerName: toTextAttribute(lock.ownerName),
    recordVersionNumber: toTextAttribute(lock.recordVersionNumber),
    leaseDuration: toTextAttribute(String(lock.leaseDurationMs)),
  };
}
