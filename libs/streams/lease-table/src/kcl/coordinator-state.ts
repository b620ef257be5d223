/** Rows of KCL's coordinators: the leader lock, and the version of KCL. */

import type { LeaderLock } from '@windlass/stream-model';
import type { Dynamodb } from '../client/dynamodb.ts';
import type { DynamodbFailure } from '../client/failures.ts';
import type { RowProblem } from '../rows/attributes.ts';
import { scanRows } from '../rows/row-store.ts';
import type { KclLocation } from './layout.ts';
import { decodeLeader, leaderKey } from './leader-row.ts';
import { findClientVersion } from './migration-rows.ts';

export type CoordinatorState =
  | {
      readonly kind: 'read';
      readonly leader: LeaderLock | null;
      /** Such as CLIENT_VERSION_3X. null if there is no such row. */
      readonly kclClientVersion: string | null;
      readonly problems: readonly RowProblem[];
    }
  | DynamodbFailure;

/**
 * Scans the coordinator table of KCL 3.4 and older, which has only a few rows. If the rows are in
 * the lease table, use `LeaseTable.scan` instead.
 */
export async function scanCoordinatorState(
  dynamodb: Dynamodb,
  location: KclLocation,
): Promise<CoordinatorState> {
  const result = await scanRows(dynamodb, 'scan-coordinator-state', location);
  if (result.kind !== 'read') return result;
  const problems: RowProblem[] = [];
  let leader: LeaderLock | null = null;
  let kclClientVersion: string | null = null;
  for (const row of result.rows) {
    kclClientVersion ??= findClientVersion(row, location.keyName);
    if (row[location.keyName]?.S !== leaderKey) continue;
    const lock = decodeLeader(row);
    if (lock.ok) leader = lock.value;
    else problems.push(lock.error);
  }
  return { kind: 'read', leader, kclClientVersion, problems };
}
