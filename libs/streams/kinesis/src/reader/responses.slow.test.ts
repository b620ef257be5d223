/** The proxy removes or damages each field that we read from Kinesis, one at a time. */
import { newUuid } from '@windlass/base';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemTiming } from '../calls/timing.ts';
import { connectKinesis } from '../connection.ts';
import { streamDirectory } from '../directory/stream-directory.ts';
import { fanOutSource } from '../fan-out/fan-out-reader.ts';
import { must, splitShard } from '../testing/change-shards.ts';
import { quickPacing, texts, trimHorizon } from '../testing/fan-out.ts';
import { startFaultProxy } from '../testing/fault-proxy.ts';
import { decodeTexts, type Harness, putNumbered, startHarness, wait } from '../testing/harness.ts';
import { checkMissingShard } from './missing-shard.ts';
import { pollingSource } from './polling-reader.ts';
import type { ShardRead, ShardReader } from './types.ts';

/** A closed shard with three records. */
const shardId = 'shardId-000000000000';
let harness: Harness;
let streamName: string;
const cleanups: (() => Promise<void>)[] = [];

beforeAll(async () => {
  harness = await startHarness();
  const directory = await harness.createStream(1);
  streamName = directory.streamName;
  await putNumbered(harness, streamName, ['key'], 0, 3);
  must(await splitShard({ connection: harness.direct, directory }, shardId, wait));
});

afterAll(async () => {
  await Promise.all(cleanups.map((cleanUp) => cleanUp()));
  await harness.drop();
});

describe.concurrent('a reader', () => {
  const recordFields = [
    ['Records.PartitionKey', { partitionKey: null }],
    ['Records.ApproximateArrivalTimestamp', { approximateArrivalMs: null }],
    ['MillisBehindLatest', { millisBehindLatest: null, readUntilMs: null }],
  ] as const;

  it.each([
    ...recordFields.map((row) => ['GetRecords', ...row] as const),
    ...recordFields.map((row) => ['SubscribeToShard', ...row] as const),
  ])('delivers the records of %s without %s', async (action, path, expected) => {
    const { reader } = await connect(action, { [path]: undefined });
    const reads = await readUntil(reader, (all) => listTexts(all).length >= 3);
    expect(listTexts(reads)).toEqual(texts(3));
    const last = reads.findLast((read) => read.kind === 'records');
    expect({ ...last, ...last?.records[0] }).toMatchObject(expected);
  });

  it.each([
    ['GetRecords', ['NextShardIterator']],
    ['GetRecords', ['ChildShards']],
    ['GetRecords', ['NextShardIterator', 'ChildShards']],
    ['GetRecords', ['ChildShards.ParentShards']],
    ['SubscribeToShard', ['ContinuationSequenceNumber', 'ChildShards']],
  ])('finds the end after the last record if %s lacks %j', async (action, paths) => {
    const fields = Object.fromEntries(paths.map((path) => [path, undefined]));
    const { reader } = await connect(action, fields);
    const reads = await readUntil(reader, (all) => all.some(isEnd));
    expect(listTexts(reads)).toEqual(texts(3));
    expect(reads.at(-1)).toMatchObject({ childShards: { length: 2 }, isExpired: false });
  });

  it.each([
    ['GetRecords', 'NextShardIterator'],
    ['SubscribeToShard', 'ContinuationSequenceNumber'],
  ])("doesn't end a closed shard in a gap if %s lacks %s", async (action, path) => {
    const gap = { Records: [], MillisBehindLatest: 5_000, ChildShards: undefined };
    const { reader } = await connect(action, { ...gap, [path]: undefined });
    const isIncomplete = (read: ShardRead) =>
      read.kind === 'failed' && read.failure.message.includes('neither');
    // By the second attempt, the reader has seen that the shard is closed.
    const reads = await readUntil(
      reader,
      (all) => all.some(isEnd) || all.filter(isIncomplete).length === 2,
    );
    expect(reads.filter(isEnd)).toEqual([]);
  });

  it.each([
    ['GetShardIterator', 'ShardIterator', undefined],
    ['GetRecords', 'Records', undefined],
    ['GetRecords', 'Records.Data', undefined],
    ['GetRecords', 'Records.SequenceNumber', undefined],
    ['GetRecords', 'Records.SequenceNumber', 'SHARD_END'],
    ['GetRecords', 'Records.PartitionKey', 7],
    ['GetRecords', 'ChildShards.ShardId', undefined],
    ['GetRecords', 'ChildShards.HashKeyRange.StartingHashKey', undefined],
    ['GetRecords', 'ChildShards.HashKeyRange.EndingHashKey', undefined],
    ['SubscribeToShard', 'Records', undefined],
    ['SubscribeToShard', 'Records.Data', undefined],
    ['SubscribeToShard', 'Records.SequenceNumber', undefined],
    ['DescribeStreamConsumer', 'ConsumerDescription', undefined],
    ['DescribeStreamConsumer', 'ConsumerDescription.ConsumerARN', undefined],
    ['DescribeStreamConsumer', 'ConsumerDescription.ConsumerStatus', undefined],
  ])('reports %s with %s = %s, and then skips nothing', async (action, path, value) => {
    const { proxy, reader } = await connect(action, { [path]: value });
    const isReport = (read: ShardRead) =>
      read.kind === 'failed' && read.failure.message.includes(getName(path));
    const before = await readUntil(reader, (all) => all.some(isReport));
    proxy.setRule(() => null);
    const after = await readUntil(reader, (all) => listTexts([...before, ...all]).length >= 3);
    expect(listTexts([...before, ...after])).toEqual(texts(3));
  });
});

describe.concurrent('the directory', () => {
  it.each([
    ['Shards', undefined],
    ['Shards.ShardId', undefined],
    ['Shards.ParentShardId', shardId],
    ['Shards.HashKeyRange.StartingHashKey', undefined],
    ['Shards.HashKeyRange.EndingHashKey', undefined],
    ['Shards.HashKeyRange.EndingHashKey', 'last'],
    ['Shards.SequenceNumberRange.StartingSequenceNumber', undefined],
  ])('returns an error for a list with %s = %s', async (path, value) => {
    const { directory } = await connect('ListShards', { [path]: value });
    expect(await directory.listShards(wait)).toMatchObject(toError(path));
  });

  it.each([
    'Shards',
    'NextToken',
    'Shards.ParentShardId',
    'Shards.AdjacentParentShardId',
    'Shards.SequenceNumberRange.EndingSequenceNumber',
  ])("doesn't take a shard for expired if the list lacks %s", async (path) => {
    const { directory } = await connect('ListShards', { [path]: undefined });
    const failure = { kind: 'not-found', message: 'no such consumer' } as const;
    const checked = await checkMissingShard(
      directory,
      'shardId-000000000002',
      failure,
      wait.signal,
    );
    expect(checked.kind).toBe('failed');
  });

  it.each([
    'StreamDescriptionSummary',
    'StreamDescriptionSummary.StreamName',
    'StreamDescriptionSummary.StreamARN',
    'StreamDescriptionSummary.StreamStatus',
    'StreamDescriptionSummary.OpenShardCount',
    'StreamDescriptionSummary.RetentionPeriodHours',
    'StreamDescriptionSummary.StreamCreationTimestamp',
  ])('returns an error without %s', async (path) => {
    const { directory } = await connect('DescribeStreamSummary', { [path]: undefined });
    expect(await directory.describe(wait)).toMatchObject(toError(path));
  });

  it('accepts a new status', async () => {
    const fields = { 'StreamDescriptionSummary.StreamStatus': 'WARMING' };
    const { directory } = await connect('DescribeStreamSummary', fields);
    expect(must(await directory.describe(wait)).status).toBe('WARMING');
  });
});

/** Each test has its own proxy. Pages have two shards or records, so each list needs two. */
async function connect(action: string, fields: Readonly<Record<string, unknown>>) {
  const { region, url } = harness.server();
  const proxy = await startFaultProxy(url);
  proxy.setRule((called) => (called === action ? { kind: 'replace', fields } : null));
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const connection = connectKinesis({ region, endpoint: proxy.url, credentials });
  const directory = streamDirectory(connection, { streamName, pageSize: 2 });
  const over = new AbortController();
  const source = action.startsWith('Get')
    ? pollingSource(connection, directory, {
        pacing: { callsPerSecondMax: 100, idlePauseMs: 0, recordsPerCallMax: 2 },
        timing: { ...systemTiming, random: { next: () => 0 } },
      })
    : fanOutSource(connection, directory, {
        consumer: { kind: 'named', name: newUuid() },
        pacing: quickPacing,
        signal: over.signal,
      });
  const reader = source.open({ shardId, from: trimHorizon });
  cleanups.push(async () => {
    over.abort();
    reader.close();
    connection.close();
    await proxy.close();
  });
  return { directory, proxy, reader };
}

/** Also counts the conflicts until the stand-in notices that a subscription was closed. */
const readsMax = 300;

async function readUntil(reader: ShardReader, isDone: (reads: readonly ShardRead[]) => boolean) {
  const reading = new AbortController();
  const reads: ShardRead[] = [];
  while (!isDone(reads)) {
    if (reads.length === readsMax) throw new Error(`last read: ${JSON.stringify(reads.at(-1))}`);
    reads.push(await reader.next(reading.signal));
  }
  reading.abort();
  return reads;
}

function listTexts(reads: readonly ShardRead[]): string[] {
  return reads.flatMap((read) => (read.kind === 'records' ? decodeTexts(read.records) : []));
}

function isEnd(read: ShardRead): boolean {
  return read.kind === 'records' && read.isEnd;
}

function getName(path: string): string {
  return path.slice(path.lastIndexOf('.') + 1);
}

function toError(path: string) {
  return { ok: false, error: { message: expect.stringContaining(getName(path)) } };
}
