/** Tests that consuming continues and nothing is lost, whatever happens to the server. */

import { eventually } from '@windlass/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { workerStreams } from '../streams/definitions.ts';
import { ensureStreams } from '../streams/ensure.ts';
import {
  consumeRevisions,
  getManager,
  openBus,
  ownNats,
  ownStack,
  publishMany,
  recordingHandler,
  streamState,
  testPrefix,
  testStack,
  wakes,
} from '../testing/harness.ts';
import type { Verdict } from './handlers.ts';

const ack = async (): Promise<Verdict> => ({ kind: 'ack' });
/** Messages that were being handled during the outage are delivered again after this time. */
const ackWaitMs = 2_000;
/** These tests restart servers, which takes seconds each on a busy machine. */
const timeout = 240_000;

describe('a server that is killed under load', { timeout }, () => {
  it('loses nothing: every wake-up is handled, and few of them twice', async () => {
    const { server, bus, prefix, stream } = await ownStack();
    const worker = await openBus(server.url);
    const handled = new Map<string, number>();
    consumeRevisions(worker, prefix, {
      ackWaitMs,
      concurrency: 16,
      handle: async ({ subject }) => {
        await new Promise((resolve) => setTimeout(resolve, 3));
        handled.set(subject, (handled.get(subject) ?? 0) + 1);
        return { kind: 'ack' };
      },
    });
    const total = 4_000;
    const batch = 250;
    const publishing = (async () => {
      const outcomes = [];
      for (let from = 0; from < total; from += batch) {
        outcomes.push(...(await publishMany(bus, wakes(prefix, from, batch))));
      }
      return outcomes;
    })();
    for (const [round, until] of [500, 1_500].entries()) {
      // Without a new connection, the second kill would only prolong the first outage.
      await eventually(() => expect(worker.logged('nats_connected')).toHaveLength(round + 1));
      await eventually(() => expect(handled.size).toBeGreaterThan(until), { deadlineMs: 60_000 });
      await server.current().process.kill();
      await server.restart();
    }
    expect((await publishing).filter((outcome) => !outcome.ok)).toEqual([]);
    await eventually(() => expect(handled.size).toBe(total), { deadlineMs: 60_000 });
    await eventually(async () => expect((await streamState(bus, stream)).messages).toBe(0), {
      deadlineMs: 60_000,
    });
    const repeated = [...handled.values()].filter((count) => count > 1).length;
    // Messages that were held or just acknowledged at each of the two kills.
    expect(repeated).toBeLessThan(total / 2);
    expect(worker.logged('nats_connection_lost')).toHaveLength(2);
  });
});

describe('a handler that finishes during an outage', { timeout }, () => {
  it('has its acknowledgement sent after the outage', async () => {
    const { server, bus, prefix, stream } = await ownStack();
    const end = Promise.withResolvers<void>();
    const deliveries: number[] = [];
    consumeRevisions(bus, prefix, {
      ackWaitMs: 60_000,
      handle: async (_message, { delivery }) => {
        deliveries.push(delivery);
        await end.promise;
        return { kind: 'ack' };
      },
    });
    await publishMany(bus, wakes(prefix, 0, 3));
    await eventually(() => expect(deliveries).toHaveLength(3));
    // A normal stop: a killed server may forget its last deliveries, and repeat them.
    await server.current().stop();
    await eventually(() => expect(bus.internal.link.clients).toBeNull());
    end.resolve();
    await server.restart();
    await eventually(async () => expect((await streamState(bus, stream)).messages).toBe(0));
    expect(deliveries).toEqual([1, 1, 1]);
  });
});

describe('the consumer', () => {
  it('is created again if it is deleted', async () => {
    const { bus, prefix, stream } = await testStack();
    const { handle, handled } = recordingHandler();
    consumeRevisions(bus, prefix, { handle });
    for (let round = 0; round < 3; round += 1) {
      await publishMany(bus, wakes(prefix, round * 100, 50));
      await eventually(() => expect(new Set(handled).size).toBe(round * 50 + 50));
      await (await getManager(bus)).consumers.delete(stream, 'worker');
    }
    await publishMany(bus, wakes(prefix, 1_000, 50));
    await eventually(() => expect(new Set(handled).size).toBe(200));
    // The reason varies: the server never responds to a request that arrives during the deletion,
    // and a new consumer can race with the deletion.
    const restarts = (await bus.metrics.text()).matchAll(/_consumer_restarts_total\{.*\} (\d+)/g);
    expect([...restarts].reduce((sum, [, count]) => sum + Number(count), 0)).toBeGreaterThanOrEqual(
      3,
    );
  });

  it('is checked and used again after missed heartbeats', async () => {
    const { bus, prefix, stream } = await testStack();
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
    onTestFinished(() => void vi.useRealTimers());
    consumeRevisions(bus, prefix, { handle: ack });
    await eventually(() => expect(bus.logged('nats_consumer_started')).toHaveLength(1));
    vi.advanceTimersByTime(15_000);
    await publishMany(bus, wakes(prefix, 0, 10));
    await eventually(async () => expect((await streamState(bus, stream)).messages).toBe(0));
    expect(bus.logged('nats_consumer_interrupted')).toMatchObject([{ reason: 'unavailable' }]);
  });

  it('is updated if its settings change', async () => {
    const { bus, prefix, stream } = await testStack();
    const first = consumeRevisions(bus, prefix, {
      ackWaitMs: 2_000,
      handle: ack,
    });
    const config = async () =>
      (await (await getManager(bus)).consumers.info(stream, 'worker')).config;
    await eventually(async () => expect((await config()).ack_wait).toBe(2_000 * 1e6));
    await first.stop();
    consumeRevisions(bus, prefix, { ackWaitMs: 3_000, handle: ack });
    await eventually(async () => expect(await config()).toMatchObject({ ack_wait: 3_000 * 1e6 }));
  });

  it('is created again with its stream if the stream is deleted', async () => {
    const { bus, prefix, stream } = await testStack();
    const { handle, handled } = recordingHandler();
    consumeRevisions(bus, prefix, { handle });
    await publishMany(bus, wakes(prefix, 0, 10));
    await eventually(() => expect(handled).toHaveLength(10));
    await (await getManager(bus)).streams.delete(stream);
    await eventually(async () => expect((await streamState(bus, stream)).messages).toBe(0));
    await publishMany(bus, wakes(prefix, 100, 10));
    await eventually(() => expect(handled).toHaveLength(20));
  });

  it('starts as soon as its stream exists', async () => {
    const { url, prefix } = await testPrefix();
    const bus = await openBus(url);
    const { handle, handled } = recordingHandler();
    consumeRevisions(bus, prefix, { handle });
    await eventually(() => expect(bus.logged('nats_consumer_interrupted')).toHaveLength(1));
    await ensureStreams(bus, workerStreams(prefix, 1));
    await publishMany(bus, wakes(prefix, 0, 10));
    await eventually(() => expect(handled).toHaveLength(10));
    // The problem is logged once, after any number of attempts.
    expect(bus.logged('nats_consumer_interrupted')).toHaveLength(1);
  });
});

describe('a server that has lost its state', { timeout }, () => {
  it('gets its streams and consumers again', async () => {
    const { server: first, bus, prefix } = await ownStack();
    const { handle, handled } = recordingHandler();
    consumeRevisions(bus, prefix, { handle });
    await publishMany(bus, wakes(prefix, 0, 10));
    await eventually(() => expect(handled).toHaveLength(10));
    await first.current().process.kill();
    await ownNats({ port: first.port });
    const outcomes = await publishMany(bus, wakes(prefix, 100, 10));
    expect(outcomes.filter((outcome) => !outcome.ok)).toEqual([]);
    await eventually(() => expect(handled).toHaveLength(20));
  });
});

describe('a server that silently stops responding', { timeout }, () => {
  it('is disconnected after a while, and used again when it responds', async () => {
    // With credentials, the server closes the socket of a timed-out attempt after seconds.
    const server = await ownNats({ config: 'authorization { token: secret }' });
    const bus = await openBus(server.url, { credentials: { kind: 'token', token: 'secret' } });
    const prefix = 'stack';
    await ensureStreams(bus, workerStreams(prefix, 1));
    const { handle, handled } = recordingHandler();
    consumeRevisions(bus, prefix, { ackWaitMs, handle });
    await publishMany(bus, wakes(prefix, 0, 100));
    await eventually(() => expect(new Set(handled).size).toBe(100));
    await server.current().process.pause();
    await eventually(() => expect(bus.ping()).rejects.toMatchObject({ code: 'unavailable' }));
    await eventually(() => expect(bus.logged('nats_connection_lost')).toHaveLength(1), {
      deadlineMs: 45_000,
    });
    // The kernel accepts the connection, but the server doesn't respond.
    await eventually(() => expect(bus.logged('nats_connection_failed')).toHaveLength(1), {
      deadlineMs: 45_000,
    });
    await server.current().process.resume();
    const outcomes = await publishMany(bus, wakes(prefix, 1_000, 100));
    expect(outcomes.filter((outcome) => !outcome.ok)).toEqual([]);
    await eventually(() => expect(new Set(handled).size).toBe(200));
    // The end of that socket must not affect the new connection (ADR 0057).
    const connections = async () => (await fetch(`${server.current().monitorUrl}/connz`)).json();
    await eventually(async () => expect(await connections()).toMatchObject({ total: 1 }));
    await bus.ping();
    expect(bus.logged('nats_connection_lost')).toHaveLength(1);
  });
});
