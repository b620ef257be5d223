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
import { LockCalls } from '../group/lock-calls.ts';
import { fromLeader, type NewMember, newMember } from '../testing/new-member.ts';
import { EventHistory } from './event-history.ts';
import { Watches } from './watches.ts';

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

function watches(): Watches {
  const history = new EventHistory(0);
  member.runner.onEvents((events) => history.add(events));
  return new Watches(new LockCalls(member.group), history);
}

const upToDate = () => Promise.resolve();

function createStream<Request>(request: Request) {
  return Object.assign(new PassThrough({ objectMode: true }), { request });
}

/** A leader's heartbeat, which comes every 50 ms. */
function receiveHeartbeat(): void {
  member.replica.receive(fromLeader({ kind: MessageKind.Heartbeat }));
}

/** Replaces the state with one in which `boss` is held. */
function receiveState(): void {
  const { runner, replica } = member;
  const operation = acquire({ sequence: 1, key: 'boss' });
  replica.machine.apply({ index: 50, term: 2 }, [
    { kind: 'open-session', sessionId: 9, ttlMs: 1_000, clientName: '' },
    { kind: 'operation', sessionId: 9, operation },
  ]);
  runner.deliver({ ...nothing, notices: [{ kind: 'state-received', index: 50 }] });
}

it('notifies a watch of a gap', () => {
  const stream = createStream(create(WatchRequestSchema));
  watches().watch(stream);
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
  watches().watch(stream);
  await nextTurn();
  const event = { kind: 1, sessionId: 1, token: 1, metadata: new Uint8Array(4_096) } as const;
  const changed = Array.from({ length: 256 }, (_, at) => ({ ...event, key: `k${at}` }));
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

it('reads an event a few times, however many other keys are watched', async () => {
  const all = watches();
  const open = (prefix: string) => {
    const stream = createStream(create(WatchRequestSchema, { prefix }));
    all.watch(stream);
    return stream;
  };
  const others = Array.from({ length: 100 }, (_, at) => open(`other/${at}`));
  const [closed, ...matching] = ['a/', 'a/', 'a/b', ''].map(open);
  for (let turn = 0; turn < 110; turn += 1) await nextTurn();
  closed?.emit('cancelled');
  let reads = 0;
  const event = {
    kind: 1,
    sessionId: 1,
    token: 1,
    metadata: new Uint8Array(),
    get key() {
      reads += 1;
      return 'a/b';
    },
  } as const;
  member.runner.deliver({ ...nothing, events: [{ index: 1, events: [event] }] });
  expect(reads).toBeLessThan(30);
  for (const stream of matching) expect(stream.read()).toMatchObject({ events: [{ key: 'a/b' }] });
  for (const stream of [closed, ...others]) expect(stream?.read()).toBeNull();
  for (const stream of [...matching, ...others]) stream.destroy();
});

it("reports no gap if only other keys' events were lost before the watch fell behind", async () => {
  const stream = createStream(create(WatchRequestSchema, { prefix: 'a' }));
  watches().watch(stream);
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
  watches().watch(stream);
  const event = { kind: 3, sessionId: 1, token: 1, metadata: new Uint8Array() } as const;
  const freed = Array.from({ length: 10_000 }, (_, at) => ({ ...event, key: `${at}`.padEnd(900) }));
  member.runner.deliver({ ...nothing, events: [{ index: 9, events: freed }] });
  const responses: WatchResponse[] = [];
  for await (const response of stream) {
    responses.push(response);
    if (response.index === 9n) break;
  }
  const sizes = responses.map((response) => toBinary(WatchResponseSchema, response).length);
  expect(Math.max(...sizes)).toBeLessThan(4 * 1024 * 1024);
  const keys = responses.flatMap(({ events }) => events.map(({ key }) => key));
  expect(keys).toEqual(freed.map(({ key }) => key));
  // A client that resumes after any response but the last one misses nothing.
  expect(responses.map(({ index }) => index)).toEqual([...responses.slice(1).map(() => 8n), 9n]);
  stream.destroy();
});

it("doesn't disconnect a watch that resumes far behind, however many events it missed", () => {
  const history = new EventHistory(0);
  const event = { kind: 1, sessionId: 1, token: 1, metadata: new Uint8Array(1_000) } as const;
  for (let index = 1; index <= 10_000; index += 1) {
    history.add({ index, events: [{ ...event, key: 'k' }] });
  }
  const stream = createStream(create(WatchRequestSchema, { afterIndex: 1n }));
  const errors: unknown[] = [];
  stream.on('error', (error) => errors.push(error));
  new Watches(new LockCalls(member.group), history).watch(stream);
  member.runner.deliver({
    ...nothing,
    events: [{ index: 10_001, events: [{ ...event, key: 'k' }] }],
  });
  expect(errors).toEqual([]);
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
  new Watches(new LockCalls(member.group), history).watch(stream);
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

it('lets one watch catch up per turn, however many resume together', async () => {
  const history = new EventHistory(0);
  const event = { kind: 1, key: 'k', sessionId: 1, token: 1, metadata: new Uint8Array() } as const;
  for (let index = 1; index <= 5_000; index += 1) history.add({ index, events: [event] });
  const resumed = new Watches(new LockCalls(member.group), history);
  const streams = [1, 2, 3].map(() => createStream(create(WatchRequestSchema, { afterIndex: 1n })));
  for (const stream of streams) resumed.watch(stream);
  await nextTurn();
  expect(streams.map((stream) => stream.readableLength > 0)).toEqual([true, false, false]);
  await nextTurn();
  expect(streams.map((stream) => stream.readableLength > 0)).toEqual([true, true, false]);
  for (const stream of streams) stream.destroy();
});

it('reports the end of the gap to a watch that resumes too late', async () => {
  const history = new EventHistory(0);
  history.reset(50);
  const stream = createStream(create(WatchRequestSchema, { afterIndex: 10n }));
  new Watches(new LockCalls(member.group), history).watch(stream);
  await nextTurn();
  expect(stream.read()).toMatchObject({ gap: true, index: 50n, events: [] });
  stream.destroy();
});

describe('without a leader', () => {
  it('redirects watchers to another node once an election should have finished', () => {
    receiveHeartbeat();
    const watching = createStream(create(WatchRequestSchema));
    watches().watch(watching);
    const observing = createStream(create(ObserveRequestSchema, { election: 'boss' }));
    void watches().observe(observing, upToDate);
    const errors: unknown[] = [];
    for (const stream of [watching, observing]) stream.on('error', (error) => errors.push(error));
    vi.advanceTimersByTime(9_000);
    expect(errors).toEqual([]);
    // No heartbeat arrives for longer than an election timeout.
    const startMs = performance.now();
    for (let passedMs = 0; passedMs < 500; passedMs += 10) member.replica.turn(startMs + passedMs);
    vi.advanceTimersByTime(3_000);
    expect(errors).toEqual([]);
    vi.advanceTimersByTime(3_000);
    const unavailable = { code: status.UNAVAILABLE };
    expect(errors).toMatchObject([unavailable, unavailable]);
  });

  it("doesn't report the leader of an election", async () => {
    const stream = createStream(create(ObserveRequestSchema, { election: 'boss' }));
    await watches().observe(stream, upToDate);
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
    await watches().observe(stream, upToDate, true);
    expect(stream.read()).toMatchObject({ term: 0n });
    await nextTurn();
    receiveState();
    expect(stream.read()).toMatchObject({ sessionId: 9n });
    stream.destroy();
  });

  it('gets its last response again as a heartbeat, because an empty one means no leader', async () => {
    receiveState();
    const stream = createStream(create(ObserveRequestSchema, { election: 'boss' }));
    await watches().observe(stream, upToDate);
    expect(stream.read()).toMatchObject({ term: 1n });
    await nextTurn();
    vi.advanceTimersByTime(2_000);
    expect([stream.read(), stream.read()]).toMatchObject([{ term: 1n }, null]);
    stream.destroy();
  });

  it("gets nothing from a node that hasn't caught up yet", async () => {
    const stream = createStream(create(ObserveRequestSchema, { election: 'boss' }));
    const caughtUp = Promise.withResolvers<void>();
    const observing = watches().observe(stream, () => caughtUp.promise);
    await nextTurn();
    receiveState();
    expect(stream.read()).toBeNull();
    caughtUp.resolve();
    await observing;
    expect(stream.read()).toMatchObject({ sessionId: 0n, term: 1n });
    stream.destroy();
  });
});
