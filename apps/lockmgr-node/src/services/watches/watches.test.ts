/** Streams of changes, even on a node that receives the whole state, or has no leader. */
import { PassThrough, Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { create, toBinary } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import type { ReplicaOutput } from '@windlass/lock-replica';
import { acquire } from '@windlass/lock-wire';
import {
  ObserveRequestSchema,
  WatchRequestSchema,
  type WatchResponse,
  WatchResponseSchema,
} from '@windlass/proto/lock/v1';
import { MessageKind } from '@windlass/raft';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LockCalls } from '../../group/lock-calls.ts';
import { fromLeader, type NewMember, newMember } from '../../testing/new-member.ts';
import { EventHistory } from './event-history.ts';
import { TimeSlices } from './time-slices.ts';
import { type Watcher, Watches } from './watches.ts';

let member: NewMember;
beforeEach(async () => {
  member = await newMember();
  // Otherwise, a slow test would also get heartbeats.
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
});
afterEach(() => void vi.useRealTimers());

const nothing: ReplicaOutput = {
  messages: [],
  persist: null,
  frames: [],
  ends: [],
  responses: [],
  events: [],
  notices: [],
  nextTurnMs: null,
};

function followHistory(): EventHistory {
  const history = new EventHistory(0);
  history.follow(member.runner);
  return history;
}

/** @param stepMs how long each response seems to take */
function watches(history = followHistory(), stepMs = 0.1): Watches {
  let nowMs = 0;
  return new Watches(new LockCalls(member.group), history, new TimeSlices(() => (nowMs += stepMs)));
}

const watcher: Watcher = { client: 'shop', showsSessions: false };

const upToDate = () => Promise.resolve();

function createStream<Request>(request: Request) {
  return Object.assign(new PassThrough({ objectMode: true }), { request });
}

/** A leader's heartbeat, which comes every 50 ms. */
function receiveHeartbeat(): void {
  member.replica.receive(fromLeader({ kind: MessageKind.Heartbeat }));
}

const granted = {
  kind: 1,
  key: 'boss',
  sessionId: 9,
  token: 1,
  metadata: new Uint8Array(),
} as const;

function electBoss(): void {
  const operation = acquire({ sequence: 1, key: 'boss' });
  member.replica.machine.apply({ index: 50, term: 2 }, [
    { kind: 'open-session', sessionId: 9, ttlMs: 1_000, clientName: '' },
    { kind: 'operation', sessionId: 9, operation },
  ]);
}

/** Replaces the state with one in which `boss` is held. */
function receiveState(): void {
  electBoss();
  member.runner.deliver({ ...nothing, notices: [{ kind: 'state-received', index: 50 }] });
}

it('notifies a watch of a gap', () => {
  const stream = createStream(create(WatchRequestSchema));
  watches().watch(stream, 0, watcher);
  expect(stream.read()).toBeNull();
  receiveState();
  expect(stream.read()).toMatchObject({ gap: true, index: 50n, events: [] });
  stream.destroy();
});

it("doesn't store events for a watcher that doesn't read, and reports the gap later", async () => {
  const read: WatchResponse[] = [];
  let readOn: (() => void) | null = null;
  const stream = Object.assign(
    new Writable({
      objectMode: true,
      write: (response: WatchResponse, _encoding, done) => {
        read.push(response);
        if (readOn === null) readOn = done;
        else done();
      },
    }),
    { request: create(WatchRequestSchema) },
  );
  watches().watch(stream, 0, watcher);
  await nextTurn();
  const event = { kind: 1, sessionId: 1, token: 1, metadata: new Uint8Array(1 << 20) } as const;
  const changed = [{ ...event, key: 'k' }];
  // More than the history can store.
  for (let index = 1; index <= 60; index += 1) {
    member.runner.deliver({ ...nothing, events: [{ index, events: changed }] });
  }
  expect(read).toMatchObject([{ index: 1n, gap: false }]);
  required<() => void>(readOn, 'the first write')();
  await expect.poll(() => read.at(-1)?.index).toBe(60n);
  const [, gap, ...rest] = read;
  expect(gap).toMatchObject({ gap: true, events: [] });
  const first = Number(gap?.index) + 1;
  expect(rest.map(({ index }) => Number(index))).toEqual(
    Array.from({ length: 61 - first }, (_, at) => first + at),
  );
  stream.destroy();
});

it('reads an event once, however many other prefixes are watched', () => {
  const all = watches(followHistory(), 0);
  for (let length = 1; length <= 250; length += 1) {
    all.watch(createStream(create(WatchRequestSchema, { prefix: 'x'.repeat(length) })), 0, watcher);
  }
  const readKey = vi.fn<() => string>(() => 'a/b');
  const event = {
    ...granted,
    get key() {
      return readKey();
    },
  };
  member.runner.deliver({ ...nothing, events: [{ index: 1, events: [event] }] });
  // The history reads it too.
  expect(readKey).toHaveBeenCalledTimes(2);
});

it('sends nothing to a watch that is cancelled while it waits for its turn', async () => {
  const stream = createStream(create(WatchRequestSchema));
  watches(followHistory(), 1_000).watch(stream, 0, watcher);
  member.runner.deliver({ ...nothing, events: [{ index: 1, events: [granted] }] });
  stream.emit('cancelled');
  await nextTurn();
  expect(stream.read()).toBeNull();
});

it('rejects a prefix that is longer than any key', () => {
  const stream = createStream(create(WatchRequestSchema, { prefix: 'x'.repeat(1_025) }));
  expect(() => watches().watch(stream, 0, watcher)).toThrow(
    'prefix: must have at most 1024 bytes, not 1025',
  );
});

it.each(['watch', 'observe'])(
  'spreads one change over many turns if a client calls %s many times, and serves others in between',
  async (method) => {
    receiveHeartbeat();
    const all = watches(followHistory(), 1);
    const open = (client: string) => {
      const watching = createStream(create(WatchRequestSchema));
      const observing = createStream(create(ObserveRequestSchema, { election: 'boss' }));
      if (method === 'watch') all.watch(watching, 0, { ...watcher, client });
      else void all.observe(observing, upToDate, { ...watcher, client });
      return method === 'watch' ? watching : observing;
    };
    const greedy = Array.from({ length: 50 }, () => open('greedy'));
    const modest = open('modest');
    const passTurns = async (turns: number) => {
      for (let turn = 0; turn < turns; turn += 1) {
        receiveHeartbeat();
        await nextTurn();
      }
    };
    await passTurns(12);
    for (const stream of [...greedy, modest]) stream.read();
    const countServed = () => greedy.filter((stream) => stream.readableLength > 0).length;

    electBoss();
    member.runner.deliver({ ...nothing, events: [{ index: 50, events: [granted] }] });
    expect(countServed()).toBe(5);
    await passTurns(1);
    expect([countServed(), modest.readableLength]).toEqual([9, 1]);
    await passTurns(10);
    expect(countServed()).toBe(50);
  },
);

it("reports no gap if only other keys' events were lost before the watch fell behind", async () => {
  const stream = createStream(create(WatchRequestSchema, { prefix: 'a' }));
  watches().watch(stream, 0, watcher);
  await nextTurn();
  const event = { kind: 1, sessionId: 1, token: 1, metadata: new Uint8Array(1 << 20) } as const;
  const deliver = (index: number, key: string) =>
    member.runner.deliver({ ...nothing, events: [{ index, events: [{ ...event, key }] }] });
  deliver(1, 'a');
  // More than the history can store.
  for (let index = 2; index < 40; index += 1) deliver(index, 'b');
  deliver(40, 'a');
  const read: WatchResponse[] = [];
  stream.on('data', (response) => read.push(response));
  await expect.poll(() => read.at(-1)?.index).toBe(40n);
  expect(read.map(({ gap }) => gap)).toEqual([false, false]);
  stream.destroy();
});

it('splits the events of one entry into several responses if necessary', async () => {
  const stream = createStream(create(WatchRequestSchema));
  watches().watch(stream, 0, watcher);
  const event = { kind: 3, sessionId: 1, token: 1, metadata: new Uint8Array() } as const;
  const freed = Array.from({ length: 10_000 }, (_, at) => ({ ...event, key: `${at}`.padEnd(900) }));
  member.runner.deliver({ ...nothing, events: [{ index: 9, events: freed }] });
  const responses: WatchResponse[] = [];
  for await (const response of stream) {
    responses.push(response);
    if (response.index === 9n) break;
  }
  const sizes = responses.map((response) => toBinary(WatchResponseSchema, response).length);
  expect(Math.max(...sizes)).toBeLessThan(64 * 1024);
  const keys = responses.flatMap(({ events }) => events.map(({ key }) => key));
  expect(keys).toEqual(freed.map(({ key }) => key));
  // A client that resumes after any response but the last one misses nothing.
  expect(responses.map(({ index }) => index)).toEqual([...responses.slice(1).map(() => 8n), 9n]);
  stream.destroy();
});

it('sends many past events in small batches, and misses no new ones', async () => {
  const history = new EventHistory(0);
  const { runner } = member;
  runner.onEvents((events) => history.add(events));
  const metadata = new Uint8Array();
  const happen = (index: number) => {
    const keys = Array.from({ length: 10 }, (_, at) => `${index}/${at}`);
    const events = keys.map((key) => ({ kind: 1, key, sessionId: 1, token: 1, metadata }) as const);
    runner.deliver({ ...nothing, events: [{ index, events }] });
  };
  let last = 5_000;
  for (let index = 1; index <= last; index += 1) happen(index);
  const stream = createStream(create(WatchRequestSchema, { afterIndex: 1n }));
  const written = vi.spyOn(stream, 'write');
  watches(history).watch(stream, last, watcher);
  await nextTurn();
  // Sending everything in one batch would delay all other clients.
  expect(written).toHaveBeenCalled();
  expect(written.mock.calls.length).toBeLessThan(500);
  const indexes: number[] = [];
  for await (const { index } of stream) {
    indexes.push(Number(index));
    if (indexes.length % 1_000 === 0) happen((last += 1));
    if (indexes.at(-1) === last) break;
  }
  expect(indexes).toEqual(Array.from({ length: last - 1 }, (_, at) => at + 2));
});

it('reports the end of the gap to a watch that resumes too late', async () => {
  const history = new EventHistory(0);
  history.reset(50);
  const stream = createStream(create(WatchRequestSchema, { afterIndex: 10n }));
  watches(history).watch(stream, 50, watcher);
  await nextTurn();
  expect(stream.read()).toMatchObject({ gap: true, index: 50n, events: [] });
  stream.destroy();
});

it('reports a gap to a watch whose index is from an earlier cluster', () => {
  const stream = createStream(create(WatchRequestSchema, { afterIndex: 900n }));
  watches().watch(stream, 50, watcher);
  expect(stream.read()).toMatchObject({ gap: true, index: 50n });
  stream.destroy();
});

it('sends a heartbeat as soon as a watch has got the events that it missed', async () => {
  receiveHeartbeat();
  const history = new EventHistory(0);
  for (const index of [2, 3]) history.add({ index, events: [granted] });
  const stream = createStream(create(WatchRequestSchema, { afterIndex: 1n }));
  watches(history, 0).watch(stream, 3, watcher);
  await nextTurn();
  const responses: (WatchResponse | null)[] = [stream.read(), stream.read(), stream.read()];
  expect(responses.map((response) => response?.events.length)).toEqual([1, 1, 0]);
  stream.destroy();
});

describe('without a leader', () => {
  it('sends no heartbeat to a watch, because it would mean that nothing has changed', () => {
    const stream = createStream(create(WatchRequestSchema));
    watches().watch(stream, 0, watcher);
    vi.advanceTimersByTime(2_000);
    expect(stream.read()).toBeNull();
    stream.destroy();
  });

  it('redirects watchers to another node once an election should have finished', () => {
    receiveHeartbeat();
    const watching = createStream(create(WatchRequestSchema));
    watches().watch(watching, 0, watcher);
    const observing = createStream(create(ObserveRequestSchema, { election: 'boss' }));
    void watches().observe(observing, upToDate, watcher);
    const errors: unknown[] = [];
    for (const stream of [watching, observing]) stream.on('error', (error) => errors.push(error));
    vi.advanceTimersByTime(9_000);
    expect(errors).toEqual([]);
    // No heartbeat arrives for longer than an election timeout and the grace period.
    const startMs = performance.now();
    for (let passedMs = 0; passedMs < 1_500; passedMs += 10)
      member.replica.turn(startMs + passedMs);
    vi.advanceTimersByTime(3_000);
    expect(errors).toEqual([]);
    vi.advanceTimersByTime(3_000);
    const unavailable = { code: status.UNAVAILABLE };
    expect(errors).toMatchObject([unavailable, unavailable]);
  });

  it("doesn't report the leader of an election", async () => {
    const stream = createStream(create(ObserveRequestSchema, { election: 'boss' }));
    await watches().observe(stream, upToDate, watcher);
    expect(stream.read()).toBeNull();
    receiveHeartbeat();
    member.runner.deliver(member.replica.turn(performance.now()));
    expect(stream.read()).toMatchObject({ term: 0n });
    stream.destroy();
  });
});

describe('an observer of an election', () => {
  beforeEach(receiveHeartbeat);

  it('gets the current leader', async () => {
    const stream = createStream(create(ObserveRequestSchema, { election: 'boss' }));
    await watches().observe(stream, upToDate, { ...watcher, showsSessions: true });
    expect(stream.read()).toMatchObject({ term: 0n });
    await nextTurn();
    receiveState();
    expect(stream.read()).toMatchObject({ sessionId: 9n });
    stream.destroy();
  });

  it('gets its last response again as a heartbeat, because an empty one means no leader', async () => {
    receiveState();
    const stream = createStream(create(ObserveRequestSchema, { election: 'boss' }));
    await watches().observe(stream, upToDate, watcher);
    expect(stream.read()).toMatchObject({ term: 1n });
    await nextTurn();
    vi.advanceTimersByTime(2_000);
    expect([stream.read(), stream.read()]).toMatchObject([{ term: 1n }, null]);
    stream.destroy();
  });

  it("gets nothing from a node that hasn't caught up yet", async () => {
    const stream = createStream(create(ObserveRequestSchema, { election: 'boss' }));
    const caughtUp = Promise.withResolvers<void>();
    const observing = watches().observe(stream, () => caughtUp.promise, watcher);
    await nextTurn();
    receiveState();
    expect(stream.read()).toBeNull();
    caughtUp.resolve();
    await observing;
    expect(stream.read()).toMatchObject({ sessionId: 0n, term: 1n });
    stream.destroy();
  });
});
