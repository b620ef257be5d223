/** Where the workers would start to read now. A trial (read-trial.ts) reads from there. */
import type { OpenShard, Position } from '@windlass/kinesis';
import {
  filterRunnable,
  type Lease,
  listLeasesToCreate,
  type Shard,
  unownedLease,
} from '@windlass/stream-model';
import { computeStartPosition, type StartContext } from '../shard/positions.ts';

/** Lists the shards that can be read now, including those whose leases are still missing. */
export function listShardStarts(
  shards: readonly Shard[],
  leases: readonly Lease[],
  context: StartContext,
): readonly OpenShard[] {
  const missing = listLeasesToCreate({ shards, leases, initialPosition: context.initial });
  const planned = missing.ok ? missing.value.map(unownedLease) : [];
  const listedIds = new Set(shards.map(({ shardId }) => shardId));
  const starts = filterRunnable([...leases, ...planned])
    .filter(({ leaseKey }) => listedIds.has(leaseKey))
    .map((lease) => ({
      shardId: lease.leaseKey,
      from: limitToPresent(computeStartPosition(lease, context), context.serviceMs),
    }));
  if (starts.length > 0) return starts;
  // There is no work, for example because the leases are damaged. Still check the permissions.
  return shards.map(({ shardId }) => ({ shardId, from: { kind: 'latest' } }));
}

/** Kinesis rejects a time in the future. */
function limitToPresent(position: Position, serviceMs: number | null): Position {
  const isFuture =
    position.kind === 'at-timestamp' && position.timestampMs > (serviceMs ?? Infinity);
  return isFuture ? { kind: 'latest' } : position;
}
