/**
 * The interface for reading one shard. Behind it can be polling, enhanced fan-out or a simulation.
 * It doesn't know about leases, checkpoints or aggregated records.
 */
import type { KinesisFailure } from '../calls/failure.ts';

export type Position =
  | { readonly kind: 'trim-horizon' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'at-timestamp'; readonly timestampMs: number }
  /** Starts with this record. */
  | { readonly kind: 'at-sequence'; readonly sequenceNumber: string }
  /** Starts after this record. */
  | { readonly kind: 'after-sequence'; readonly sequenceNumber: string };

export type ShardRecord = {
  readonly sequenceNumber: string;
  /** By the clock of Kinesis, in ms since 1970. Null if unknown. */
  readonly approximateArrivalMs: number | null;
  /** Null if the producer gave none, which the distribution strategy AUTO allows. */
  readonly partitionKey: string | null;
  /** Unchanged, so aggregated records are still aggregated. */
  readonly data: Uint8Array;
};

export type ChildShard = {
  readonly shardId: string;
  /** One after a split, two after a merge. Sorted. */
  readonly parentShardIds: readonly string[];
  readonly startingHashKey: string;
  readonly endingHashKey: string;
};

export type ShardRead =
  | {
      readonly kind: 'records';
      /** In the order of the shard, and after the records of the previous read. Often empty. */
      readonly records: readonly ShardRecord[];
      /** How far the reader is behind the end of the shard. 0: no more records. Null: unknown. */
      readonly millisBehindLatest: number | null;
      /**
       * All records before this time have been returned. By the clock of Kinesis, in ms since 1970.
       * Null if unknown, or if the reader isn't at the end of the shard.
       */
      readonly readUntilMs: number | null;
      /** True: the shard has ended. Further reads return the same, without records. */
      readonly isEnd: boolean;
      /** Only with isEnd, sorted by ID. If Kinesis returns none, list the shards. */
      readonly childShards: readonly ChildShard[];
      /** Only with isEnd: the retention has deleted the shard before it was read completely. */
      readonly isExpired: boolean;
    }
  /** The next read waits automatically, with increasing delays. */
  | { readonly kind: 'throttled'; readonly refusals: number; readonly message: string }
  /** All retries have failed. The next read continues from the same position, after a delay. */
  | { readonly kind: 'failed'; readonly failure: KinesisFailure }
  /** The caller's signal has aborted. The next read continues from the same position. */
  | { readonly kind: 'aborted' };

export type ShardReader = {
  readonly shardId: string;
  /**
   * Waits until the limits and delays allow a call, and returns the next records. Never rejects
   * because of Kinesis or the network. One call at a time.
   *
   * @param recordsMax only for polling: the events of a subscription can't be limited
   */
  readonly next: (signal: AbortSignal, recordsMax?: number) => Promise<ShardRead>;
  /** Releases its resources, such as a subscription. Don't call next() after this. */
  readonly close: () => void;
};

export type OpenShard = { readonly shardId: string; readonly from: Position };

/** The shards of one stream. open() makes no call to Kinesis. The first read does. */
export type ShardSource = {
  /** Expected size of the first read, if nothing is known about the shard. */
  readonly firstReadBytes: number;
  readonly open: (shard: OpenShard) => ShardReader;
};
