/** Calculates the progress and the gaps of a shard from its deliveries. Pure. */

/** Records `from` to `to` of a shard, without `to`, which were processed at a wall clock time. */
export type Delivery = { readonly atMs: number; readonly from: number; readonly to: number };

/** The number of records before the first missing one, and how many came again. */
export function countRecords(deliveries: readonly Delivery[]): {
  records: number;
  repeated: number;
} {
  let records = 0;
  let repeated = 0;
  for (const { from, to } of deliveries) {
    if (from > records) break;
    repeated += Math.min(to, records) - from;
    records = Math.max(records, to);
  }
  return { records, repeated };
}

/** The longest time between two deliveries of new records that ended after `sinceMs`. */
export function findLongestGapMs(deliveries: readonly Delivery[], sinceMs: number): number {
  let longestMs = 0;
  let newest: Delivery | null = null;
  for (const delivery of deliveries) {
    if (newest !== null && delivery.to <= newest.to) continue;
    const ms = delivery.atMs - (newest ?? delivery).atMs;
    if (delivery.atMs > sinceMs) longestMs = Math.max(longestMs, ms);
    newest = delivery;
  }
  return longestMs;
}

/** When the first record after the first `count` records was delivered. Infinity: never. */
export function findDeliveredMs(deliveries: readonly Delivery[], count: number): number {
  return deliveries.find(({ to }) => to > count)?.atMs ?? Number.POSITIVE_INFINITY;
}
