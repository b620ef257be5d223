import type { Shard as SdkShard } from '@aws-sdk/client-kinesis';
import { required } from '@windlass/base';
import type { Shard } from '@windlass/stream-model';

/** If Kinesis leaves a field out, the stand-in may return null instead. */
export function toShard(given: SdkShard): Shard {
  return {
    shardId: required(given.ShardId, 'ShardId'),
    parentShardId: given.ParentShardId ?? null,
    adjacentParentShardId: given.AdjacentParentShardId ?? null,
    startingHashKey: required(given.HashKeyRange?.StartingHashKey, 'StartingHashKey'),
    endingHashKey: required(given.HashKeyRange?.EndingHashKey, 'EndingHashKey'),
    startingSequenceNumber: required(
      given.SequenceNumberRange?.StartingSequenceNumber,
      'StartingSequenceNumber',
    ),
    endingSequenceNumber: given.SequenceNumberRange?.EndingSequenceNumber ?? null,
  };
}
