/** The result of a scan of the lease table: leases, and KCL's other rows (since 3.5). */
import type { LeaderLock, Lease, WorkerMetrics } from '@windlass/stream-model';
import type { DynamodbRow } from '../client/failures.ts';
import { decodeLeader, leaderEntityType, leaderKey } from '../kcl/leader-row.ts';
import { findClientVersion } from '../kcl/migration-rows.ts';
import { decodeWorkerMetrics, workerMetricsEntityType } from '../kcl/worker-metrics-row.ts';
import type { RowProblem } from '../rows/attributes.ts';
import { decodeLease, entityTypeName, isLeaseRow, leaseKeyName } from './codec.ts';

export type LeaseTableView = {
  /** Sorted by key. */
  readonly leases: readonly Lease[];
  /** Unreadable rows. Their leases are unknown: raise an alert, and don't change them. */
  readonly problems: readonly RowProblem[];
  /** KCL's leader lock (since 3.5). null in older tables, or if there is no leader. */
  readonly leader: LeaderLock | null;
  /** KCL's rows of workers (since 3.5), including our workers. Sorted by worker. */
  readonly workerMetrics: readonly WorkerMetrics[];
  /** KCL's row about the migration from 2.x, such as CLIENT_VERSION_3X. */
  readonly kclClientVersion: string | null;
};

/** @param rows sorted by key */
export function toLeaseTableView(rows: readonly DynamodbRow[]): LeaseTableView {
  const leases: Lease[] = [];
  const problems: RowProblem[] = [];
  const workerMetrics: WorkerMetrics[] = [];
  let leader: LeaderLock | null = null;
  let kclClientVersion: string | null = null;
  for (const row of rows) {
    if (isLeaseRow(row)) {
      const lease = decodeLease(row);
      if (lease.ok) leases.push(lease.value);
      else problems.push(lease.error);
    } else if (row[entityTypeName]?.S === workerMetricsEntityType) {
      const metrics = decodeWorkerMetrics(row, leaseKeyName);
      if (metrics.ok) workerMetrics.push(metrics.value);
      else problems.push(metrics.error);
    } else if (row[entityTypeName]?.S === leaderEntityType && row[leaseKeyName]?.S === leaderKey) {
      const lock = decodeLeader(row);
      if (lock.ok) leader = lock.value;
      else problems.push(lock.error);
    } else {
      kclClientVersion ??= findClientVersion(row, leaseKeyName);
    }
  }
  return { leases, problems, leader, workerMetrics, kclClientVersion };
}
