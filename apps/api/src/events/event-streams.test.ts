import { createLog, createMetrics } from '@windlass/telemetry';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { memoryFeed } from '../testing/memory-feed.ts';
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
let streams: EventStreams;
beforeEach(() => {
  memory = memoryFeed();
  feed = createActivityFeed({ journal: memory, log });
  streams = createEventStreams({
    journal: memory,
    feed,
    streamsMax: 10,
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
    expect(String(stream.read()).match(/before|during|after/g)).toEqual(['during']);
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
