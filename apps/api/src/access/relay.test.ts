import { EventEmitter } from 'node:events';
import { createLog } from '@windlass/telemetry';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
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
beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  const stopping = new AbortController().signal;
  relay = createRelay({ heartbeatMs: 15_000, stopping, nowMs: Date.now, log });
});
afterEach(() => void vi.useRealTimers());

async function open(expiresAtMs: number | null = null) {
  const [client, pod] = [new Socket(), new Socket()];
  const caller = { userId: 'ada', expiresAtMs, teams: { roles: new Map(), latest: () => ({}) } };
  relay(client as never, {
    caller: caller as never,
    namespace: 'default',
    isVisible: async () => true,
    connect: async () => pod as never,
    renew: async (token) => ({ ...caller, expiresAtMs: Number(token) }) as never,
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
