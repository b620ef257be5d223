/** Three workers, idle and under a steady load: their cost, and how soon records are stored. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LeaseConsumer } from '@windlass/testkit/streams';
import { cpuSeconds, processMemory } from '../parts/process-usage.ts';
import { printTable } from '../parts/report.ts';
import { average, percentile } from '../parts/statistics.ts';
import { openFleet } from './fleet.ts';
import type { LeaseOptions } from './lease-options.ts';
import { startApp, workerNames } from './sides.ts';
import type { LeaseStack } from './stack.ts';

/** Time to create tables, take leases and fill caches. */
const settleMs = 3_000;

type Cost = {
  readonly workersCpuPercent: number;
  /** Writes to the lease table. */
  readonly writesPerLeaseMinute: number;
  /** Writes of a worker's own row. */
  readonly beatsPerWorkerMinute: number;
};

export async function measureSteady(
  stack: LeaseStack,
  { ratePerSecond, shards, steadyMs }: LeaseOptions,
): Promise<void> {
  await using fleet = await openFleet(stack, 'app', shards);
  const workers = await Promise.all(
    workerNames.map(async (name) => fleet.add(await startApp(name, fleet.options))),
  );
  await fleet.untilAssigned();
  await sleep(settleMs);
  const idle = await measureCost(workers, shards, () => sleep(steadyMs / 2));
  const idleMebibytes = average(workers.map(({ pid }) => processMemory(pid).mebibytes));
  fleet.kinesis.produce(ratePerSecond);
  await fleet.untilStored(ratePerSecond);
  await sleep(settleMs);
  const before = { count: await fleet.log.count(), ms: performance.now() };
  const busy = await measureCost(workers, shards, () => sleep(steadyMs));
  const after = { count: await fleet.log.count(), ms: performance.now() };
  const mebibytes = average(workers.map(({ pid }) => processMemory(pid).mebibytes));
  await fleet.untilDelivered();
  const latenciesMs = (await fleet.log.all()).map(
    ({ envelope, storedMs }) => storedMs - Number(envelope.approximateArrivalMs),
  );
  const row = {
    shards,
    'records/s': (after.count - before.count) / ((after.ms - before.ms) / 1_000),
    'worker CPU %': busy.workersCpuPercent / workers.length,
    'idle CPU %': idle.workersCpuPercent / workers.length,
    'worker MiB': mebibytes,
    'idle MiB': idleMebibytes,
    'writes/min per lease': busy.writesPerLeaseMinute,
    'idle writes': idle.writesPerLeaseMinute,
    'heartbeats/min per worker': busy.beatsPerWorkerMinute,
    'p50 ms': percentile(latenciesMs, 0.5),
    'p99 ms': percentile(latenciesMs, 0.99),
  };
  printTable('Leases: three workers under a steady load', [row]);
}

/** CPU time of the workers, and writes from their metrics. */
async function measureCost(
  workers: readonly LeaseConsumer[],
  shards: number,
  time: () => Promise<void>,
): Promise<Cost> {
  const own = workers.map(({ pid }) => pid);
  const before = await countWrites(workers);
  const [ownBefore, startedMs] = [cpuSeconds(own), performance.now()];
  await time();
  const seconds = (performance.now() - startedMs) / 1_000;
  const ownAfter = cpuSeconds(own);
  const after = await countWrites(workers);
  const beats = after.beats - before.beats;
  const leaseWrites = after.all - before.all - beats;
  return {
    workersCpuPercent: ((ownAfter - ownBefore) / seconds) * 100,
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
