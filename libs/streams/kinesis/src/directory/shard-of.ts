import type { Shard as SdkShard } from '@aws-sdk/client-kinesis';
import { required } from '@windlass/base';
import type { Shard } from '@windlass/stream-model';

/** If Kinesis leaves a field out, the stand-in may return null instead. */
export function toShard(sdkShard: SdkShard): Shard {
  return {
    shardId: required(sdkShard.ShardId, 'ShardId'),
    parentShardId: sdkShard.ParentShardId ?? null,
    adjacentParentShardId: sdkShard.AdjacentParentShardId ?? null,
    startingHashKey: required(sdkShard.HashKeyRange?.StartingHashKey, 'StartingHashKey'),
    endingHashKey: required(sdkShard.HashKeyRange?.EndingHashKey, 'EndingHashKey'),
    startingSequenceNumber: required(
      sdkShard.SequenceNumberRange?.StartingSequenceNumber,
      'StartingSequenceNumber',
    ),
    endingSequenceNumber: sdkShard.SequenceNumberRange?.EndingSequenceNumber ?? null,
  };
}
