/**
 * KCL's row of a worker. It shows the leader that the worker is alive and can get leases. If it has
 * no metrics (`opr` and `sts` are empty), the leader balances by throughput.
 */
import type { Result } from '@windlass/base';
import type { WorkerMetrics } from '@windlass/stream-model';
import type { DynamodbRow } from '../client/failures.ts';
import {
  decodeRow,
  integer,
  numberLists,
  optionalInteger,
  type RowProblem,
  text,
  toIntegerAttribute,
  toNumberListsAttribute,
} from '../rows/attributes.ts';

export const workerMetricsEntityType = 'WORKER_METRIC_STATS';

/** @param keyName the key of the table: `leaseKey`, or `wid` until 3.4 */
export function decodeWorkerMetrics(
  row: DynamodbRow,
  keyName: string,
): Result<WorkerMetrics, RowProblem> {
  return decodeRow(row[keyName]?.S ?? `(without ${keyName})`, () => ({
    workerId: text(row, keyName),
    lastUpdateSeconds: integer(row, 'lut'),
    stats: numberLists(row, 'sts'),
    operatingRange: numberLists(row, 'opr'),
    supportCode: optionalInteger(row, 'sup'),
    supportUpdateSeconds: optionalInteger(row, 'slu'),
  }));
}

/** All attributes except the key and the entity type. */
export function encodeWorkerMetrics(metrics: WorkerMetrics): DynamodbRow {
  const { supportCode, supportUpdateSeconds } = metrics;
  return {
    lut: toIntegerAttribute(metrics.lastUpdateSeconds),
    sts: toNumberListsAttribute(metrics.stats),
    opr: toNumberListsAttribute(metrics.operatingRange),
    ...(supportCode === null ? {} : { sup: toIntegerAttribute(supportCode) }),
    ...(supportUpdateSeconds === null ? {} : { slu: toIntegerAttribute(supportUpdateSeconds) }),
  };
}
