/** Parents and children of shards. Parents come first, in the stream and in all lists here. */

import { compareText } from '@windlass/base';
import { isShardEnd } from './checkpoint.ts';
import type { Shard, ShardLease } from './types.ts';

/** IDs of the parents, sorted. The parents may no longer be in the stream. */
export function listParentIds(shard: Shard): readonly string[] {
  return [shard.parentShardId, shard.adjacentParentShardId].filter((id) => id !== null).toSorted();
}

/** The shards that this one was split or merged into, sorted by ID. Empty while it is open. */
export function findChildren(
  lease: Pick<ShardLease, 'leaseKey'>,
  shards: readonly Shard[],
): readonly Shard[] {
  return shards
    .filter((shard) => listParentIds(shard).includes(lease.leaseKey))
    .toSorted((left, right) => compareText(left.shardId, right.shardId));
}

/**
 * Whether this parent was read to the end: its lease is at SHARD_END, or was deleted. A lease is created
 * together with those of its parents (missing-leases.ts), and deleted after its children were started
 * (finished-leases.ts). So a parent without a lease is finished.
 */
function isParentFinished(
  parentShardId: string,
  leases: ReadonlyMap<string, Pick<ShardLease, 'checkpoint'>>,
): boolean {
  const parent = leases.get(parentShardId);
  return parent === undefined || isShardEnd(parent.checkpoint);
}

/** The leases that can be read now, sorted by key. They aren't finished, but all their parents are. */
export function filterRunnable<Some extends ShardLease>(leases: readonly Some[]): readonly Some[] {
  const byKey = new Map(leases.map((lease) => [lease.leaseKey, lease]));
  return leases
    .filter(
      (lease) =>
        !isShardEnd(lease.checkpoint) &&
        lease.parentShardIds.every((parent) => isParentFinished(parent, byKey)),
    )
    .toSorted((left, right) => compareText(left.leaseKey, right.leaseKey));
}

/**
 * Parents first. Compares the IDs, because Kinesis numbers the shards in the order of their creation. Starting
 * sequence numbers contain the time: after two quick reshards, a child can have a lower one than its parent.
 */
export function compareShards(left: Shard, right: Shard): number {
  return compareText(left.shardId, right.shardId);
}
