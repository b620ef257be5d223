/** How many messages a process holds, for how long, and what a stop leaves. With a real server. */

import { eventually } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import { subjects } from '../names.ts';
import { publish } from '../publish/publish.ts';
import { workerStreams } from '../streams/definitions.ts';
import { ensureStreams } from '../streams/ensure.ts';
import {
  afterTest,
  consumeRevisions,
  getManager,
  openBus,
  publishMany,
  recordingHandler,
  streamState,
  testPrefix,
  testStack,
  wake,
  wakes,
} from '../testing/harness.ts';
import type { Verdict } from './handlers.ts';

async function setUp() {
  const { url, bus, prefix, stream } = await testStack();
  const waiting = async () => (await streamState(bus, stream)).messages;
  const info = async () => (await getManager(bus)).consumers.info(stream, 'worker');
  return { url, bus, prefix, stream, waiting, info };
}

/** A promise that a test resolves to let the handlers continue. */
function gate() {
  const { promise, resolve } = Promise.withResolvers<void>();
  afterTest(async () => resolve());
  return { wait: () => promise, open: () => resolve() };
}

describe('concurrency', () => {
  it('runs twice as many handlers while the first ones are slow', async () => {
    const { bus, prefix } = await setUp();
    await publishMany(bus, wakes(prefix, 0, 8));
    const { wait, open } = gate();
    let [running, runningMax, done] = [0, 0, 0];
    consumeRevisions(bus, prefix, {
      concurrency: 2,
      slowAfterMs: 1,
      handle: async () => {
        running += 1;
        runningMax = Math.max(runningMax, running);
        await wait();
        running -= 1;
        done += 1;
        return { kind: 'ack' };
      },
    });
    await eventually(() => running === 4);
    open();
    await eventually(() => done === 8);
    expect(runningMax).toBe(4);
  });

  it('never exceeds its limit of handlers, although it fetches the whole backlog', async () => {
    const { bus, prefix, waiting, info } = await setUp();
    await publishMany(bus, wakes(prefix, 0, 300));
    const busy = gate();
    let running = 0;
    let runningMax = 0;
    let handled = 0;
    consumeRevisions(bus, prefix, {
      concurrency: 3,
      handle: async () => {
        running += 1;
        runningMax = Math.max(runningMax, running);
        await busy.wait();
        await new Promise((resolve) => setTimeout(resolve, 2));
        running -= 1;
        handled += 1;
        return { kind: 'ack' };
      },
    });
    await publish(bus, wake(prefix, 'late'));
    await eventually(async () => expect((await info()).num_ack_pending).toBe(301));
    busy.open();
    await eventually(async () => expect(await waiting()).toBe(0));
    expect(handled).toBe(301);
    expect(runningMax).toBe(3);
  });

  it('shares the backlog that it has fetched with a process that starts later', async () => {
    const { url, bus, prefix, info } = await setUp();
    await publishMany(bus, wakes(prefix, 0, 100));
    const busy = gate();
    consumeRevisions(bus, prefix, { handle: () => busy.wait().then(() => ({ kind: 'ack' })) });
    await eventually(async () => expect((await info()).num_ack_pending).toBe(100));
    const { handle, handled } = recordingHandler();
    consumeRevisions(await openBus(url), prefix, { handle });
    await eventually(() => expect(handled.length).toBeGreaterThan(40));
    busy.open();
  });

  it('keeps only the newest waiting message of a subject, in the place of the first', async () => {
    const { bus, prefix, waiting } = await setUp();
    const names = ['busy', 'web', 'api', 'web', 'web'];
    for (const [index, name] of names.entries()) await publish(bus, wake(prefix, name, index));
    const busy = gate();
    const handled: string[] = [];
    consumeRevisions(bus, prefix, {
      concurrency: 1,
      handle: async ({ id }) => {
        handled.push(id);
        await busy.wait();
        return { kind: 'ack' };
      },
    });
    await eventually(async () => expect(await waiting()).toBe(3));
    busy.open();
    await eventually(() => expect(handled).toEqual(['busy-0', 'web-4', 'api-2']));
  });

  it('distributes messages among processes, delivering each once', async () => {
    const { url, bus, prefix, waiting } = await setUp();
    const other = await openBus(url);
    const handled: string[] = [];
    const sharing = new Set<number>();
    const both = gate();
    for (const [index, each] of [bus, other].entries()) {
      consumeRevisions(each, prefix, {
        handle: async ({ subject }) => {
          handled.push(subject);
          sharing.add(index);
          // The first process waits until the other one has a message too.
          if (sharing.size === 2) both.open();
          await both.wait();
          return { kind: 'ack' };
        },
      });
    }
    await publishMany(bus, wakes(prefix, 0, 500));
    await eventually(async () => expect(await waiting()).toBe(0));
    expect(handled).toHaveLength(500);
    expect(new Set(handled).size).toBe(500);
  });
});

describe('a long handler', () => {
  it('prevents another delivery of its message, and of those that wait behind it', async () => {
    // Retried, because a pause of the machine for longer than ack_wait legitimately causes a
    // redelivery.
    await eventually(async () => expect(await deliveriesOfLongHandler()).toEqual([1, 1]));
  });

  async function deliveriesOfLongHandler(): Promise<readonly number[]> {
    const { bus, prefix, waiting } = await setUp();
    await publishMany(bus, wakes(prefix, 0, 2));
    const deliveries: number[] = [];
    consumeRevisions(bus, prefix, {
      concurrency: 1,
      ackWaitMs: 4_000,
      handle: async (_message, { delivery }) => {
        deliveries.push(delivery);
        // Longer than ack_wait, both for this message and for the waiting one.
        if (deliveries.length === 1) await new Promise((resolve) => setTimeout(resolve, 6_000));
        return { kind: 'ack' };
      },
    });
    await eventually(async () => expect(await waiting()).toBe(0));
    return deliveries;
  }

  it('is aborted at its deadline, and its message is delivered again', async () => {
    const { bus, prefix, waiting } = await setUp();
    await publish(bus, wake(prefix, 'web'));
    const reasons: string[] = [];
    consumeRevisions(bus, prefix, {
      handlerDeadlineMs: 300,
      handle: async (_message, { signal, delivery }) => {
        if (delivery > 1) return { kind: 'ack' };
        const { promise, resolve } = Promise.withResolvers<void>();
        signal.addEventListener('abort', () => resolve());
        await promise;
        reasons.push(String(signal.reason));
        throw signal.reason;
      },
    });
    await eventually(async () => expect(await waiting()).toBe(0));
    expect(reasons).toEqual(['Error: the handler timed out after 0.3 s']);
  });

  it('loses its message to another process when it ignores its deadline', async () => {
    const { url, bus, prefix, waiting } = await setUp();
    const other = await openBus(url);
    const stuck = gate();
    await publish(bus, wake(prefix, 'web'));
    let begun = 0;
    consumeRevisions(bus, prefix, {
      concurrency: 1,
      ackWaitMs: 400,
      handlerDeadlineMs: 300,
      handle: async () => {
        begun += 1;
        await stuck.wait();
        return { kind: 'ack' };
      },
    });
    await eventually(() => expect(begun).toBe(1));
    const seen: number[] = [];
    consumeRevisions(other, prefix, {
      ackWaitMs: 400,
      handle: async (_message, { delivery }) => {
        seen.push(delivery);
        return { kind: 'ack' };
      },
    });
    // The first process still has an open request at the server, and returns what it gets.
    await eventually(async () => expect(await waiting()).toBe(0));
    expect(begun).toBe(1);
  });
});

describe('stop', () => {
  it('lets handlers finish, and returns messages that have not been started', async () => {
    const { url, bus, prefix, stream, waiting, info } = await setUp();
    await publishMany(bus, wakes(prefix, 0, 20));
    const busy = gate();
    let begun = 0;
    const consumption = consumeRevisions(bus, prefix, {
      concurrency: 2,
      ackWaitMs: 60_000,
      handle: async () => {
        begun += 1;
        await busy.wait();
        return { kind: 'ack' };
      },
    });
    await eventually(async () => expect((await info()).num_ack_pending).toBe(20));
    const stopped = consumption.stop();
    busy.open();
    await stopped;
    expect(begun).toBe(2);
    // The server has received the acknowledgements, but JetStream processes them in the background.
    await eventually(async () => expect(await waiting()).toBe(18));
    const other = await openBus(url);
    consumeRevisions(other, prefix, { ackWaitMs: 60_000, handle: async () => ({ kind: 'ack' }) });
    // No message has to wait for ack_wait.
    await eventually(async () => expect(await waiting()).toBe(0), { deadlineMs: 30_000 });
    expect((await (await getManager(bus)).streams.info(stream)).state.consumer_count).toBe(1);
  });

  it('aborts handlers at its deadline, and returns their messages', async () => {
    const { url, bus, prefix, waiting } = await setUp();
    await publish(bus, wake(prefix, 'web'));
    const stuck = gate();
    let aborted = false;
    let begun = false;
    const consumption = consumeRevisions(bus, prefix, {
      ackWaitMs: 60_000,
      handle: async (_message, { signal }) => {
        begun = true;
        signal.addEventListener('abort', () => {
          aborted = true;
        });
        await stuck.wait();
        return { kind: 'ack' };
      },
    });
    await eventually(() => expect(begun).toBe(true));
    const startedMs = performance.now();
    await consumption.stop(200);
    expect(performance.now() - startedMs).toBeLessThan(30_000);
    expect(aborted).toBe(true);
    const other = await openBus(url);
    let delivery = 0;
    consumeRevisions(other, prefix, {
      ackWaitMs: 60_000,
      handle: async (_message, context) => {
        delivery = context.delivery;
        return { kind: 'ack' };
      },
    });
    await eventually(async () => expect(await waiting()).toBe(0));
    expect(delivery).toBe(2);
  });

  it('returns a message that is in flight', async () => {
    const { bus, prefix, waiting, info } = await setUp();
    const options = { ackWaitMs: 600_000, handle: async (): Promise<Verdict> => ({ kind: 'ack' }) };
    const consumption = consumeRevisions(bus, prefix, options);
    await eventually(async () => expect((await info()).num_waiting).toBe(1));
    bus.connection.publish(subjects.revision(prefix, 'web'));
    // Sends it, and then blocks the event loop, so that the delivery stays unread in the socket.
    void bus.connection.flush();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    await consumption.stop();
    await eventually(async () => expect(await waiting()).toBe(1));
    consumeRevisions(bus, prefix, options);
    await eventually(async () => expect(await waiting()).toBe(0));
  });

  it('leaves no timer and no socket behind', async () => {
    const { url } = await testPrefix();
    const before = activeResources();
    const bus = await openBus(url);
    const prefix = 'stack';
    await ensureStreams(bus, workerStreams(prefix, 1));
    await publishMany(bus, wakes(prefix, 0, 50));
    const { handle, handled } = recordingHandler();
    const consumption = consumeRevisions(bus, prefix, { handle });
    await eventually(() => expect(handled).toHaveLength(50));
    await consumption.stop();
    await bus.close();
    await eventually(() => activeResources() <= before);
  });
});

function activeResources(): number {
  return process
    .getActiveResourcesInfo()
    .filter((name) => name === 'Timeout' || name.includes('TCP') || name.includes('TLS')).length;
}
