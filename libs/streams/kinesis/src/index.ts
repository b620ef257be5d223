/**
 * Amazon Kinesis Data Streams: the connection, the shards of a stream, and reading one shard.
 *
 * Read next: reader/types.ts (the interface for consumers), then reader/polling-reader.ts and
 * fan-out/fan-out-reader.ts (the implementations).
 */
export { callRepeatedly, type RepeatedCall, type SendOptions } from './calls/call.ts';
export { failureOf, type KinesisFailure, type KinesisFailureKind } from './calls/failure.ts';
export { systemTiming, type Timing } from './calls/timing.ts';
export {
  connectKinesis,
  type KinesisConnection,
  type KinesisConnectionOptions,
} from './connection.ts';
export {
  type StreamAddress,
  streamNameOf,
  streamRegionOf,
} from './directory/stream-address.ts';
export { type StreamOptions, streamDirectory } from './directory/stream-directory.ts';
export type {
  ShardListFilter,
  StreamDirectory,
  StreamStatus,
  StreamSummary,
  WaitOptions,
} from './directory/types.ts';
export { type FanOutOptions, fanOutSource } from './fan-out/fan-out-reader.ts';
export type { FanOutConsumer } from './fan-out/registration.ts';
export {
  defaultSubscribePacing,
  SubscribePacing,
  type SubscribePacingSettings,
} from './fan-out/subscribe-pacing.ts';
export {
  defaultPacing,
  type PacedAnswer,
  type PacingSettings,
  ShardPacing,
} from './pacing/shard-pacing.ts';
export { type PollingOptions, pollingSource } from './reader/polling-reader.ts';
export type {
  ChildShard,
  OpenShard,
  Position,
  ShardRead,
  ShardReader,
  ShardRecord,
  ShardSource,
} from './reader/types.ts';
