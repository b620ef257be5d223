import { EventEmitter } from 'node:events';
import { WindlassError } from '@windlass/errors';
import { createLog } from '@windlass/telemetry';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { memoryPreview } from '../testing/previews.ts';
import { testCaller } from '../testing/teams.ts';
import { createRelay, type Relay } from './relay.ts';

/** Sends nothing until the test calls `flush`. */
class Socket extends EventEmitter {
  isPaused = true;
  bufferedAmount = 0;
  reasons: string[] = [];
  unsent: (() => void)[] = [];
  ping = vi.fn<() => void>();
  close = vi.fn<() => void>();
  terminate = vi.fn<() => void>();
  pause() {
    this.isPaused = true;
  }
  resume() {
    this.isPaused = false;
  }
  send(data: string | Buffer, done: () => void) {
    if (typeof data === 'string') this.reasons.push(JSON.parse(data).reason);
    else this.unsent.push(done);
  }
  flush() {
    this.unsent.shift()?.();
  }
}

const log = createLog({ app: 'api', level: 'error', format: 'json' });
let relay: Relay;
let previews: ReturnType<typeof memoryPreview>;
beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  const stopping = new AbortController().signal;
  previews = memoryPreview();
  relay = createRelay({ previews, heartbeatMs: 15_000, stopping, nowMs: Date.now, log });
});
afterEach(() => void vi.useRealTimers());

type Access = Parameters<Relay>[1];

const ada = testCaller('ada');
/** In these tests, a token is the time at which it expires. */
const renew: Access['renew'] = async (token) => ({ ...ada, expiresAtMs: Number(token) });

async function open(expiresAtMs: number | null = null, more: Partial<Access> = {}) {
  const [client, pod] = [new Socket(), new Socket()];
  relay(client as never, {
    caller: { ...ada, expiresAtMs },
    namespace: 'default',
    isCommand: false,
    isVisible: async () => true,
    connect: async () => pod as never,
    findPodEnd: async () => null,
    renew,
    ...more,
  });
  await vi.advanceTimersByTimeAsync(0);
  return { client, pod };
}

it('reads from a side only when all its messages have been sent', async () => {
  const { client, pod } = await open();
  for (const [from, to] of [
    [client, pod],
    [pod, client],
  ] as const) {
    for (const byte of [1, 2]) from.emit('message', Buffer.of(byte), true);
    to.flush();
    expect(from.isPaused).toBe(true);
    to.flush();
    expect(from.isPaused).toBe(false);
  }
});

it('pings only the client, and drops the pod when the renewed token expires', async () => {
  const { client, pod } = await open(10_000);
  client.emit('message', '{"token":"40000"}', false);
  await vi.advanceTimersByTimeAsync(39_999);
  expect([client.reasons, client.ping.mock.calls.length, pod.ping.mock.calls]).toEqual([[], 2, []]);
  await vi.advanceTimersByTimeAsync(1);
  expect(client.reasons).toEqual(['token-expired']);
  expect(pod.terminate).toHaveBeenCalledBefore(client.close);
});

it('ends after eight hours', async () => {
  const { client } = await open();
  vi.advanceTimersByTime(8 * 3_600_000);
  expect(client.reasons).toEqual(['time-limit']);
});

it.each([[['hello']], [['{"token":"1"}', '{"token":"2"}']]])('ends after %j', async (texts) => {
  const { client } = await open();
  for (const text of texts) client.emit('message', text, false);
  expect(client.reasons).toEqual(['malformed-request']);
});

it('allows a user 30 connections, and frees those that are closed', async () => {
  const first = await open();
  for (let count = 1; count < 30; count += 1) await open();
  expect((await open()).client.reasons).toEqual(['rate-limited']);
  first.client.emit('close');
  expect(first.pod.close).toHaveBeenCalled();
  expect((await open()).client.reasons).toEqual([]);
});

it('follows the expiry of the newest token, even if that is earlier', async () => {
  const { client } = await open(3_600_000);
  client.emit('message', '{"token":"10000"}', false);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(client.reasons).toEqual(['token-expired']);
});

describe('the end of the socket to the pod', () => {
  const deleted = { message: 'Pod a was deleted.', isComplete: false };

  it.each([
    { isCommand: false, last: '\0data', code: 1000, end: null, reason: 'finished' },
    { isCommand: false, last: '\0data', code: 1006, end: null, reason: 'connection-lost' },
    { isCommand: false, last: '\0data', code: 1006, end: deleted, reason: 'pod-stopped' },
    { isCommand: true, last: '\x03{}', code: 1006, end: null, reason: 'finished' },
    { isCommand: true, last: '\x03', code: 1000, end: null, reason: 'connection-lost' },
  ])('is reported: %j', async ({ isCommand, last, code, end, reason }) => {
    const { client, pod } = await open(null, { isCommand, findPodEnd: async () => end });
    pod.emit('message', Buffer.from(last), true);
    pod.emit('close', code);
    await vi.advanceTimersByTimeAsync(0);
    expect(client.reasons).toEqual([reason]);
    expect(client.close).not.toHaveBeenCalled();
  });

  it.each([
    [deleted, 'pod-stopped'],
    [null, 'no-cause'],
  ])('is explained on request, but only once: %j', async (end, reason) => {
    const { client, pod } = await open(null, { findPodEnd: async () => end });
    client.emit('message', '{"explain":true}', false);
    client.emit('message', '{"explain":true}', false);
    expect(pod.close).toHaveBeenCalledOnce();
    pod.emit('close', 1006);
    await vi.advanceTimersByTimeAsync(0);
    expect(client.reasons).toEqual([reason]);
  });
});

describe.each<[string, () => Promise<never>]>([
  ['fails', () => Promise.reject(new WindlassError('unavailable', 'It is down.'))],
  ['hangs', () => new Promise(() => undefined)],
])('while a server %s, a connection', (_, fail) => {
  it.each([1, 5_000])('outlasts each outage of 60 seconds, from %i ms on', async (startMs) => {
    const isDown = () => (Date.now() - startMs) % 100_000 < 60_000;
    const { client } = await open(null, { isVisible: async () => (isDown() ? fail() : true) });
    await vi.advanceTimersByTimeAsync(300_000);
    expect(client.reasons).toEqual([]);
  });

  it('ends in a longer outage', async () => {
    const { client, pod } = await open(null, { isVisible: fail });
    await vi.advanceTimersByTimeAsync(70_000);
    expect(client.reasons).toEqual(['unavailable']);
    expect(pod.terminate).toHaveBeenCalled();
  });

  it('ends with its token, if the next one cannot be verified', async () => {
    const { client } = await open(20_000, { isVisible: fail, renew: fail });
    client.emit('message', '{"token":"90000"}', false);
    await vi.advanceTimersByTimeAsync(20_000);
    expect(client.reasons).toEqual(['token-expired']);
  });

  it('gets its renewed token after the outage', async () => {
    const { client } = await open(30_000, {
      renew: (token) => (Date.now() < 15_000 ? fail() : renew(token)),
    });
    client.emit('message', '{"token":"90000"}', false);
    await vi.advanceTimersByTimeAsync(89_000);
    expect(client.reasons).toEqual([]);
  });

  it('ends at once if the caller is known to have left the team', async () => {
    const caller = testCaller('ada', () => [{ namespace: 'shop', team: 'shop' }]);
    const { client } = await open(null, { caller, namespace: 'shop', isVisible: fail });
    await vi.advanceTimersByTimeAsync(5_000);
    expect(client.reasons).toEqual(['access-lost']);
  });
});

it('ends a connection when its preview is closed, also after a renewal of its token', async () => {
  const { caller } = previews;
  const renewInPreview = async () => ({ ...caller, expiresAtMs: 90_000 });
  const { client, pod } = await open(null, { caller, namespace: 'shop', renew: renewInPreview });
  client.emit('message', '{"token":"90000"}', false);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(client.reasons).toEqual([]);
  previews.close();
  await vi.advanceTimersByTimeAsync(5_000);
  expect(client.reasons).toEqual(['preview-closed']);
  expect(pod.terminate).toHaveBeenCalled();
});
