/**
 * Checks the records in JetStream: each one is stored exactly once, in the order of their shard,
 * and a child's records come after those of its parents. Pure.
 */

export type PlacedRecord = {
  readonly shardId: string;
  readonly sequenceNumber: string;
  readonly subSequenceNumber: number;
  /** Identifies the content. A producer that retries a request puts it at two positions. */
  readonly name: string;
};

type PositionProblems = {
  /** Records that a consumer has stored more than once, with the same sequence number. */
  readonly doubled: number;
  /** Records that are stored before an earlier record of the same shard. */
  readonly outOfOrder: number;
};

export type StoredProblems = PositionProblems & {
  /** Records that were put, but aren't stored. */
  readonly missing: number;
  /** Children with a record before the last one of a parent, as `child before parent`. */
  readonly early: readonly string[];
};

type ShardWithParents = {
  readonly shardId: string;
  readonly parentShardId: string | null;
  readonly adjacentParentShardId: string | null;
};

/**
 * @param stored all stored records, in JetStream's order
 * @param written names of all records that were put
 * @param shards all shards that the stream has had
 */
export function checkStored(
  stored: readonly PlacedRecord[],
  written: readonly string[],
  shards: readonly ShardWithParents[],
): StoredProblems {
  const names = new Set(stored.map(({ name }) => name));
  const missing = written.filter((name) => !names.has(name)).length;
  return { missing, ...checkPositions(stored), early: findEarlyChildren(stored, shards) };
}

/** Finds duplicates and wrong orders, for callers that don't know what was put. */
export function checkPositions(stored: readonly PlacedRecord[]): PositionProblems {
  const positions = new Set<string>();
  const newest = new Map<string, PlacedRecord>();
  let doubled = 0;
  let outOfOrder = 0;
  for (const record of stored) {
    const { sequenceNumber, shardId, subSequenceNumber } = record;
    const id = `${shardId} ${sequenceNumber} ${subSequenceNumber}`;
    const before = newest.get(shardId);
    if (positions.has(id)) doubled += 1;
    else if (before !== undefined && !isAfter(record, before)) outOfOrder += 1;
    positions.add(id);
    newest.set(shardId, record);
  }
  return { doubled, outOfOrder };
}

function isAfter(record: PlacedRecord, before: PlacedRecord): boolean {
  const [own, other] = [BigInt(record.sequenceNumber), BigInt(before.sequenceNumber)];
  return own === other ? record.subSequenceNumber > before.subSequenceNumber : own > other;
}

function findEarlyChildren(
  stored: readonly PlacedRecord[],
  shards: readonly ShardWithParents[],
): string[] {
  const first = new Map<string, number>();
  const last = new Map<string, number>();
  for (const [at, { shardId }] of stored.entries()) {
    if (!first.has(shardId)) first.set(shardId, at);
    last.set(shardId, at);
  }
  return shards.flatMap(({ adjacentParentShardId, parentShardId, shardId }) => {
    const begin = first.get(shardId) ?? Number.POSITIVE_INFINITY;
    return [parentShardId, adjacentParentShardId].flatMap((parent) =>
      parent !== null && begin < (last.get(parent) ?? -1) ? [`${shardId} before ${parent}`] : [],
    );
  });
}
