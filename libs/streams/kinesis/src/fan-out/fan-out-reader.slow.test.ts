import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { ListStreamConsumersCommand } from '@aws-sdk/client-kinesis';
import { eventually, testAuthority } from '@windlass/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { connectKinesis } from '../connection.ts';
import { streamDirectory } from '../directory/stream-directory.ts';
import type { StreamDirectory } from '../directory/types.ts';
import type { OpenShard } from '../reader/types.ts';
import { must, splitShard } from '../testing/change-shards.ts';
import { eventFrame, exceptionFrame } from '../testing/event-frames.ts';
import {
  inTurn,
  inUse,
  longWait,
  nextEvent,
  quickPacing,
  readTexts,
  streamFault,
  testFanOut,
  texts,
  trimHorizon,
} from '../testing/fan-out.ts';
import { startFaultProxy } from '../testing/fault-proxy.ts';
import { decodeTexts, putNumbered, wait } from '../testing/harness.ts';
import { fanOutSource } from './fan-out-reader.ts';

// The stand-in sends one event per second, and keeps a broken subscription for some seconds.
vi.setConfig({ testTimeout: 300_000 });

const { filledShard, harness, openReader, subscriptions } = testFanOut();

describe('reading', () => {
  it('returns each record of all shards once, in the order of its key', async () => {
    const directory = await harness().createStream(4);
    const keys = Array.from({ length: 20 }, (_, index) => `many-${index}`);
    await putNumbered(harness(), directory.streamName, keys, 0, 20);
    const over = new AbortController();
    const consumer = { kind: 'named', name: 'app' } as const;
    const source = fanOutSource(harness().direct, directory, { consumer, signal: over.signal });
    const found: string[] = [];
    const ids = await shardIds(directory);
    await Promise.all(
      ids.map(async (shardId) => {
        const reader = source.open({ shardId, from: trimHorizon });
        for (let events = 0; events < 2; events += 1) {
          found.push(...decodeTexts((await nextEvent(reader)).records));
        }
        reader.close();
      }),
    );
    expect(found).toHaveLength(400);
    for (const key of keys) {
      const ofKey = found.filter((text) => text.startsWith(`${key}/`));
      expect(ofKey).toEqual(Array.from({ length: 20 }, (_, n) => `${key}/${n}`));
    }
    const { streamArn } = must(await directory.describe(wait));
    const listed = await harness().direct.client.send(
      new ListStreamConsumersCommand({ StreamARN: streamArn }),
    );
    expect(listed.Consumers?.map(({ ConsumerName }) => ConsumerName)).toEqual(['app']);
  });

  it('starts at the given position, and continues with new records', async () => {
    const { directory, put, shardId } = await filledShard(5);
    const reader = (name: string, from: OpenShard['from']) =>
      openReader(directory, shardId, { consumer: { kind: 'named', name }, from });
    const first = await nextEvent(reader('all', trimHorizon));
    expect(decodeTexts(first.records)).toEqual(texts(5));
    const { sequenceNumber = '' } = first.records[2] ?? {};
    const at = reader('at', { kind: 'at-sequence', sequenceNumber });
    const after = reader('after', { kind: 'after-sequence', sequenceNumber });
    const latest = reader('latest', { kind: 'latest' });
    expect(decodeTexts((await nextEvent(at)).records)).toEqual(texts(3, 2));
    expect(decodeTexts((await nextEvent(after)).records)).toEqual(texts(2, 3));
    expect(await nextEvent(latest)).toMatchObject({ records: [], millisBehindLatest: 0 });
    await put(5, 3);
    expect(await readTexts(latest, 3)).toEqual(texts(3, 5));
    expect(await readTexts(at, 3)).toEqual(texts(3, 5));
  });

  it('uses HTTP/2 for subscriptions if the endpoint has TLS, and HTTP/1.1 for all other calls', async () => {
    const authority = await testAuthority('authority');
    const usual = getCACertificates('default');
    setDefaultCACertificates([authority.certificate]);
    onTestFinished(() => setDefaultCACertificates(usual));
    const proxy = await startFaultProxy(
      harness().server().url,
      await authority.issue('kinesis', ['127.0.0.1']),
    );
    const connection = connectKinesis({
      region: harness().server().region,
      endpoint: proxy.url,
      credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
    });
    const { directory, put, shardId } = await filledShard(3);
    const { streamName } = directory;
    const over = new AbortController();
    const source = fanOutSource(connection, streamDirectory(connection, { streamName }), {
      consumer: { kind: 'named', name: 'app' },
      signal: over.signal,
      pacing: quickPacing,
    });
    // Like Kinesis after 5 minutes.
    proxy.setRule(inTurn(streamFault(1, 'end')));
    const reader = source.open({ shardId, from: trimHorizon });
    onTestFinished(async () => {
      over.abort();
      reader.close();
      connection.close();
      await proxy.close();
    });
    expect(decodeTexts((await nextEvent(reader)).records)).toEqual(texts(3));
    await put(3, 3);
    expect(await readTexts(reader, 3)).toEqual(texts(3, 3));
    await put(6, 3);
    expect(await readTexts(reader, 3)).toEqual(texts(3, 6));
    const versions = new Map(proxy.calls.map(({ action, httpVersion }) => [action, httpVersion]));
    expect(versions.get('SubscribeToShard')).toBe('2.0');
    expect(versions.get('DescribeStreamConsumer')).toBe('1.1');
    const controller = new AbortController();
    const reading = reader.next(controller.signal);
    controller.abort();
    await reading;
    const streams = proxy.calls.filter(({ action }) => action === 'SubscribeToShard');
    expect(streams.length).toBeGreaterThan(1);
    await eventually(() => expect(streams.every(({ isOver }) => isOver)).toBe(true), longWait);
  });
});

describe('a subscription that ends too early', () => {
  it('does not miss a record if it started at LATEST and broke before its first event', async () => {
    const { directory, put, shardId } = await filledShard(0);
    harness().proxy.setRule(inTurn(streamFault(0, 'cut')));
    const reader = openReader(directory, shardId, { from: { kind: 'latest' } });
    const result = await reader.next(wait.signal);
    expect(result).toMatchObject({ kind: 'failed', failure: { kind: 'unavailable' } });
    await put(0, 2);
    expect(await readTexts(reader, 2)).toEqual(texts(2));
    const again = subscriptions().at(-1);
    expect(again?.body).toMatchObject({ StartingPosition: { Type: 'AT_TIMESTAMP' } });
  });

  const failure = exceptionFrame('InternalFailureException');
  it.each([
    ['normally, as after 5 minutes', 'end'],
    ['in the middle of an event', 'cut'],
    ['by stalling', 'stall'],
    ['with an exception', { frame: failure }],
  ] as const)('%s, is replaced, and each record comes once', async (_how, then) => {
    const { directory, put, shardId } = await filledShard(10);
    // Only subscriptions from the start: on a slow machine, one may break before its first event.
    harness().proxy.setRule((action, { StartingPosition: from }) =>
      action === 'SubscribeToShard' && isDeepStrictEqual(from, { Type: 'TRIM_HORIZON' })
        ? streamFault(1, then)
        : null,
    );
    const timeout = then === 'stall' ? { eventTimeoutMs: 2_500 } : {};
    const reader = openReader(directory, shardId, timeout);
    expect(decodeTexts((await nextEvent(reader)).records)).toEqual(texts(10));
    await put(10, 10);
    expect(await readTexts(reader, 10)).toEqual(texts(10, 10));
    const last = subscriptions().at(-1);
    expect(last?.body).toMatchObject({ StartingPosition: { Type: 'AFTER_SEQUENCE_NUMBER' } });
  });

  it('is reported if it had no event, and the next subscription returns the records', async () => {
    const { directory, shardId } = await filledShard(3);
    harness().proxy.setRule(inTurn(streamFault(0, 'end'), streamFault(0, 'cut')));
    const reader = openReader(directory, shardId);
    expect(await reader.next(wait.signal)).toMatchObject({ kind: 'failed' });
    expect(await readTexts(reader, 3)).toEqual(texts(3));
  });

  it('is reported if another reader took it over, and is then taken back', async () => {
    const { directory, shardId } = await filledShard(3);
    const taken = { frame: exceptionFrame('ResourceInUseException') };
    harness().proxy.setRule(inTurn(streamFault(1, taken)));
    const reader = openReader(directory, shardId);
    await nextEvent(reader);
    const result = await reader.next(wait.signal);
    expect(result).toMatchObject({ kind: 'failed', failure: { kind: 'conflict' } });
    expect(subscriptions()).toHaveLength(1);
    expect(await nextEvent(reader)).toMatchObject({ records: [] });
  });
});

describe("a shard's end", () => {
  const child = (n: number) => ({
    ShardId: `shardId-00000000000${n}`,
    ParentShards: ['shardId-000000000000'],
    HashKeyRange: { StartingHashKey: `${n}`, EndingHashKey: `${n}` },
  });

  it('is returned with the child shards after the last record, and causes no more calls', async () => {
    const { directory, shardId } = await filledShard(3);
    const end = { Records: [], MillisBehindLatest: 0, ChildShards: [child(2), child(1)] };
    harness().proxy.setRule(inTurn(streamFault(1, { frame: eventFrame(end) })));
    const reader = openReader(directory, shardId);
    expect(decodeTexts((await nextEvent(reader)).records)).toEqual(texts(3));
    const childShards = [
      expect.objectContaining({ shardId: 'shardId-000000000001', parentShardIds: [shardId] }),
      expect.objectContaining({ shardId: 'shardId-000000000002' }),
    ];
    const ended = { kind: 'records', records: [], isEnd: true, childShards };
    expect(await reader.next(wait.signal)).toMatchObject(ended);
    expect(await reader.next(wait.signal)).toMatchObject(ended);
    expect(subscriptions()).toHaveLength(1);
    await eventually(() => expect(subscriptions()[0]?.isOver).toBe(true), longWait);
  });

  it('is not inferred from an event without a next position', async () => {
    const { directory, shardId } = await filledShard(3);
    const nameless = { Records: [], MillisBehindLatest: 0 };
    harness().proxy.setRule(inTurn(streamFault(1, { frame: eventFrame(nameless) })));
    const reader = openReader(directory, shardId);
    await nextEvent(reader);
    expect(await reader.next(wait.signal)).toMatchObject({ kind: 'failed' });
    expect(await nextEvent(reader)).toMatchObject({ records: [], isEnd: false });
  });

  it('is found in the list of shards if Kinesis does not report it', async () => {
    const { directory, put, shardId } = await filledShard(3);
    const reader = openReader(directory, shardId);
    expect(decodeTexts((await nextEvent(reader)).records)).toEqual(texts(3));
    await put(3, 3);
    await split(directory, shardId);
    const found: string[] = [];
    let read = await nextEvent(reader);
    for (let events = 1; !read.isEnd && events < 60; events += 1) {
      found.push(...decodeTexts(read.records));
      read = await nextEvent(reader);
    }
    expect(found).toEqual(texts(3, 3));
    expect(read.childShards.map((each) => each.shardId)).toEqual([
      'shardId-000000000001',
      'shardId-000000000002',
    ]);
  });

  it('is not inferred from events that predate the closing of the shard', async () => {
    const { directory, shardId } = await filledShard(3);
    await split(directory, shardId);
    const empty = eventFrame({
      Records: [],
      ContinuationSequenceNumber: '1',
      MillisBehindLatest: 0,
    });
    const flood = Array.from({ length: 20_000 }, () => empty);
    harness().proxy.setRule(inTurn(streamFault(0, { flood })));
    const reader = openReader(directory, shardId);
    const found: string[] = [];
    let read = await nextEvent(reader);
    for (; !read.isEnd; read = await nextEvent(reader)) found.push(...decodeTexts(read.records));
    // For the stand-in, an unknown sequence number means the start of the shard.
    expect(found).toEqual(texts(3));
  });

  it('is assumed if neither Kinesis nor the list knows the shard', async () => {
    const directory = await harness().createStream(1);
    const missing = { ...inUse, exception: 'ResourceNotFoundException' };
    harness().proxy.setRule(inTurn(missing, missing));
    const gone = openReader(directory, 'shardId-000000000099');
    expect(await gone.next(wait.signal)).toMatchObject({ kind: 'records', isEnd: true });
    const listed = openReader(directory, 'shardId-000000000000');
    expect(await listed.next(wait.signal)).toMatchObject({
      kind: 'failed',
      failure: { kind: 'not-found' },
    });
    expect(await nextEvent(listed)).toMatchObject({ isEnd: false });
  });
});

describe('an abort', () => {
  it('closes the stream immediately, at any moment, and the next read continues from there', async () => {
    const { directory, put, shardId } = await filledShard(3);
    const reader = openReader(directory, shardId);
    harness().proxy.setRule(inTurn({ kind: 'hold', ms: 60_000 }));
    const inCall = new AbortController();
    const called = reader.next(inCall.signal);
    await eventually(() => expect(subscriptions()).toHaveLength(1), longWait);
    inCall.abort();
    expect(await called).toEqual({ kind: 'aborted' });

    expect(decodeTexts((await nextEvent(reader)).records)).toEqual(texts(3));
    const inEvent = new AbortController();
    const waiting = reader.next(inEvent.signal);
    inEvent.abort();
    expect(await waiting).toEqual({ kind: 'aborted' });
    await eventually(
      () => expect(subscriptions().every(({ isOver }) => isOver)).toBe(true),
      longWait,
    );

    await put(3, 3);
    const between = new AbortController();
    let texts3: string[] = [];
    while (texts3.length === 0) {
      const read = await reader.next(between.signal);
      if (read.kind === 'records') texts3 = decodeTexts(read.records);
    }
    expect(texts3).toEqual(texts(3, 3));
    expect(subscriptions().at(-1)?.isOver).toBe(false);
    // No read is in progress: a worker that has lost its lease aborts, and never calls again.
    between.abort();
    await eventually(
      () => expect(subscriptions().every(({ isOver }) => isOver)).toBe(true),
      longWait,
    );
    expect(await reader.next(between.signal)).toEqual({ kind: 'aborted' });
  });
});

describe('a slow reader', () => {
  /** Events of about 1 MB with one record each, numbered from 1. */
  function* events(count: number): Generator<Buffer> {
    for (let n = 1; n <= count; n += 1) {
      const SequenceNumber = `${n}`.padStart(56, '4');
      const Data = Buffer.from(`key/${n}`.padEnd(750_000)).toString('base64');
      const Records = [{ SequenceNumber, Data, PartitionKey: 'key' }];
      yield eventFrame({
        Records,
        ContinuationSequenceNumber: SequenceNumber,
        MillisBehindLatest: 1,
      });
    }
  }

  it('applies backpressure when the connection buffers are full, and loses nothing', async () => {
    const { directory, shardId } = await filledShard(1);
    const eventsMax = 150;
    harness().proxy.setRule(inTurn(streamFault(1, { flood: events(eventsMax) })));
    const reader = openReader(directory, shardId);
    expect(decodeTexts((await nextEvent(reader)).records)).toEqual(texts(1));
    const [subscription] = subscriptions();
    const sentBytes = () => subscription?.responseBytes ?? 0;
    await eventually(() => expect(sentBytes()).toBeGreaterThan(0), longWait);
    // It sends as long as the client accepts data. After a second without a byte, it has stopped.
    for (let before = -1; sentBytes() > before;) {
      before = sentBytes();
      await new Promise((resolve) => setTimeout(resolve, 1_000));
    }
    expect(sentBytes()).toBeLessThan(eventsMax * 500_000);
    const stoppedBytes = sentBytes();
    for (let n = 1; n <= 20; n += 1) {
      const [text] = decodeTexts((await nextEvent(reader)).records);
      expect(text?.trimEnd()).toBe(`key/${n}`);
    }
    await eventually(() => expect(sentBytes()).toBeGreaterThan(stoppedBytes), longWait);
    expect(subscriptions()).toHaveLength(1);
  });
});

async function shardIds(directory: StreamDirectory): Promise<readonly string[]> {
  return must(await directory.listShards(wait)).map(({ shardId }) => shardId);
}

async function split(directory: StreamDirectory, shardId: string): Promise<void> {
  must(await splitShard({ connection: harness().direct, directory }, shardId, wait));
}
