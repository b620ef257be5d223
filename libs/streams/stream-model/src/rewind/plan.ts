/**
 * Plans the writes that move all checkpoints of an application to one position.
 *
 * Every shard that is still in the stream gets a lease at that position, even if it was finished
 * long ago, or hasn't been started. So the result doesn't depend on what an interrupted rewind has
 * left, and a paused worker finds no lease to create. Children wait for their parents as always.
 */
import { fail, ok, type Result } from '@windlass/base';
import { type Lease, unownedLease } from '../leases/lease.ts';
import type { RewindRow } from '../rows/index.ts';
import { atTimestamp, type Checkpoint, shardEnd, trimHorizon } from '../shards/checkpoint.ts';
import { coversHashRange } from '../shards/hash-range.ts';
import { compareShards, listParentIds } from '../shards/lineage.ts';
import type { Shard } from '../shards/types.ts';

type RewindInput = {
  /** All shards of the stream, open and closed. */
  readonly shards: readonly Shard[];
  readonly leases: readonly Lease[];
  /** The generation of the last rewind, complete or not. 0 if there was none. */
  readonly lastGeneration: number;
  readonly position: RewindRow['position'];
  /** By the clock of Kinesis, in milliseconds since 1970. */
  readonly nowMs: number;
};

type LeaseReset = {
  /** null: the shard has no lease. */
  readonly before: Lease | null;
  readonly after: Lease;
  /** How far the shard has been read. Without a lease, this is SHARD_END or TRIM_HORIZON. */
  readonly progress: Checkpoint;
};

export type RewindPlan = Pick<RewindRow, 'generation' | 'position'> & {
  /** Write them in this order, parents first: a parent without a lease counts as finished. */
  readonly resets: readonly LeaseReset[];
  /** Leases of shards that are no longer in the stream. Delete them last. */
  readonly expired: readonly Lease[];
};

/** The error is a message for the operator. */
export function planRewind(input: RewindInput): Result<RewindPlan, string> {
  const { lastGeneration, leases, nowMs, position } = input;
  const shards = input.shards.toSorted(compareShards);
  const problem = findProblem(shards, leases);
  if (problem !== null) return fail(problem);

  // A time, unlike a count, also increases if the metadata table was deleted.
  const generation = Math.max(lastGeneration + 1, Math.floor(nowMs / 1_000));
  const checkpoint = position.kind === 'trim-horizon' ? trimHorizon : atTimestamp;
  const byKey = new Map(leases.map((lease) => [lease.leaseKey, lease]));
  const ancestorIds = findAncestorsOfLeases(shards, byKey);
  const resets = shards.map((shard): LeaseReset => {
    const before = byKey.get(shard.shardId) ?? null;
    // A former owner can write if the counter is the one that it remembers. So a lease that may
    // have existed before starts far above its old counters.
    const counter = before === null ? generation : before.counter + 1;
    const withoutLease = ancestorIds.has(shard.shardId) ? shardEnd : trimHorizon;
    return {
      before,
      after: { ...buildLease(shard, checkpoint), counter },
      progress: before?.checkpoint ?? withoutLease,
    };
  });
  const listedIds = new Set(shards.map(({ shardId }) => shardId));
  const expired = leases.filter(({ leaseKey }) => !listedIds.has(leaseKey));
  return ok({ generation, position, resets, expired });
}

/** @param shards parents first */
function findProblem(shards: readonly Shard[], leases: readonly Lease[]): string | null {
  const retry = 'Wait until the reshard has finished, and try again.';
  const coverage = coversHashRange(shards);
  if (!coverage.ok) return `The list of shards is incomplete (${coverage.error.message}). ${retry}`;
  const newestId = shards.at(-1)?.shardId ?? '';
  for (const { leaseKey, parentShardIds } of leases) {
    if (leaseKey > newestId) return `${leaseKey} has a lease, but isn't listed yet. ${retry}`;
    // A lease that is its own parent replaces a row that can't be read.
    if (parentShardIds.includes(leaseKey)) {
      return `The lease of ${leaseKey} can't be read. Repair or delete its row, and try again.`;
    }
  }
  return null;
}

/** @param shards parents first */
function findAncestorsOfLeases(
  shards: readonly Shard[],
  leases: ReadonlyMap<string, Lease>,
): ReadonlySet<string> {
  const ancestorIds = new Set<string>();
  for (const shard of shards.toReversed()) {
    if (!leases.has(shard.shardId) && !ancestorIds.has(shard.shardId)) continue;
    for (const parentId of listParentIds(shard)) ancestorIds.add(parentId);
  }
  return ancestorIds;
}

function buildLease(shard: Shard, checkpoint: Checkpoint): Lease {
  return unownedLease({
    leaseKey: shard.shardId,
    checkpoint,
    parentShardIds: listParentIds(shard),
    startingHashKey: shard.startingHashKey,
    endingHashKey: shard.endingHashKey,
  });
}
