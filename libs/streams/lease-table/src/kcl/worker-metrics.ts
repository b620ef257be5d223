/** KCL's rows of workers. Our workers write them, too, to show KCL's leader that they are alive. */
import { assert } from '@windlass/base';
import type { WorkerMetrics } from '@windlass/stream-model';
import type { Dynamodb } from '../client/dynamodb.ts';
import type { DynamodbFailure, DynamodbRow } from '../client/failures.ts';
import { entityTypeName } from '../lease/codec.ts';
import { type RowProblem, toTextAttribute } from '../rows/attributes.ts';
import {
  type DeletedRow,
  deleteRow,
  scanRows,
  updateRow,
  type WrittenRow,
} from '../rows/row-store.ts';
import { equalNumber } from '../rows/row-update.ts';
import type { KclLayout, KclLocation } from './layout.ts';
import {
  decodeWorkerMetrics,
  encodeWorkerMetrics,
  workerMetricsEntityType,
} from './worker-metrics-row.ts';

export type WorkerMetricsScanned =
  | {
      readonly kind: 'read';
      /** The latest row of each worker. Sorted by worker. */
      readonly workers: readonly WorkerMetrics[];
      readonly problems: readonly RowProblem[];
    }
  | DynamodbFailure;

/**
 * Writes a worker's row with the current time and no metrics. In the tables of KCL 3.4 and older,
 * the row omits the support code (`sup`), which keeps KCL's leader from migrating the tables while
 * one of our workers is running.
 *
 * @param nowMs wall clock. KCL's leader compares it with its own, and gives no leases to a worker
 *   with an old time
 */
export async function writeWorkerMetrics(
  dynamodb: Dynamodb,
  layout: KclLayout,
  { workerId, nowMs }: { readonly workerId: string; readonly nowMs: number },
): Promise<{ readonly kind: 'done' } | DynamodbFailure> {
  const { tableName, keyName, marksEntityType } = layout.metricsLocation;
  const nowSeconds = Math.floor(nowMs / 1_000);
  const metrics: WorkerMetrics = {
    workerId,
    lastUpdateSeconds: nowSeconds,
    stats: {},
    operatingRange: {},
    supportCode: marksEntityType ? singleTableSupport : null,
    supportUpdateSeconds: marksEntityType ? nowSeconds : null,
  };
  const mark = marksEntityType
    ? { [entityTypeName]: toTextAttribute(workerMetricsEntityType) }
    : {};
  const address = { tableName, keyName, key: workerId };
  const update = { set: { ...encodeWorkerMetrics(metrics), ...mark }, when: [] };
  return assertNoConflict(await updateRow(dynamodb, 'write-worker-metrics', address, update));
}

/** KCL's support code (`sup`) for a worker that can keep all rows in the lease table. */
const singleTableSupport = 1;

/** Reads the rows of all workers. If these are only in the lease table, use `LeaseTable.scan`. */
export async function scanWorkerMetrics(
  dynamodb: Dynamodb,
  layout: KclLayout,
): Promise<WorkerMetricsScanned> {
  const newest = new Map<string, WorkerMetrics>();
  const problems: RowProblem[] = [];
  for (const location of layout.metricsLocations) {
    const result = await scanRows(dynamodb, 'scan-worker-metrics', location);
    // KCL creates this table some time after the one for the leader.
    if (result.kind === 'table-missing') continue;
    if (result.kind !== 'read') return result;
    for (const row of result.rows.filter((candidate) => isMetricsRow(candidate, location))) {
      const metrics = decodeWorkerMetrics(row, location.keyName);
      if (metrics.ok) keepNewest(newest, metrics.value);
      else problems.push(metrics.error);
    }
  }
  const byWorker = [...newest].toSorted(([a], [b]) => (a < b ? -1 : 1));
  return { kind: 'read', workers: byWorker.map(([, metrics]) => metrics), problems };
}

function isMetricsRow(row: DynamodbRow, location: KclLocation): boolean {
  const entityType = row[entityTypeName]?.S;
  // In a separate table, rows need no entity type.
  return entityType === workerMetricsEntityType || (!location.marksEntityType && !entityType);
}

function keepNewest(newest: Map<string, WorkerMetrics>, metrics: WorkerMetrics): void {
  const other = newest.get(metrics.workerId);
  if (other === undefined || other.lastUpdateSeconds < metrics.lastUpdateSeconds) {
    newest.set(metrics.workerId, metrics);
  }
}

/** Called on a graceful shutdown. KCL's leader then gives the worker no more leases. */
export async function removeWorkerMetrics(
  dynamodb: Dynamodb,
  layout: KclLayout,
  workerId: string,
): Promise<{ readonly kind: 'done' } | DynamodbFailure> {
  const { tableName, keyName } = layout.metricsLocation;
  const address = { tableName, keyName, key: workerId };
  return assertNoConflict(await deleteRow(dynamodb, 'remove-worker-metrics', address, []));
}

/**
 * Deletes the row of a dead worker, as KCL's leader does after a day. Condition: the row hasn't
 * been written since it was seen. A live worker writes it again within 30 s.
 */
export async function removeStaleWorkerMetrics(
  dynamodb: Dynamodb,
  layout: KclLayout,
  seen: Pick<WorkerMetrics, 'lastUpdateSeconds' | 'workerId'>,
): Promise<{ readonly kind: 'done' } | { readonly kind: 'conflict' } | DynamodbFailure> {
  const when = [equalNumber('lut', seen.lastUpdateSeconds)];
  const { tableName, keyName } = layout.metricsLocation;
  const address = { tableName, keyName, key: seen.workerId };
  return deleteRow(dynamodb, 'remove-silent-worker-metrics', address, when);
}

function assertNoConflict(
  result: WrittenRow | DeletedRow,
): { readonly kind: 'done' } | DynamodbFailure {
  assert(result.kind !== 'conflict', 'a write without a condition has no conflict');
  return result.kind === 'done' ? { kind: 'done' } : result;
}
