/**
 * Amazon Kinesis Data Streams: the connection, the shards of a stream, and reading one shard.
 *
 * Read next: reader/types.ts (the interface for consumers), then reader/polling-reader.ts and
 * fan-out/fan-out-reader.ts (the implementations).
 */
export { callWithRetries } from './calls/call.ts';
export { type KinesisFailure } from './calls/failure.ts';
export { systemTiming, type Timing } from './calls/timing.ts';
export {
  connectKinesis,
  type KinesisConnection,
  type KinesisConnectionOptions,
} from './connection.ts';
export { findStreamRegion, getStreamName } from './directory/stream-address.ts';
export { streamDirectory } from './directory/stream-directory.ts';
export type { StreamDirectory, StreamSummary } from './directory/types.ts';
export { fanOutSource } from './fan-out/fan-out-reader.ts';
export type { FanOutConsumer } from './fan-out/registration.ts';

export { pollingSource } from './reader/polling-reader.ts';
export type { OpenShard, Position, ShardRead, ShardReader, ShardRecord } from './reader/types.ts';
