/** The shards of a stream, in types without the SDK, so that a simulation can use them. */
import type { Result } from '@windlass/base';
import type { Shard } from '@windlass/stream-model';
import type { KinesisFailure } from '../calls/failure.ts';
import type { StreamAddress } from './stream-address.ts';

export type StreamSummary = {
  readonly streamName: string;
  readonly streamArn: string;
  /** CREATING, ACTIVE, UPDATING, DELETING, or a value that AWS adds. */
  readonly status: string;
  readonly openShardCount: number;
  readonly retentionHours: number;
  readonly createdMs: number;
};

export type WaitOptions = {
  /** For all pages, retries and delays together. */
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
};

export type StreamDirectory = {
  readonly streamName: string;
  /** Identifies the stream in requests. */
  readonly address: StreamAddress;
  /**
   * Returns all open and closed shards, sorted by ID, or an error. Kinesis responds from a
   * cache, so new shards can be missing for a while. @windlass/stream-model checks whether a list
   * covers all hash keys.
   */
  readonly listShards: (options: WaitOptions) => Promise<Result<readonly Shard[], KinesisFailure>>;
  /** Creates the stream, which takes seconds. An existing one keeps its number of shards. */
  readonly ensure: (
    shardCount: number,
    options: WaitOptions,
  ) => Promise<Result<null, KinesisFailure>>;
  readonly describe: (options: WaitOptions) => Promise<Result<StreamSummary, KinesisFailure>>;
  /** Waits for ACTIVE. Fails with `not-found`, or `conflict` if the stream is being deleted. */
  readonly whenActive: (options: WaitOptions) => Promise<Result<StreamSummary, KinesisFailure>>;
};
