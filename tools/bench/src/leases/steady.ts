/** Three workers, idle and under a steady load: their cost, and how soon records are stored. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LeaseConsumer } from '@windlass/testkit/streams';
import { cpuSeconds, processMemory } from '../parts/process-usage.ts';
import type { Row } from '../parts/report.ts';
import { average } from '../parts/statistics.ts';
import { computeReadsPerSecond, isBalanced, startFleet, workersCount } from './fleet.ts';
import { computeEndToEndLatencies } from './gaps.ts';
import type { LeaseOptions } from './lease-options.ts';
import type { LeaseStack } from './stack.ts';

/** Time to create tables, take leases and fill caches. */
const settleMs = 3_000;
export const payloadBytes = 200;

type Cost = {
  readonly workersCpuPercent: number;
  readonly stackCpuPercent: number;
  /** Writes to the lease table. */
  readonly writesPerLeaseMinute: number;
  /** Writes of a worker's own row. */
  readonly beatsPerWorkerMinute: number;
};

export async function measureSteady(
  stack: LeaseStack,
  shards: number,
  { ratePerSecond, steadyMs }: LeaseOptions,
): Promise<Row> {
  await using fleet = await startFleet(stack, shards);
  const names = Array.from({ length: workersCount }, (_, index) => `worker-${index}`);
  const workers = await Promise.all(names.map((name) => fleet.start(name)));
  await fleet.until('balanced', (shares) => isBalanced(shares, names, shards));
  await sleep(settleMs);
  const idle = await measureCost(stack, workers, [], shards, () => sleep(steadyMs / 2));
  const idleMebibytes = average(workers.map(({ pid }) => processMemory(pid).mebibytes));
  const producer = fleet.produce({ ratePerSecond, payloadBytes });
  await fleet.untilCount(ratePerSecond);
  await sleep(settleMs);
  const before = { count: await fleet.log.count(), ms: performance.now() };
  const busy = await measureCost(stack, workers, [producer.pid], shards, () => sleep(steadyMs));
  const after = { count: await fleet.log.count(), ms: performance.now() };
  const mebibytes = average(workers.map(({ pid }) => processMemory(pid).mebibytes));
  const stored = await fleet.expectStored(await producer.stop());
  const { p50Ms, p99Ms } = computeEndToEndLatencies(stored);
  return {
    shards,
    'reads/s per shard': computeReadsPerSecond(shards),
    'records/s': (after.count - before.count) / ((after.ms - before.ms) / 1_000),
    'worker CPU %': busy.workersCpuPercent / workersCount,
    'idle CPU %': idle.workersCpuPercent / workersCount,
    'worker MiB': mebibytes,
    'idle MiB': idleMebibytes,
    'stack CPU %': busy.stackCpuPercent,
    'writes/min per lease': busy.writesPerLeaseMinute,
    'idle writes': idle.writesPerLeaseMinute,
    'heartbeats/min per worker': busy.beatsPerWorkerMinute,
    'p50 ms': p50Ms,
    'p99 ms': p99Ms,
  };
}

/** CPU time of the workers and of everything together, and writes from the workers' metrics. */
async function measureCost(
  stack: LeaseStack,
  workers: readonly LeaseConsumer[],
  others: readonly number[],
  shards: number,
  time: () => Promise<void>,
): Promise<Cost> {
  const own = workers.map(({ pid }) => pid);
  const servers = [stack.kinesis, stack.dynamodb, stack.nats].map(({ process: { pid } }) => pid);
  const all = [...own, ...servers, ...others];
  const before = await countWrites(workers);
  const [ownBefore, allBefore, startedMs] = [cpuSeconds(own), cpuSeconds(all), performance.now()];
  await time();
  const seconds = (performance.now() - startedMs) / 1_000;
  const [ownAfter, allAfter] = [cpuSeconds(own), cpuSeconds(all)];
  const after = await countWrites(workers);
  const beats = after.beats - before.beats;
  const leaseWrites = after.all - before.all - beats;
  return {
    workersCpuPercent: ((ownAfter - ownBefore) / seconds) * 100,
    stackCpuPercent: ((allAfter - allBefore) / seconds) * 100,
    writesPerLeaseMinute: (leaseWrites / shards / seconds) * 60,
    beatsPerWorkerMinute: (beats / workers.length / seconds) * 60,
  };
}

/** Writes to both tables, including retries, and how many of them are heartbeats. */
async function countWrites(
  workers: readonly LeaseConsumer[],
): Promise<{ all: number; beats: number }> {
  const sum = async (labels: Readonly<Record<string, string>>) => {
    const each = workers.map((worker) => worker.metric('dynamodb_requests_total', labels));
    return (await Promise.all(each)).reduce((total, count) => total + count, 0);
  };
  const [all, beats] = await Promise.all([sum({ access: 'write' }), sum({ operation: 'beat' })]);
  return { all, beats };
}
