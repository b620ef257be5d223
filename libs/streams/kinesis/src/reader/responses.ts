/** Converts the responses of GetRecords and the events of SubscribeToShard to our own types. */
import type {
  GetRecordsOutput,
  ChildShard as SdkChildShard,
  _Record as SdkRecord,
  SubscribeToShardEvent,
} from '@aws-sdk/client-kinesis';
import {
  findNumber,
  findText,
  findTimeMs,
  requireDigits,
  requireField,
  requireText,
} from '../calls/fields.ts';
import type { ChildShard, ShardRead, ShardRecord } from './types.ts';

/** One response or event. */
export type Page = {
  readonly records: readonly ShardRecord[];
  /** Null if unknown. */
  readonly millisBehindLatest: number | null;
  /** The next iterator, or the continuation sequence number. Null alone doesn't prove the end. */
  readonly next: string | null;
  readonly childShards: readonly ChildShard[];
};

/** @throws if a required field is missing or invalid */
export function parseRecordsResponse(sdk: GetRecordsOutput): Page {
  return toPage(sdk, findText(sdk.NextShardIterator, 'NextShardIterator'));
}

/** @throws if a required field is missing or invalid */
export function parseEvent(sdk: SubscribeToShardEvent): Page {
  return toPage(sdk, findText(sdk.ContinuationSequenceNumber, 'ContinuationSequenceNumber'));
}

function toPage(sdk: GetRecordsOutput | SubscribeToShardEvent, next: string | null): Page {
  return {
    // A missing list isn't an empty one: `next` would skip its records.
    records: requireField(sdk.Records, 'Records', Array.isArray).map(toShardRecord),
    millisBehindLatest: findNumber(sdk.MillisBehindLatest),
    next,
    childShards: toChildShards(sdk.ChildShards ?? []),
  };
}

/** The end of a shard has child shards and no next position, as KCL also requires. */
export function isLastPage({ childShards, next }: Page): boolean {
  return next === null && childShards.length > 0;
}

/** The page shows neither the end, nor where to continue. */
export function isIncomplete({ childShards, next, records }: Page): boolean {
  return next === null && childShards.length === 0 && records.length === 0;
}

/** There are no more records for now. If the shard was closed before the request, there never will be. */
export function isIdle({ millisBehindLatest, records }: Page): boolean {
  return records.length === 0 && millisBehindLatest === 0;
}

function toShardRecord(sdk: SdkRecord): ShardRecord {
  return {
    sequenceNumber: requireDigits(sdk.SequenceNumber, 'SequenceNumber'),
    approximateArrivalMs: findTimeMs(sdk.ApproximateArrivalTimestamp),
    partitionKey: findText(sdk.PartitionKey, 'PartitionKey'),
    data: requireField(sdk.Data, 'Data', (data) => data instanceof Uint8Array),
  };
}

function toChildShards(sdk: readonly SdkChildShard[]): readonly ChildShard[] {
  return sdk
    .map((child) => ({
      shardId: requireText(child.ShardId, 'ShardId'),
      parentShardIds: (child.ParentShards ?? []).toSorted(),
      startingHashKey: requireDigits(child.HashKeyRange?.StartingHashKey, 'StartingHashKey'),
      endingHashKey: requireDigits(child.HashKeyRange?.EndingHashKey, 'EndingHashKey'),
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
    (sum, { data, partitionKey }) => sum + data.length + (partitionKey?.length ?? 0),
    0,
  );
}
