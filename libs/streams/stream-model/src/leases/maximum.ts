/** The maximum number of leases per worker, as published in the coordinator row. */
import { assert } from '@windlass/base';

/** The published maximum is never higher than this. */
export const leasesPerWorkerMax = 80;

/** `min(80, ceil(shards / max(1, workers)))`. Both counts must be integers of at least 0. */
export function maxLeasesPerWorker(shardCount: number, workerCount: number): number {
  assertCount(shardCount, 'shardCount');
  assertCount(workerCount, 'workerCount');
  return Math.min(leasesPerWorkerMax, Math.ceil(shardCount / Math.max(1, workerCount)));
}

/** The number of workers that are needed so that none exceeds the maximum; at least 1. */
export function recommendedReplicas(leaseCount: number, perWorkerMax = leasesPerWorkerMax): number {
  assertCount(leaseCount, 'leaseCount');
  assert(Number.isSafeInteger(perWorkerMax) && perWorkerMax > 0, 'perWorkerMax must be positive');
  return Math.max(1, Math.ceil(leaseCount / perWorkerMax));
}

function assertCount(count: number, name: string): void {
  assert(Number.isSafeInteger(count) && count >= 0, `${name} is ${count}: not a count`);
}
