import { hash } from 'node:crypto';
import type { PutRecordsCommandInput, PutRecordsCommandOutput } from '@aws-sdk/client-kinesis';
import { assert, required } from '@windlass/base';
import {
  connectKinesis,
  type KinesisConnection,
  pollingSource,
  type ShardRecord,
  streamDirectory,
} from '@windlass/kinesis';
import { createStream, must, reshardTo, type Stream } from '@windlass/kinesis/testing';
import { disaggregate, type Shard, type UserRecord } from '@windlass/stream-model';
import {
  eventually,
  type OwnServer,
  ownServer,
  type RunningKinesis,
  startKinesis,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parsePayload } from './payload.ts';
import { type ProduceOptions, produce } from './produce.ts';

let own: OwnServer<RunningKinesis>;
let connection: KinesisConnection;

beforeAll(async () => {
  own = await ownServer(startKinesis, {});
  connection = connect();
});

afterAll(async () => {
  connection.close();
  await own.drop();
});

const md5 = (bytes: Uint8Array) => hash('md5', bytes, 'buffer');

/** A change of a stream takes a second, but much longer on a busy machine. */
const wait = { deadlineMs: 120_000, signal: new AbortController().signal };
vi.setConfig({ testTimeout: 300_000 });

const defaults: Omit<ProduceOptions, 'streamName'> = {
  runId: 'run',
  keysCount: 100,
  ratePerSecond: null,
  aggregateCount: 1,
  payloadBytes: 100,
  recordsMax: 5_000,
  lanesCount: 4,
};

function connect(): KinesisConnection {
  return connectKinesis({
    region: own.current().region,
    endpoint: own.current().url,
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  });
}

async function newStream(streamName: string, shardCount: number): Promise<Stream> {
  const stream = { connection, directory: streamDirectory(connection, { streamName }) };
  must(await createStream(stream, shardCount, wait));
  return stream;
}

/** The numbers of each key. Parents come before their children, and each shard is in its order. */
async function numbersByKey(stream: Stream): Promise<Map<string, number[]>> {
  const numbers = new Map<string, number[]>();
  const source = pollingSource(connection, stream.directory);
  const shards = must(await stream.directory.listShards(wait));
  // A child has a higher ID than its parents.
  const perShard = await Promise.all(shards.map(readShard));
  for (const record of perShard.flat()) {
    const payload = parsePayload(record.data);
    assert(payload !== null && payload.key === record.partitionKey, 'a record of the producer');
    numbers.set(payload.key, [...(numbers.get(payload.key) ?? []), payload.number]);
  }
  return numbers;

  async function readShard({ shardId }: Shard) {
    const reader = source.open({ shardId, from: { kind: 'trim-horizon' } });
    const records: ShardRecord[] = [];
    for (;;) {
      const read = await reader.next(wait.signal);
      assert(read.kind === 'records', JSON.stringify(read));
      records.push(...read.records);
      if (read.isEnd || (read.records.length === 0 && read.millisBehindLatest === 0)) break;
    }
    return records.flatMap((record): UserRecord[] => {
      return [...disaggregate(record.data, md5)].flatMap((part): UserRecord[] => {
        if (part.kind === 'record') return [part.record];
        const partitionKey = required(record.partitionKey, 'the partition key');
        return part.kind === 'plain' ? [{ ...record, partitionKey, explicitHashKey: null }] : [];
      });
    });
  }
}

function countUp(counts: ReadonlyMap<string, number>): Map<string, number[]> {
  return new Map(
    [...counts].map(([key, count]) => [key, Array.from({ length: count }, (_, n) => n)]),
  );
}

describe('produce', () => {
  it.each([1, 20])(
    'stores each number of each key once and in order, %i in a record, while shards change',
    async (aggregateCount) => {
      const streamName = `reshards-${aggregateCount}`;
      const stream = await newStream(streamName, 3);
      const ending = new AbortController();
      const options = { ...defaults, streamName, aggregateCount, ratePerSecond: 500 };
      const onProgress = vi.fn<(records: number) => void>();
      const unlimited = { ...options, recordsMax: null };
      const producing = produce(connection, unlimited, ending.signal, onProgress);
      const steps: number[] = [];
      const onStep = (shardCount: number) => steps.push(shardCount);
      expect(must(await reshardTo(stream, 10, { ...wait, onStep })).openShardCount).toBe(10);
      expect(must(await reshardTo(stream, 4, { ...wait, onStep })).openShardCount).toBe(4);
      expect(steps).toEqual([6, 10, 5, 4]);
      await eventually(() => expect(onProgress.mock.lastCall?.[0]).toBeGreaterThan(500));
      ending.abort();
      const report = must(await producing);
      expect(report.records).toBeGreaterThan(500);
      expect(report.kinesisRecords).toBeLessThanOrEqual(report.records);
      const read = await numbersByKey(stream);
      expect(read).toEqual(countUp(report.counts));
    },
  );

  it('retries only the failed entries, and keeps the order of each key', async () => {
    const streamName = 'rejects';
    const stream = await newStream(streamName, 2);
    const rejecting = connect();
    const sizes = rejectEverySecond(rejecting);
    // A small number, because the stand-in gets slower with each put.
    const options = { ...defaults, streamName, recordsMax: 600 };
    const report = must(await produce(rejecting, options, wait.signal));
    rejecting.close();
    expect(report).toMatchObject({ records: 600 });
    expect(report.repeated).toBeGreaterThan(150);
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(600 + report.repeated);
    expect(await numbersByKey(stream)).toEqual(countUp(report.counts));
  });
});

/**
 * The stand-in has no limits. So this rejects every second entry of each call, and only sends the
 * others. Returns the sizes of the calls.
 */
function rejectEverySecond({ client }: KinesisConnection): readonly number[] {
  const sizes: number[] = [];
  client.middlewareStack.add(
    (next, context) => async (args) => {
      if (context.commandName !== 'PutRecordsCommand') return next(args);
      const given = args.input as PutRecordsCommandInput;
      const entries = given.Records ?? [];
      sizes.push(entries.length);
      const kept = { ...given, Records: entries.filter((_, index) => index % 2 === 0) };
      const response = await next({ ...args, input: kept });
      const output = response.output as PutRecordsCommandOutput;
      const stored = [...(output.Records ?? [])];
      const rejected = { ErrorCode: 'ProvisionedThroughputExceededException' };
      const Records = entries.map((_, index) => (index % 2 === 0 ? stored.shift() : rejected));
      return { ...response, output: Object.assign({}, output, { Records }) };
    },
    { step: 'initialize', name: 'rejectEverySecond' },
  );
  return sizes;
}
