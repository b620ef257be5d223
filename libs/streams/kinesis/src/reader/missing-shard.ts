/**
 * Checks why Kinesis doesn't know a shard. If the retention has deleted it, this is its end, and
 * unread records are lost. If the stream is gone, this must not look like an end. The list of
 * shards shows which it is.
 */
import { findChildren, listParentIds, type Shard } from '@windlass/stream-model';
import type { KinesisFailure } from '../calls/failure.ts';
import type { StreamDirectory } from '../directory/types.ts';
import type { ShardEnd } from './responses.ts';
import type { ChildShard } from './types.ts';

/** Timeout for the list of shards. */
const listDeadlineMs = 30_000;

export type MissingShard =
  | ({ readonly kind: 'end' } & ShardEnd)
  | { readonly kind: 'failed'; readonly failure: KinesisFailure }
  | { readonly kind: 'aborted' };

/** @param failure the `not-found` error of the call */
export async function checkMissingShard(
  directory: StreamDirectory,
  shardId: string,
  failure: KinesisFailure,
  signal: AbortSignal,
): Promise<MissingShard> {
  const listed = await directory.listShards({ deadlineMs: listDeadlineMs, signal });
  if (signal.aborted) return { kind: 'aborted' };
  if (!listed.ok) return { kind: 'failed', failure: listed.error };
  if (listed.value.some((shard) => shard.shardId === shardId)) return { kind: 'failed', failure };
  return { kind: 'end', childShards: findChildShards(shardId, listed.value), isExpired: true };
}

/** Sorted by ID. */
export function findChildShards(shardId: string, shards: readonly Shard[]): readonly ChildShard[] {
  return findChildren({ leaseKey: shardId }, shards).map((shard) => ({
    shardId: shard.shardId,
    parentShardIds: listParentIds(shard),
    startingHashKey: shard.startingHashKey,
    endingHashKey: shard.endingHashKey,
  }));
}
