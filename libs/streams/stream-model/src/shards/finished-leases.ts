/**
 * Finds the leases that can be deleted. The rules are those of KCL's LeaseCleanupManager:
 *
 * - A finished lease is deleted when all its children have leases and were started (they are past
 *   TRIM_HORIZON and AT_TIMESTAMP), and the leases of its own parents are deleted. So if a parent's lease is
 *   at SHARD_END and a child has no lease, the child was never started. missing-leases.ts relies on this.
 * - If a shard is no longer in the stream (its retention is over), its lease is deleted when this is certain:
 *   the list of shards covers all hash keys, and has none of the shard's parents (otherwise, the list is
 *   older than the shard). Each open shard must also be covered by a lease, its own or that of an ancestor.
 *   Otherwise, the rest of the stream would be read from the initial position of a new application, and not
 *   from its beginning.
 */

import { compareText } from '@windlass/base';
import { isShardEnd, Sentinel } from './checkpoint.ts';
import { coversHashRange } from './hash-range.ts';
import { compareShards, listParentIds } from './lineage.ts';
import type { Shard, ShardLease } from './types.ts';

export type LeaseToDelete = {
  readonly leaseKey: string;
  readonly reason: 'finished' | 'gone';
};

/** Delete them in this order: parents first. `shards` must be the complete list. */
export function listLeasesToDelete(
  leases: readonly ShardLease[],
  shards: readonly Shard[],
): readonly LeaseToDelete[] {
  const listed = new Map(shards.map((shard) => [shard.shardId, shard]));
  const remaining = new Map(leases.map((lease) => [lease.leaseKey, lease]));
  const childIds = childIdsByParent(shards);
  const mayBeGone = coversHashRange(shards).ok && areOpenShardsCovered(listed, remaining);
  const deletions: LeaseToDelete[] = [];
  for (const lease of sortOldestFirst(leases, listed)) {
    const reason = findReasonToDelete(lease);
    if (reason === null) continue;
    deletions.push({ leaseKey: lease.leaseKey, reason });
    remaining.delete(lease.leaseKey);
  }
  return deletions;

  function findReasonToDelete(lease: ShardLease): LeaseToDelete['reason'] | null {
    // A lease that is its own parent replaces a row that can't be read. Skip it: an error would block all others.
    if (lease.parentShardIds.includes(lease.leaseKey)) return null;
    // The children according to the lease and to the stream. Either of them can be updated first.
    const children = [
      ...new Set([...lease.childShardIds, ...(childIds.get(lease.leaseKey) ?? [])]),
    ];
    if (isShardEnd(lease.checkpoint) && haveChildrenStarted(lease, children, remaining))
      return 'finished';
    const isGone =
      mayBeGone &&
      !listed.has(lease.leaseKey) &&
      !lease.parentShardIds.some((id) => listed.has(id)) &&
      children.every((id) => remaining.has(id) || !listed.has(id));
    return isGone ? 'gone' : null;
  }
}

/** Calculated once for all leases. With thousands of shards, a search for each lease would take seconds. */
function childIdsByParent(shards: readonly Shard[]): ReadonlyMap<string, readonly string[]> {
  const children = new Map<string, string[]>();
  for (const shard of shards) {
    for (const parentId of listParentIds(shard)) {
      const siblings = children.get(parentId) ?? [];
      siblings.push(shard.shardId);
      children.set(parentId, siblings);
    }
  }
  return children;
}

function haveChildrenStarted(
  lease: ShardLease,
  children: readonly string[],
  remaining: ReadonlyMap<string, ShardLease>,
): boolean {
  if (children.length === 0) return false;
  if (lease.parentShardIds.some((id) => remaining.has(id))) return false;
  return children.every((id) => {
    const child = remaining.get(id);
    return child !== undefined && hasStarted(child);
  });
}

function hasStarted(lease: ShardLease): boolean {
  const { sequenceNumber } = lease.checkpoint;
  return sequenceNumber !== Sentinel.TrimHorizon && sequenceNumber !== Sentinel.AtTimestamp;
}

function areOpenShardsCovered(
  listed: ReadonlyMap<string, Shard>,
  leases: ReadonlyMap<string, ShardLease>,
): boolean {
  const covered = new Map<string, boolean>();
  for (const shard of [...listed.values()].toSorted(compareShards)) {
    const byParent = listParentIds(shard).some((id) => covered.get(id) === true);
    covered.set(shard.shardId, leases.has(shard.shardId) || byParent);
  }
  return [...listed.values()].every(
    (shard) => shard.endingSequenceNumber !== null || covered.get(shard.shardId) === true,
  );
}

/**
 * Leases of shards that are no longer listed come first, because these shards are older than all others. A parent
 * comes before its children, because Kinesis numbers the shards in the order of their creation.
 */
function sortOldestFirst(
  leases: readonly ShardLease[],
  listed: ReadonlyMap<string, Shard>,
): readonly ShardLease[] {
  return leases.toSorted((left, right) => {
    const [leftShard, rightShard] = [listed.get(left.leaseKey), listed.get(right.leaseKey)];
    if (leftShard !== undefined && rightShard !== undefined) {
      return compareShards(leftShard, rightShard);
    }
    if (leftShard === rightShard) return compareText(left.leaseKey, right.leaseKey);
    return leftShard === undefined ? -1 : 1;
  });
}
