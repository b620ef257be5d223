/** Changes the shards of a stream, and waits until the stream is ACTIVE again. */
import {
  MergeShardsCommand,
  SplitShardCommand,
  UpdateShardCountCommand,
} from '@aws-sdk/client-kinesis';
import { assert, fail, type Result } from '@windlass/base';
import { callsUntil, type Send } from '../calls/call.ts';
import type { KinesisFailure } from '../calls/failure.ts';
import type { KinesisConnection } from '../connection.ts';
import type { StreamDirectory, StreamSummary, WaitOptions } from '../directory/types.ts';
import { reshardSteps } from './reshard-steps.ts';

export type Stream = {
  readonly connection: KinesisConnection;
  readonly directory: StreamDirectory;
};

type Changed = Result<StreamSummary, KinesisFailure>;

/** Creates the stream if it doesn't exist. An existing stream isn't changed. */
export async function createStream(
  { directory }: Stream,
  shardCount: number,
  options: WaitOptions,
): Promise<Changed> {
  const created = await directory.ensure(shardCount, options);
  return created.ok ? directory.whenActive(options) : created;
}

/**
 * Changes the number of open shards, in steps that Kinesis allows. The deadline is for each step.
 * Kinesis takes about 30 s per 10 shards.
 */
export async function reshardTo(
  stream: Stream,
  shardCount: number,
  options: WaitOptions & { readonly onStep?: (shardCount: number) => void },
): Promise<Changed> {
  const { client } = stream.connection;
  let summary = await stream.directory.whenActive(options);
  if (!summary.ok) return summary;
  for (const target of reshardSteps(summary.value.openShardCount, shardCount)) {
    const command = new UpdateShardCountCommand({
      StreamName: stream.directory.streamName,
      TargetShardCount: target,
      ScalingType: 'UNIFORM_SCALING',
    });
    summary = await change(stream, (sendOptions) => client.send(command, sendOptions), options);
    if (!summary.ok) return summary;
    options.onStep?.(target);
  }
  return summary;
}

/** Splits an open shard in the middle of its hash keys. */
export async function splitShard(
  stream: Stream,
  shardId: string,
  options: WaitOptions,
): Promise<Changed> {
  const listed = await stream.directory.listShards(options);
  if (!listed.ok) return listed;
  const shard = listed.value.find((each) => each.shardId === shardId);
  if (shard === undefined) return fail({ kind: 'not-found', message: `no shard ${shardId}` });
  const middle = (BigInt(shard.startingHashKey) + BigInt(shard.endingHashKey) + 1n) / 2n;
  const command = new SplitShardCommand({
    StreamName: stream.directory.streamName,
    ShardToSplit: shardId,
    NewStartingHashKey: middle.toString(),
  });
  const { client } = stream.connection;
  return change(stream, (sendOptions) => client.send(command, sendOptions), options);
}

/** Merges two open shards with adjacent hash keys. */
export function mergeShards(
  stream: Stream,
  shardId: string,
  adjacentShardId: string,
  options: WaitOptions,
): Promise<Changed> {
  const command = new MergeShardsCommand({
    StreamName: stream.directory.streamName,
    ShardToMerge: shardId,
    AdjacentShardToMerge: adjacentShardId,
  });
  const { client } = stream.connection;
  return change(stream, (sendOptions) => client.send(command, sendOptions), options);
}

async function change<Output>(
  { directory }: Stream,
  send: Send<Output>,
  options: WaitOptions,
): Promise<Changed> {
  const sent = await callsUntil(options).call(send);
  return sent.ok ? directory.whenActive(options) : sent;
}

/** For callers that expect success. @throws AssertionError with the message of the failure */
export function must<Value>(result: Result<Value, { readonly message: string }>): Value {
  assert(result.ok, result.ok ? '' : result.error.message);
  return result.value;
}
