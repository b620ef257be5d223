import { UpdateShardCountCommand } from '@aws-sdk/client-kinesis';
import { assert } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { streamDirectory } from '../directory/stream-directory.ts';
import type { StreamDirectory } from '../directory/types.ts';
import { mergeShards, must, splitShard } from '../testing/change-shards.ts';
import type { FaultRule } from '../testing/fault-proxy.ts';
import {
  decodeTexts,
  type Harness,
  putNumbered,
  readAll,
  startHarness,
  wait,
} from '../testing/harness.ts';
import { pollingSource } from './polling-reader.ts';
import type { ShardRead, ShardReader, ShardSource } from './types.ts';

let harness: Harness;

/** These waits take about a second, but much longer on a busy machine. */
const longWait = { deadlineMs: 60_000 } as const;
vi.setConfig({ testTimeout: 300_000 });

beforeAll(async () => {
  harness = await startHarness();
});

afterAll(() => harness.drop());

beforeEach(() => harness.proxy.setRule(() => null));

const trimHorizon = { kind: 'trim-horizon' } as const;
const keys = Array.from({ length: 40 }, (_, index) => `key-${index}`);

async function shardIds(directory: StreamDirectory): Promise<readonly string[]> {
  return must(await directory.listShards(wait)).map(({ shardId }) => shardId);
}

function proxiedSource({ streamName }: StreamDirectory): ShardSource {
  return pollingSource(harness.proxied, streamDirectory(harness.proxied, { streamName }));
}

/** A stream with one shard, and records key/0 to key/<count - 1>. */
async function filledShard(count: number) {
  const directory = await harness.createStream(1);
  await putNumbered(harness, directory.streamName, ['key'], 0, count);
  const [shardId = ''] = await shardIds(directory);
  return { directory, shardId, expected: Array.from({ length: count }, (_, n) => `key/${n}`) };
}

/** Applies a fault only to the first matching call of an action. */
function once(action: string, fault: NonNullable<ReturnType<FaultRule>>, skip = 0): FaultRule {
  let seen = 0;
  return (given) => {
    if (given !== action) return null;
    seen += 1;
    return seen === skip + 1 ? fault : null;
  };
}

async function firstRecords(reader: ShardReader): Promise<readonly ShardRead[]> {
  const reads: ShardRead[] = [];
  for (;;) {
    const read = await reader.next(wait.signal);
    reads.push(read);
    if (read.kind === 'records' && read.records.length > 0) return reads;
  }
}

describe('reading', () => {
  it('returns each record of 30 shards once, in the order of its key', async () => {
    const directory = await harness.createStream(30);
    const many = Array.from({ length: 100 }, (_, index) => `many-${index}`);
    await putNumbered(harness, directory.streamName, many, 0, 5);
    const source = pollingSource(harness.direct, directory);
    const ids = await shardIds(directory);
    expect(ids).toHaveLength(30);
    const read = await Promise.all(
      ids.map((shardId) => readAll(source.open({ shardId, from: trimHorizon }))),
    );
    const texts = read.flatMap(decodeTexts);
    expect(texts).toHaveLength(500);
    for (const key of many) {
      const ofKey = texts.filter((text) => text.startsWith(`${key}/`));
      expect(ofKey).toEqual(Array.from({ length: 5 }, (_, n) => `${key}/${n}`));
    }
  });

  it('starts at the given position', async () => {
    const { directory, shardId } = await filledShard(5);
    const source = pollingSource(harness.direct, directory);
    const all = await readAll(source.open({ shardId, from: trimHorizon }));
    const sequenceNumber = all[2]?.sequenceNumber ?? '';
    const from = async (position: Parameters<ShardSource['open']>[0]['from']) =>
      decodeTexts(await readAll(source.open({ shardId, from: position })));
    expect(await from({ kind: 'at-sequence', sequenceNumber })).toEqual([
      'key/2',
      'key/3',
      'key/4',
    ]);
    expect(await from({ kind: 'after-sequence', sequenceNumber })).toEqual(['key/3', 'key/4']);
    expect(await from({ kind: 'latest' })).toEqual([]);
    const timestampMs = all[0]?.approximateArrivalMs ?? 0;
    expect(await from({ kind: 'at-timestamp', timestampMs: timestampMs - 1_000 })).toHaveLength(5);
    const future = { kind: 'at-timestamp', timestampMs: timestampMs + 3_600_000 } as const;
    expect(await source.open({ shardId, from: future }).next(wait.signal)).toMatchObject({
      kind: 'failed',
      failure: { kind: 'invalid' },
    });
  });

  it('reads a stream by its ARN, and uses the ARN in each call', async () => {
    const { directory, expected, shardId } = await filledShard(3);
    const { streamArn } = must(await directory.describe(wait));
    const callsBefore = harness.proxy.calls.length;
    const byArn = streamDirectory(harness.proxied, { streamName: streamArn, pageSize: 1 });
    expect(byArn.streamName).toBe(directory.streamName);
    expect(must(await byArn.listShards(wait))).toHaveLength(1);
    const reader = pollingSource(harness.proxied, byArn).open({ shardId, from: trimHorizon });
    expect(decodeTexts(await readAll(reader))).toEqual(expected);
    const named = harness.proxy.calls.slice(callsBefore).map(({ body }) => body['StreamARN']);
    expect(new Set(named)).toEqual(new Set([streamArn]));
  });

  it('reads child shards after their parents, after a split and a merge, and loses nothing', async () => {
    const directory = await harness.createStream(1);
    const { streamName } = directory;
    const [parent = ''] = await shardIds(directory);
    const stream = { connection: harness.direct, directory };
    await putNumbered(harness, streamName, keys, 0, 5);
    must(await splitShard(stream, parent, wait));
    await putNumbered(harness, streamName, keys, 5, 5);
    const [left = '', right = ''] = (await shardIds(directory)).filter((id) => id !== parent);
    must(await mergeShards(stream, left, right, wait));
    await putNumbered(harness, streamName, keys, 10, 5);
    const texts = await readFamily(pollingSource(harness.direct, directory), parent);
    expect(texts).toHaveLength(600);
    for (const key of keys) {
      const ofKey = texts.filter((text) => text.startsWith(`${key}/`));
      expect(ofKey).toEqual(Array.from({ length: 15 }, (_, n) => `${key}/${n}`));
    }
  });

  it('follows a resharding to twice as many shards', async () => {
    const directory = await harness.createStream(4);
    const { streamName } = directory;
    const before = await shardIds(directory);
    await harness.direct.client.send(
      new UpdateShardCountCommand({
        StreamName: streamName,
        TargetShardCount: 8,
        ScalingType: 'UNIFORM_SCALING',
      }),
    );
    const summary = must(await directory.whenActive(wait));
    expect(summary).toMatchObject({ status: 'ACTIVE', openShardCount: 8, streamName });
    const source = pollingSource(harness.direct, directory);
    const children: string[] = [];
    for (const shardId of before) {
      const read = await source.open({ shardId, from: trimHorizon }).next(wait.signal);
      expect(read).toMatchObject({ kind: 'records', records: [], isEnd: true });
      if (read.kind === 'records') children.push(...read.childShards.map((each) => each.shardId));
    }
    const open = must(await directory.listShards(wait)).filter(
      ({ endingSequenceNumber }) => endingSequenceNumber === null,
    );
    expect([...new Set(children)].toSorted()).toEqual(open.map(({ shardId }) => shardId));
  });
});

describe('a reader during errors', () => {
  it('continues after the last record when its iterator has expired', async () => {
    const { directory, expected, shardId } = await filledShard(3);
    const fault = { kind: 'reject', status: 400, exception: 'ExpiredIteratorException' } as const;
    const reader = proxiedSource(directory).open({ shardId, from: trimHorizon });
    const [first] = await firstRecords(reader);
    expect(first?.kind === 'records' && decodeTexts(first.records)).toEqual(expected);
    await putNumbered(harness, directory.streamName, ['key'], 3, 2);
    harness.proxy.setRule(once('GetRecords', fault));
    expect(decodeTexts(await readAll(reader))).toEqual(['key/3', 'key/4']);
    const renewed = harness.proxy.calls.findLast(({ action }) => action === 'GetShardIterator');
    expect(renewed?.body).toMatchObject({ ShardIteratorType: 'AFTER_SEQUENCE_NUMBER' });
  });

  it('misses nothing if its iterator for LATEST expires before the first record', async () => {
    const directory = await harness.createStream(1);
    const [shardId = ''] = await shardIds(directory);
    const reader = proxiedSource(directory).open({ shardId, from: { kind: 'latest' } });
    expect(await reader.next(wait.signal)).toMatchObject({ kind: 'records', records: [] });
    await putNumbered(harness, directory.streamName, ['key'], 0, 2);
    const fault = { kind: 'reject', status: 400, exception: 'ExpiredIteratorException' } as const;
    harness.proxy.setRule(once('GetRecords', fault));
    expect(decodeTexts(await readAll(reader))).toEqual(['key/0', 'key/1']);
  });

  it.each([
    'ProvisionedThroughputExceededException',
    'LimitExceededException',
    'KMSThrottlingException',
  ])('reports %s immediately, and continues', async (exception) => {
    const { directory, expected, shardId } = await filledShard(3);
    const reader = proxiedSource(directory).open({ shardId, from: trimHorizon });
    let rejections = 0;
    harness.proxy.setRule((action) => {
      if (action !== 'GetRecords' || rejections === 2) return null;
      rejections += 1;
      return { kind: 'reject', status: 400, exception };
    });
    const reads = await firstRecords(reader);
    expect(reads.map(({ kind }) => kind)).toEqual(['throttled', 'throttled', 'records']);
    expect(reads[1]).toMatchObject({ refusals: 2 });
    const last = reads.at(-1);
    expect(last?.kind === 'records' && decodeTexts(last.records)).toEqual(expected);
  });

  it.each([
    { kind: 'reject', status: 500, exception: 'InternalFailure' } as const,
    { kind: 'reject', status: 503, exception: 'ServiceUnavailable' } as const,
    { kind: 'cut' } as const,
    { kind: 'cut-response' } as const,
  ])('retries after $kind $exception, and returns each record once', async (fault) => {
    const { directory, expected, shardId } = await filledShard(50);
    const reader = proxiedSource(directory).open({ shardId, from: trimHorizon });
    harness.proxy.setRule(once('GetRecords', fault));
    const reads = await firstRecords(reader);
    expect(reads.map(({ kind }) => kind)).toEqual(['records']);
    const [read] = reads;
    expect(read?.kind === 'records' && decodeTexts(read.records)).toEqual(expected);
  });

  it('reports an outage after a few attempts, and returns the records afterwards', async () => {
    const { directory, expected, shardId } = await filledShard(3);
    const reader = proxiedSource(directory).open({ shardId, from: trimHorizon });
    harness.proxy.setRule(() => ({ kind: 'cut' }));
    const read = await reader.next(wait.signal);
    expect(read).toMatchObject({ kind: 'failed', failure: { kind: 'unavailable' } });
    harness.proxy.setRule(() => null);
    expect(decodeTexts(await readAll(reader))).toEqual(expected);
  });

  it('stops when it is aborted during a call, and then continues from the same position', async () => {
    const { directory, expected, shardId } = await filledShard(3);
    const reader = proxiedSource(directory).open({ shardId, from: trimHorizon });
    // Longer than the timeout of a call, so only the abort can end the read.
    harness.proxy.setRule(once('GetRecords', { kind: 'hold', ms: 60_000 }));
    const controller = new AbortController();
    const callsBefore = harness.proxy.calls.length;
    const reading = reader.next(controller.signal);
    const calls = () => harness.proxy.calls.slice(callsBefore).map(({ action }) => action);
    await eventually(() => expect(calls()).toContain('GetRecords'), longWait);
    controller.abort();
    expect(await reading).toEqual({ kind: 'aborted' });
    expect(calls().filter((action) => action === 'GetRecords')).toHaveLength(1);
    expect(decodeTexts(await readAll(reader))).toEqual(expected);
  });
});

describe('a position that Kinesis rejects', () => {
  it('is reported once, and then the oldest remaining record is read', async () => {
    const { directory, expected, shardId } = await filledShard(3);
    const expired = { kind: 'at-sequence', sequenceNumber: '1'.repeat(56) } as const;
    harness.proxy.setRule((action, body) => {
      const isRejected = action === 'GetShardIterator' && body['StartingSequenceNumber'];
      return isRejected
        ? { kind: 'reject', status: 400, exception: 'InvalidArgumentException' }
        : null;
    });
    const reader = proxiedSource(directory).open({ shardId, from: expired });
    expect(await reader.next(wait.signal)).toMatchObject({ kind: 'failed' });
    expect(decodeTexts(await readAll(reader))).toEqual(expected);
  });
});

describe('an idle shard', () => {
  it('reports its read position by the clock of Kinesis, not the local clock', async () => {
    const { directory, shardId } = await filledShard(1);
    const reader = pollingSource(harness.direct, directory).open({ shardId, from: trimHorizon });
    const records = await readAll(reader);
    const read = await reader.next(wait.signal);
    assert(read.kind === 'records' && read.readUntilMs !== null, 'there is a time');
    expect(read.readUntilMs % 1_000).toBe(0);
    expect(read.readUntilMs).toBeGreaterThan((records[0]?.approximateArrivalMs ?? 0) - 1_000);
  });
});

describe('a missing shard', () => {
  const missing = { kind: 'reject', status: 400, exception: 'ResourceNotFoundException' } as const;

  it('counts as ended, without records, if it is no longer listed', async () => {
    const directory = await harness.createStream(1);
    const shardId = 'shardId-000000000099';
    const reader = pollingSource(harness.direct, directory).open({ shardId, from: trimHorizon });
    const read = await reader.next(wait.signal);
    expect(read).toMatchObject({ kind: 'records', records: [], isEnd: true });
  });

  it('does not count as ended while it is still listed', async () => {
    const { directory, expected, shardId } = await filledShard(1);
    const reader = proxiedSource(directory).open({ shardId, from: trimHorizon });
    harness.proxy.setRule(once('GetShardIterator', missing));
    expect(await reader.next(wait.signal)).toMatchObject({
      kind: 'failed',
      failure: { kind: 'not-found' },
    });
    expect(decodeTexts(await readAll(reader))).toEqual(expected);
  });

  it('does not count as ended if the whole stream is gone', async () => {
    const streamName = 'never-made';
    const directory = streamDirectory(harness.direct, { streamName });
    const source = pollingSource(harness.direct, directory);
    const reader = source.open({ shardId: 'shardId-000000000000', from: trimHorizon });
    const read = await reader.next(wait.signal);
    expect(read).toMatchObject({ kind: 'failed', failure: { kind: 'not-found' } });
  });
});

/** Reads a shard to its end, then the child shards whose parents are all read, and so on. */
async function readFamily(source: ShardSource, root: string): Promise<string[]> {
  const texts: string[] = [];
  const read = new Set<string>();
  const waiting = [{ shardId: root, parentShardIds: [] as readonly string[] }];
  for (let shard = waiting.shift(); shard !== undefined; shard = waiting.shift()) {
    if (read.has(shard.shardId) || !shard.parentShardIds.every((id) => read.has(id))) continue;
    const reader = source.open({ shardId: shard.shardId, from: trimHorizon });
    texts.push(...decodeTexts(await readAll(reader)));
    read.add(shard.shardId);
    const last = await reader.next(wait.signal);
    if (last.kind === 'records') waiting.push(...last.childShards);
  }
  return texts;
}
