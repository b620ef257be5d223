/** Lists the shards of a stream, creates and describes streams, and waits until they are ACTIVE. */
import {
  CreateStreamCommand,
  DescribeStreamSummaryCommand,
  type DescribeStreamSummaryOutput,
  ListShardsCommand,
  type ListShardsCommandInput,
  type ListShardsOutput,
  type Shard as SdkShard,
} from '@aws-sdk/client-kinesis';
import { assert, fail, formatDuration, ok, type Result } from '@windlass/base';
import type { Shard } from '@windlass/stream-model';
import { callsUntil, toTimeout } from '../calls/call.ts';
import type { KinesisFailure } from '../calls/failure.ts';
import { findText, findTimeMs, requireDigits, requireField, requireText } from '../calls/fields.ts';
import { systemTiming } from '../calls/timing.ts';
import type { KinesisConnection } from '../connection.ts';
import { getStreamName, type StreamAddress, streamAddress } from './stream-address.ts';
import type { StreamDirectory, StreamSummary, WaitOptions } from './types.ts';

export type StreamOptions = {
  /** Name or ARN. */
  readonly streamName: string;
  /** Shards per page, 1 to 10,000. Default: 1,000, as in Kinesis, which is about 100 KB. */
  readonly pageSize?: number;
};

/** With 1,000 shards each, this is more than an account can have. Prevents endless paging. */
const pagesMax = 200;
const defaultPageSize = 1_000;
/** A stream changes within seconds. DescribeStreamSummary allows 20 calls per second. */
const activePollMs = 250;

type Directory = {
  readonly client: KinesisConnection['client'];
  readonly address: StreamAddress;
  readonly pageSize: number;
};

export function streamDirectory(
  { client }: KinesisConnection,
  options: StreamOptions,
): StreamDirectory {
  const { pageSize = defaultPageSize, streamName } = options;
  const address = streamAddress(streamName);
  const directory: Directory = { client, address, pageSize };
  return {
    address,
    streamName: getStreamName(streamName),
    listShards: (wait) => listShards(directory, wait),
    ensure: (shardCount, wait) => ensure(directory, shardCount, wait),
    describe: (wait) => describe(directory, wait),
    whenActive: (wait) => whenActive(directory, wait),
  };
}

async function listShards(
  { address, client, pageSize }: Directory,
  options: WaitOptions,
): Promise<Result<readonly Shard[], KinesisFailure>> {
  const { call, leftMs } = callsUntil(options);
  const first: ListShardsCommandInput = { ...address, MaxResults: pageSize };
  const shards = new Map<string, Shard>();
  let input = first;
  for (let pages = 1; pages <= pagesMax; pages += 1) {
    if (leftMs() <= 0) return fail(toTimeout('deadline', options.deadlineMs));
    const page = await call((sendOptions) =>
      client.send(new ListShardsCommand(input), sendOptions).then(parseShardPage),
    );
    if (!page.ok && page.error.kind === 'expired-token') {
      // The token of a page expires after 300 s. Start the list again.
      shards.clear();
      input = first;
      continue;
    }
    if (!page.ok) return page;
    for (const shard of page.value.shards) shards.set(shard.shardId, shard);
    const NextToken = page.value.nextToken;
    if (NextToken === null) {
      return ok([...shards.values()].toSorted((a, b) => (a.shardId < b.shardId ? -1 : 1)));
    }
    // The token includes the stream's name, so Kinesis rejects a request with both.
    input = { ...('StreamARN' in address ? address : {}), NextToken, MaxResults: pageSize };
  }
  return fail({ kind: 'invalid', message: `ListShards returned more than ${pagesMax} pages` });
}

async function ensure(
  { address, client }: Directory,
  shardCount: number,
  options: WaitOptions,
): Promise<Result<null, KinesisFailure>> {
  assert(
    'StreamName' in address,
    'only a stream of this account can be created: pass its name, not an ARN',
  );
  const command = new CreateStreamCommand({ ...address, ShardCount: shardCount });
  const { call } = callsUntil(options);
  const response = await call((sendOptions) => client.send(command, sendOptions));
  return response.ok || response.error.kind === 'conflict' ? ok(null) : response;
}

function describe(
  { address, client }: Directory,
  options: WaitOptions,
): Promise<Result<StreamSummary, KinesisFailure>> {
  const command = new DescribeStreamSummaryCommand(address);
  const { call } = callsUntil(options);
  return call((sendOptions) => client.send(command, sendOptions).then(parseStreamSummary));
}

async function whenActive(
  directory: Directory,
  { deadlineMs, signal }: WaitOptions,
): Promise<Result<StreamSummary, KinesisFailure>> {
  const { leftMs } = callsUntil({ deadlineMs, signal });
  while (leftMs() > 0) {
    const summary = await describe(directory, { deadlineMs: leftMs(), signal });
    if (!summary.ok || summary.value.status === 'ACTIVE') return summary;
    if (summary.value.status === 'DELETING') {
      return fail({ kind: 'conflict', message: 'the stream is being deleted' });
    }
    await systemTiming.sleep(Math.min(activePollMs, leftMs()), signal);
  }
  const message = `the stream is not ACTIVE after ${formatDuration(deadlineMs)}`;
  return fail({ kind: 'deadline', message });
}

function parseStreamSummary(response: DescribeStreamSummaryOutput): StreamSummary {
  const sdk = requireField(response.StreamDescriptionSummary, 'StreamDescriptionSummary');
  return {
    streamName: requireText(sdk.StreamName, 'StreamName'),
    streamArn: requireText(sdk.StreamARN, 'StreamARN'),
    status: requireText(sdk.StreamStatus, 'StreamStatus'),
    openShardCount: requireField(sdk.OpenShardCount, 'OpenShardCount', Number.isInteger),
    retentionHours: requireField(
      sdk.RetentionPeriodHours,
      'RetentionPeriodHours',
      Number.isInteger,
    ),
    createdMs: requireField(findTimeMs(sdk.StreamCreationTimestamp), 'StreamCreationTimestamp'),
  };
}

type ShardPage = { readonly shards: readonly Shard[]; readonly nextToken: string | null };

function parseShardPage(sdk: ListShardsOutput): ShardPage {
  return {
    // Optional for AWS. But if it counted as empty, the shards of this page would look expired.
    shards: requireField(sdk.Shards, 'Shards', Array.isArray).map(toShard),
    nextToken: findText(sdk.NextToken, 'NextToken'),
  };
}

function toShard(sdk: SdkShard): Shard {
  const { HashKeyRange: keys, SequenceNumberRange: numbers } = sdk;
  const shardId = requireText(sdk.ShardId, 'ShardId');
  return {
    shardId,
    parentShardId: findParentId(shardId, sdk.ParentShardId, 'ParentShardId'),
    adjacentParentShardId: findParentId(
      shardId,
      sdk.AdjacentParentShardId,
      'AdjacentParentShardId',
    ),
    startingHashKey: requireDigits(keys?.StartingHashKey, 'StartingHashKey'),
    endingHashKey: requireDigits(keys?.EndingHashKey, 'EndingHashKey'),
    // Not checked further, because their values are never parsed.
    startingSequenceNumber: requireField(numbers?.StartingSequenceNumber, 'StartingSequenceNumber'),
    endingSequenceNumber: numbers?.EndingSequenceNumber ?? null,
  };
}

/** A parent is older than its child. In a cycle of parents, the leases would wait forever. */
function findParentId(shardId: string, value: string | undefined, name: string): string | null {
  const parentId = findText(value, name);
  return parentId === null ? null : requireField(parentId, name, (id) => id < shardId);
}
