/** Calculates delivery gaps and latencies from the times of stored records. Pure. */
import { checkPositions } from '@windlass/testkit/streams';
import type { ProducedRecord } from '@windlass/tool-streams';
import { percentile } from '../parts/statistics.ts';

export type Window = { readonly fromMs: number; readonly toMs: number };

/** A pause between two records of a shard. */
export type Gap = { readonly ms: number; readonly endMs: number };

/**
 * For each shard, the longest time without a stored record, if it overlaps the window. Shards
 * without later records are left out. All records are stored in the end, so there was nothing to
 * wait for.
 */
export function findLongestGaps(
  stored: readonly ProducedRecord[],
  shards: ReadonlySet<string>,
  { fromMs, toMs }: Window,
): ReadonlyMap<string, Gap> {
  const found = new Map<string, Gap>();
  const newestMs = new Map<string, number>();
  for (const { shardId, storedMs } of stored) {
    const beforeMs = newestMs.get(shardId);
    newestMs.set(shardId, storedMs);
    if (beforeMs === undefined || !shards.has(shardId)) continue;
    const ms = storedMs - beforeMs;
    const isInWindow = storedMs >= fromMs && beforeMs <= toMs;
    if (isInWindow && ms > (found.get(shardId)?.ms ?? -1)) {
      found.set(shardId, { ms, endMs: storedMs });
    }
  }
  return found;
}

export type Latencies = { readonly p50Ms: number; readonly p99Ms: number };

/** From the time when the producer made a record until JetStream has stored it. */
export function computeEndToEndLatencies(stored: readonly ProducedRecord[]): Latencies {
  const ms = stored.map(({ madeMs, storedMs }) => storedMs - madeMs);
  return { p50Ms: percentile(ms, 0.5), p99Ms: percentile(ms, 0.99) };
}

/** The number of different records, and what is wrong with their order. */
export function countRecords(stored: readonly ProducedRecord[]) {
  return { records: new Set(stored.map(({ name }) => name)).size, ...checkPositions(stored) };
}
