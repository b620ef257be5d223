/** Converts records and child shards of the SDK to our own types. */
import type { ChildShard as SdkChildShard, _Record as SdkRecord } from '@aws-sdk/client-kinesis';
import { required } from '@windlass/base';
import type { ChildShard, ShardRead, ShardRecord } from './types.ts';

export function toShardRecord(sdk: SdkRecord): ShardRecord {
  return {
    sequenceNumber: required(sdk.SequenceNumber, 'SequenceNumber'),
    approximateArrivalMs: sdk.ApproximateArrivalTimestamp?.getTime() ?? 0,
    partitionKey: required(sdk.PartitionKey, 'PartitionKey'),
    data: required(sdk.Data, 'Data'),
  };
}

export function toChildShards(sdk: readonly SdkChildShard[]): readonly ChildShard[] {
  return sdk
    .map((child) => ({
      shardId: required(child.ShardId, 'ShardId'),
      parentShardIds: (child.ParentShards ?? []).toSorted(),
      startingHashKey: required(child.HashKeyRange?.StartingHashKey, 'StartingHashKey'),
      endingHashKey: required(child.HashKeyRange?.EndingHashKey, 'EndingHashKey'),
    }))
    .toSorted((left, right) => (left.shardId < right.shardId ? -1 : 1));
}

export type ShardEnd = Pick<Extract<ShardRead, { kind: 'records' }>, 'childShards' | 'isExpired'>;

export const notEnded: ShardEnd = { childShards: [], isExpired: false };

/** The result of a read at the end of the shard. */
export function endRead({ childShards, isExpired }: ShardEnd): ShardRead {
  const nothing = { records: [], millisBehindLatest: 0, readUntilMs: null };
  return { kind: 'records', ...nothing, isEnd: true, childShards, isExpired };
}

/** Size of data and partition keys. Assumes ASCII keys, which is almost always true. */
export function countBytes(records: readonly ShardRecord[]): number {
  return records.reduce(
    (sum, { data, partitionKey }) => sum + data.length + partitionKey.length,
    0,
  );
}
