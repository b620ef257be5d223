/**
 * Each record has a hash key of 128 bits, and each hash key belongs to one open shard. If a list of shards
 * doesn't cover all hash keys, it was read during a change, and must not be used.
 */
import { fail, ok, type Result } from '@windlass/base';
import { compareShards, listParentIds } from './lineage.ts';
import type { Shard } from './types.ts';

export const hashKeyMax = 2n ** 128n - 1n;

/** True for decimal digits that `toHashRange` accepts. */
export function isHashKey(text: string): boolean {
  return /^\d{1,39}$/.test(text) && BigInt(text) <= hashKeyMax;
}

export type HashRange = { readonly start: bigint; readonly end: bigint };

export type CoverageProblem = {
  readonly kind: 'hole' | 'overlap' | 'bad-range' | 'missing-parent';
  /** The first hash key that no shard has (hole) or two shards have (overlap), or where the faulty shard starts. */
  readonly hashKey: string;
  /** For logs. */
  readonly message: string;
};

type NamedRange = HashRange & { readonly shardId: string };

/**
 * Whether the open shards have each hash key from 0 to 2^128 - 1 exactly once, and their parents lead to
 * all closed shards.
 */
export function coversHashRange(shards: readonly Shard[]): Result<null, CoverageProblem> {
  const open = shards.filter((shard) => shard.endingSequenceNumber === null);
  const coverage = covers(open, { start: 0n, end: hashKeyMax });
  return coverage.ok ? checkParents(shards) : coverage;
}

/** Closed shards are found through their children. A shard that no child names would never be read. */
function checkParents(shards: readonly Shard[]): Result<null, CoverageProblem> {
  const listedIds = new Set(shards.map(({ shardId }) => shardId));
  const parentIds = new Set(shards.flatMap(listParentIds));
  for (const shard of shards) {
    if (shard.endingSequenceNumber === null || parentIds.has(shard.shardId)) continue;
    const successor = findSuccessor(shard, shards);
    if (successor === undefined) continue;
    // The shard's own child may have expired first.
    const hasExpiredParent = listParentIds(successor).some((id) => !listedIds.has(id));
    if (hasExpiredParent) continue;
    const message = `${successor.shardId} follows ${shard.shardId}, but doesn't name it as a parent`;
    return fail({ kind: 'missing-parent', hashKey: successor.startingHashKey, message });
  }
  return ok(null);
}

/** The next shard that was created for any of this shard's hash keys. */
function findSuccessor(shard: Shard, shards: readonly Shard[]): Shard | undefined {
  const range = toHashRange(shard);
  return shards
    .filter((other) => compareShards(other, shard) > 0 && overlap(range, toHashRange(other)))
    .toSorted(compareShards)[0];
}

/** Whether the shards have each hash key of the range exactly once, and no others. */
export function covers(shards: readonly Shard[], whole: HashRange): Result<null, CoverageProblem> {
  const ranges = shards
    .map((shard): NamedRange => ({ shardId: shard.shardId, ...toHashRange(shard) }))
    .toSorted((left, right) => Number(left.start - right.start));
  let next = whole.start;
  let before: NamedRange | null = null;
  for (const range of ranges) {
    const problem = problemAt(range, next, before);
    if (problem !== null) return fail(problem);
    next = range.end + 1n;
    before = range;
  }
  if (next === whole.end + 1n) return ok(null);
  return fail(
    next <= whole.end ? hole(next, whole.end, before, null) : beyond(whole.end + 1n, before),
  );
}

/** Converts the strings of a shard or a lease. */
export function toHashRange(range: Pick<Shard, 'startingHashKey' | 'endingHashKey'>): HashRange {
  return { start: BigInt(range.startingHashKey), end: BigInt(range.endingHashKey) };
}

/** Both ends are inclusive, as in Kinesis. */
export function overlap(left: HashRange, right: HashRange): boolean {
  return left.start <= right.end && right.start <= left.end;
}

function problemAt(
  range: NamedRange,
  next: bigint,
  before: NamedRange | null,
): CoverageProblem | null {
  if (range.end < range.start || range.start < 0n) {
    const message = `${range.shardId} has an invalid range: ${range.start} to ${range.end}`;
    return { kind: 'bad-range', hashKey: String(range.start), message };
  }
  if (range.start > next) return hole(next, range.start - 1n, before, range);
  if (range.start === next) return null;
  const other = before === null ? 'which is before the range' : `and so does ${before.shardId}`;
  const message = `${range.shardId} has hash key ${range.start}, ${other}`;
  return { kind: 'overlap', hashKey: String(range.start), message };
}

function hole(
  start: bigint,
  end: bigint,
  before: NamedRange | null,
  after: NamedRange | null,
): CoverageProblem {
  const neighbours = [
    ...(before === null ? [] : [`after ${before.shardId}`]),
    ...(after === null ? [] : [`before ${after.shardId}`]),
  ];
  const where = neighbours.length === 0 ? '' : ` (${neighbours.join(', ')})`;
  const message = `no shard has the hash keys ${start} to ${end}${where}`;
  return { kind: 'hole', hashKey: String(start), message };
}

function beyond(hashKey: bigint, last: NamedRange | null): CoverageProblem {
  const message = `${last?.shardId ?? 'a shard'} has hash keys from ${hashKey}, beyond the range`;
  return { kind: 'bad-range', hashKey: String(hashKey), message };
}
