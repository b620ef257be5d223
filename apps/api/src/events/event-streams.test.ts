import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { createLog, createMetrics } from '@windlass/telemetry';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { memoryFeed } from '../testing/memory-feed.ts';
import { memoryPreview } from '../testing/previews.ts';
import { testCaller } from '../testing/teams.ts';
import { createActivityFeed } from './activity-feed.ts';
import { createEventStreams, type EventStreams, streamBufferBytesMax } from './event-streams.ts';

const log = createLog({
  app: 'test',
  level: 'error',
  format: 'json',
  destination: { write: () => undefined },
});
const alice = testCaller('alice');

let memory: ReturnType<typeof memoryFeed>;
let feed: ReturnType<typeof createActivityFeed>;
let previews: ReturnType<typeof memoryPreview>;
let streams: EventStreams;
beforeEach(() => {
  memory = memoryFeed();
  feed = createActivityFeed({ journal: memory, log });
  previews = memoryPreview();
  streams = createEventStreams({
    previews,
    journal: memory,
    feed,
    streamsMax: 100,
    streamsPerUserMax: 10,
    heartbeatMs: 60_000,
    joinDeadlineMs: 60,
    nowMs: () => Date.now(),
    log,
    metrics: createMetrics('test'),
  });
});
afterEach(async () => {
  streams.stop();
  await feed.stop();
});

describe('event streams', () => {
  it('close only the stream of a client that reads nothing', async () => {
    const slow = await streams.open(alice, {}, null);
    const quick = await streams.open(alice, {}, null);
    const closed = Promise.withResolvers<void>();
    slow.once('close', closed.resolve);
    let last = '';
    const after = Promise.withResolvers<void>();
    quick.on('data', (chunk: Buffer) => {
      last = chunk.toString();
      if (last.includes('"identifier":"after"')) after.resolve();
    });
    const data = { message: 'x'.repeat(10_000) };
    const enough = Math.ceil(streamBufferBytesMax / 10_000) + 10;
    for (let count = 0; count < enough; count += 1) memory.add('web', data);
    feed.wake();
    await closed.promise;
    memory.add('after');
    feed.wake();
    await after.promise;
    expect(slow.destroyed).toBe(true);
    expect(quick.destroyed).toBe(false);
  });

  it('end when the token that opened them expires', async () => {
    const stream = await streams.open({ ...alice, expiresAtMs: Date.now() + 50 }, {}, null);
    const ended = Promise.withResolvers<void>();
    stream.on('end', ended.resolve).resume();
    await ended.promise;
    expect(stream.readableEnded).toBe(true);
  });

  it.each([null, '0'])('send nothing once their preview is closed, from %s on', async (lastId) => {
    const stream = await streams.open(previews.caller, {}, lastId);
    previews.close();
    memory.add('of-the-successor');
    feed.wake();
    for await (const chunk of stream) expect(String(chunk)).not.toContain('of-the-successor');
  });

  it('release the slot of a preview when the client disconnects', async () => {
    for (let count = 0; count < 11; count += 1) {
      const stream = await streams.open(previews.caller, {}, null);
      stream.destroy();
      await setImmediate();
    }
    await expect(streams.open(previews.caller, {}, null)).resolves.toBeDefined();
  });

  it("send a team's events only while the caller is a member", async () => {
    let users: readonly string[] = [];
    const bob = testCaller('bob', () => [{ namespace: 'shop', team: 'shop', users }]);
    const stream = await streams.open(bob, {}, null);
    for (const [identifier, members] of [
      ['before', []],
      ['during', ['bob']],
      ['after', []],
    ] as const) {
      users = members;
      memory.add(identifier);
      (await feed.join(() => undefined, null)).leave();
    }
    streams.stop();
    expect((await text(stream)).match(/before|during|after/g)).toEqual(['during']);
  });

  it('report a gap if the feed has lost events while they were live', async () => {
    const stream = await streams.open(alice, {}, null);
    const frames = stream.iterator({ destroyOnReturn: false });
    expect(String((await frames.next()).value)).toContain('event: ready');
    memory.lose();
    feed.wake();
    expect(String((await frames.next()).value)).toContain('event: gap');
  });

  it('end without errors if the server stops while they catch up', async () => {
    memory.add('missed');
    const held = Promise.withResolvers<void>();
    const read = memory.readActivity;
    vi.spyOn(memory, 'readActivity').mockImplementation(async (...args) => {
      const [, , afterId] = args;
      if (afterId === '0') await held.promise;
      return read(...args);
    });
    const stream = await streams.open(alice, {}, '0');
    const failures: unknown[] = [];
    stream.on('error', (error) => failures.push(error));
    streams.stop();
    held.resolve();
    const ended = Promise.withResolvers<void>();
    stream.on('close', ended.resolve).resume();
    await ended.promise;
    expect(failures).toEqual([]);
  });

  it('are rejected if the server stops while they are opened', async () => {
    const opening = streams.open(alice, {}, null);
    streams.stop();
    await expect(opening).rejects.toMatchObject({ code: 'unavailable' });
  });

  it("release their slot if they can't join the feed", async () => {
    memory.fail(3);
    const opened: unknown[] = [];
    const failures: unknown[] = [];
    while (opened.length < 10) {
      try {
        opened.push(await streams.open(alice, {}, null));
      } catch (error) {
        failures.push(error);
      }
      // If slots leaked, the error would be different, and this loop would never end.
      for (const failure of failures) expect(failure).toMatchObject({ code: 'deadline' });
    }
    expect(failures.length).toBeGreaterThan(0);
  });
});

describe('a stream that catches up', () => {
  // Only the tests move the clock, so no deadline passes on a busy machine.
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
  afterEach(() => void vi.useRealTimers());

  function add(count: number): void {
    for (let index = 0; index < count; index += 1) memory.add('web');
  }

  /** Resolves once these new events have reached all streams. */
  async function deliver(count: number): Promise<void> {
    add(count);
    feed.wake();
    await vi.advanceTimersByTimeAsync(1_000);
  }

  /** Its client has missed more than fits into the buffer, and hasn't read anything yet. */
  async function openBehind(missed = 300) {
    memory.add('web', { message: 'x'.repeat(200_000) });
    add(missed - 1);
    const stream = await streams.open(alice, {}, '0');
    await setImmediate();
    return stream;
  }

  const listIds = (frames: string) => frames.match(/(?<=^id: )\d+/gm)?.map(Number);
  const upTo = (last: number) => Array.from({ length: last + 1 }, (_, id) => id);

  // With more than one page, it gets the new events from both PostgreSQL and the feed.
  it.each([3, 300])('sends new events once, after the %i missed ones', async (missed) => {
    const stream = await openBehind(missed);
    await deliver(2);
    const frames = text(stream);
    await setImmediate();
    streams.stop();
    expect(listIds(await frames)).toEqual(upTo(missed + 2));
  });

  it('ends after 10,000 events, so that the client resumes from there', async () => {
    expect(listIds(await text(await openBehind(10_001)))).toEqual(upTo(10_000));
  });

  it('is closed if its client reads nothing for 30 s', async () => {
    const stream = await openBehind();
    vi.advanceTimersByTime(29_999);
    expect(stream.destroyed).toBe(false);
    vi.advanceTimersByTime(1);
    expect(stream.destroyed).toBe(true);
  });

  it('is closed if more than 10,000 new events are waiting', async () => {
    const stream = await openBehind();
    await deliver(10_000);
    expect(stream.destroyed).toBe(false);
    await deliver(1);
    expect(stream.destroyed).toBe(true);
  });

  it('is closed if PostgreSQL fails, instead of skipping events', async () => {
    const stream = await openBehind();
    memory.fail(Number.POSITIVE_INFINITY);
    await expect(text(stream)).rejects.toMatchObject({ code: 'ERR_STREAM_PREMATURE_CLOSE' });
  });
});
