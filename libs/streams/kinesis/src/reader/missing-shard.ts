/**
 * Checks why Kinesis doesn't know a shard. If the retention has deleted it, this is its end, and
 * unread records are lost. If the stream is gone, this must not look like an end. The list of
 * shards shows which it is.
 */
import { coversHashRange, findChildren, listParentIds, type Shard } from '@windlass/stream-model';
import type { KinesisFailure } from '../calls/failure.ts';
import type { StreamDirectory } from '../directory/types.ts';
import type { ShardEnd } from './responses.ts';
import type { ChildShard } from './types.ts';

/** Timeout for the list of shards. */
export const listDeadlineMs = 30_000;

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
  // An incomplete list doesn't prove that the shard is gone.
  if (!coversHashRange(listed.value).ok) return { kind: 'failed', failure };
  return { kind: 'end', childShards: findChildShards(shardId, listed.value), isExpired: true };
}

/** Null unless the list shows that the shard is closed. */
export function findChildrenIfClosed(
  shardId: string,
  shards: readonly Shard[],
): readonly ChildShard[] | null {
  const shard = shards.find((each) => each.shardId === shardId);
  if (shard === undefined || shard.endingSequenceNumber === null) return null;
  return findChildShards(shardId, shards);
}

/** Sorted by ID. */
function findChildShards(shardId: string, shards: readonly Shard[]): readonly ChildShard[] {
  return findChildren({ leaseKey: shardId }, shards).map((shard) => ({
    shardId: shard.shardId,
    parentShardIds: listParentIds(shard),
    startingHashKey: shard.startingHashKey,
    endingHashKey: shard.endingHashKey,
  }));
}
