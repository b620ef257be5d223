/** Takes, renews and releases KCL's leader lock in one table, like KCL's own leader. */
import { randomUUID } from 'node:crypto';
import type { LeaderLock } from '@windlass/stream-model';
import type { Dynamodb } from '../client/dynamodb.ts';
import type { DynamodbRow } from '../client/failures.ts';
import { entityTypeName } from '../lease/codec.ts';
import { toTextAttribute, unwrapDecoded } from '../rows/attributes.ts';
import {
  type Deleted,
  decodeConflict,
  decodeWritten,
  deleteRow,
  updateRow,
  type Written,
} from '../rows/row-store.ts';
import { type Condition, equalText } from '../rows/row-update.ts';
import type { KclLocation } from './layout.ts';
import { decodeLeader, encodeLeader, leaderEntityType, leaderKey } from './leader-row.ts';

export type LeaderWritten = Written<LeaderLock>;

type LeaderTake = {
  readonly ownerName: string;
  /** KCL uses 120,000. */
  readonly leaseDurationMs: number;
  /** The lock as last read: null, released, or expired. */
  readonly seen: LeaderLock | null;
};

export type LeaderLockRow = {
  /** Condition: there is no row, or its version is unchanged. */
  readonly take: (take: LeaderTake) => Promise<LeaderWritten>;
  /** Condition: version and owner unchanged. The lock gets a new version. */
  readonly renew: (lock: LeaderLock) => Promise<LeaderWritten>;
  /** Deletes the row, like KCL. Condition: version and owner unchanged. */
  readonly release: (lock: LeaderLock) => Promise<Deleted<LeaderLock>>;
};

/** @param newVersion returns a record version number; default: a random UUID */
export function openLeaderLock(
  dynamodb: Dynamodb,
  location: KclLocation,
  newVersion: () => string = randomUUID,
): LeaderLockRow {
  const address = { tableName: location.tableName, keyName: location.keyName, key: leaderKey };
  const exists: Condition = { attribute: location.keyName, is: 'present' };
  return {
    take: async ({ ownerName, leaseDurationMs, seen }) => {
      const lock = { ownerName, leaseDurationMs, recordVersionNumber: newVersion() };
      const mark = location.marksEntityType
        ? { [entityTypeName]: toTextAttribute(leaderEntityType) }
        : {};
      const update = {
        set: { ...encodeLeader(lock), ...mark },
        remove: ['isReleased'],
        when:
          seen === null ? [equalText(location.keyName, null)] : [exists, versionUnchanged(seen)],
      };
      const result = await updateRow(dynamodb, 'take-leader', address, update);
      return decodeWritten(result, decodeLockOrThrow);
    },
    renew: async (lock) => {
      const update = {
        set: {
          leaseDuration: toTextAttribute(String(lock.leaseDurationMs)),
          recordVersionNumber: toTextAttribute(newVersion()),
        },
        when: [exists, versionUnchanged(lock), equalText('ownerName', lock.ownerName)],
      };
      const result = await updateRow(dynamodb, 'renew-leader', address, update);
      return decodeWritten(result, decodeLockOrThrow);
    },
    release: async (lock) => {
      const when = [exists, versionUnchanged(lock), equalText('ownerName', lock.ownerName)];
      const result = await deleteRow(dynamodb, 'release-leader', address, when);
      return result.kind === 'conflict' ? decodeConflict(result, decodeLockOrThrow) : result;
    },
  };
}

function versionUnchanged(lock: LeaderLock): Condition {
  return equalText('recordVersionNumber', lock.recordVersionNumber);
}

/** @throws WindlassError `conflict` for a row that can't be read */
function decodeLockOrThrow(row: DynamodbRow): LeaderLock {
  return unwrapDecoded(decodeLeader(row));
}
