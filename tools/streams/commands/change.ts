/** Changes the number of shards or workers, and prints the metadata before and after. */
import { formatCount } from '@windlass/base';
import { maxLeasesPerWorker } from '@windlass/stream-model';
import {
  type Fleet,
  readShardCount,
  readWorkerCount,
  scaleShards,
  scaleWorkers,
  untilSettled,
} from '../fleet/scenarios.ts';
import { showMetadata } from './open.ts';
import { print, seconds } from './print.ts';

/** Null leaves a number unchanged. Returns exit code 0 when the fleet has the expected maximum. */
export async function change(
  fleet: Fleet,
  desired: { readonly shards: number | null; readonly workers: number | null },
): Promise<number> {
  const [shardsBefore, workersBefore] = await Promise.all([
    readShardCount(fleet),
    readWorkerCount(fleet),
  ]);
  const shards = desired.shards ?? shardsBefore;
  const workers = desired.workers ?? workersBefore;
  const expected = maxLeasesPerWorker(shards, workers);
  await showMetadata(fleet, 'before:');
  print(
    `${formatCount(shardsBefore, 'shard')} and ${formatCount(workersBefore, 'worker')} → ${shards} and ${workers}: expected ` +
      `max_leases_per_worker = min(80, ceil(${shards} / ${workers})) = ${expected}`,
  );
  const startedMs = performance.now();
  if (workers !== workersBefore) await scaleWorkers(fleet, workers);
  if (shards !== shardsBefore) await scaleShards(fleet, shards);
  const changedMs = performance.now() - startedMs;
  const settled = await untilSettled(fleet, shards, workers);
  await showMetadata(fleet, 'after:');
  print(
    `✓ ${settled.max}: changed in ${seconds(changedMs)}, agreed ${seconds(settled.agreedMs)} later, ` +
      `balanced ${seconds(settled.balancedMs)} later`,
  );
  return 0;
}
