/** Compares the records that were written with those that were delivered. Pure. */
import { checkPositions, type PlacedRecord } from '@windlass/testkit/streams';

/** A record that a KCL worker has processed, or that our worker has stored in JetStream. */
export type Delivery = PlacedRecord & {
  readonly by: 'kcl' | 'windlass';
  /** This machine's wall clock. */
  readonly atMs: number;
};

export type DeliveryReport = {
  readonly written: number;
  readonly byKcl: number;
  readonly byWindlass: number;
  /** Records that weren't delivered. */
  readonly missing: readonly string[];
  /** Records that KCL workers have processed more than once. */
  readonly twiceByKcl: number;
  /** Records that are in JetStream more than once. Must be 0. */
  readonly twiceByWindlass: number;
  /** Records that are in JetStream before an earlier one of their shard. Must be 0. */
  readonly outOfOrder: number;
  /** Records that were delivered by both. */
  readonly byBoth: number;
};

/** @param written names of all records */
export function compareDeliveries(
  written: readonly string[],
  deliveries: readonly Delivery[],
): DeliveryReport {
  const got = new Set(deliveries.map(({ name }) => name));
  const kcl = listIds(deliveries, 'kcl');
  const kclOnce = new Set(kcl);
  const windlassOnce = new Set(listIds(deliveries, 'windlass'));
  const { doubled, outOfOrder } = checkPositions(deliveries.filter(({ by }) => by === 'windlass'));
  return {
    written: written.length,
    byKcl: kclOnce.size,
    byWindlass: windlassOnce.size,
    missing: written.filter((name) => !got.has(name)).toSorted(),
    twiceByKcl: kcl.length - kclOnce.size,
    twiceByWindlass: doubled,
    outOfOrder,
    byBoth: [...kclOnce].filter((id) => windlassOnce.has(id)).length,
  };
}

function listIds(deliveries: readonly Delivery[], by: Delivery['by']): readonly string[] {
  return deliveries
    .filter((each) => each.by === by)
    .map(({ sequenceNumber, shardId, subSequenceNumber }) =>
      [shardId, sequenceNumber, subSequenceNumber].join(':'),
    );
}

export type DeliveryGap = { readonly shardId: string; readonly ms: number };

/**
 * The longest time without a delivery for each shard, between two times. This is an upper limit,
 * because a shard may have had no records. Sorted, the longest first.
 */
export function findDeliveryGaps(
  deliveries: readonly Delivery[],
  shardIds: readonly string[],
  fromMs: number,
  toMs: number,
): readonly DeliveryGap[] {
  return shardIds
    .map((shardId) => {
      const times = deliveries
        .filter((each) => each.shardId === shardId && each.atMs > fromMs && each.atMs < toMs)
        .map(({ atMs }) => atMs)
        .toSorted((a, b) => a - b);
      const gaps = [...times, toMs].map((atMs, index) => atMs - (times[index - 1] ?? fromMs));
      return { shardId, ms: gaps.reduce((longest, ms) => Math.max(longest, ms), 0) };
    })
    .toSorted((a, b) => b.ms - a.ms || (a.shardId < b.shardId ? -1 : 1));
}

/** Rows of the table: their attributes as JSON values. */
export type TableRows = ReadonlyMap<string, Readonly<Record<string, unknown>>>;

/** Marks that have disappeared from their rows, or with them, as `row attribute`. */
export function lostMarks(marked: TableRows, now: TableRows): readonly string[] {
  return [...marked]
    .flatMap(([key, attributes]) =>
      Object.entries(attributes)
        .filter(([name, value]) => JSON.stringify(now.get(key)?.[name]) !== JSON.stringify(value))
        .map(([name]) => `${key} ${name}`),
    )
    .toSorted();
}
