/** Tests with a real server what the sweeper's messages do to a backlog. */
import { RevisionWakeSchema } from '@windlass/proto/deployment/v1';
import { eventually } from '@windlass/testkit';
import { RetentionPolicy } from 'nats';
import { expect, it } from 'vitest';
import { encodeMessage } from './message.ts';
import { patterns, subjects } from './names.ts';
import { publish } from './publish/publish.ts';
import { afterTest, getManager, openBus, streamState, testStack, wake } from './testing/harness.ts';
import { createWorkQueues, type WorkQueue } from './work-queue.ts';

/** The key `red-1` is in the namespace `red`. */
const toWork = (key: string) => ({ key, namespace: /^\w+(?=-)/.exec(key)?.[0] ?? 'default' });
const createBacklog = (count: number) =>
  Array.from({ length: count }, (_, index) => toWork(`red-${index}`));

/** Starts a worker. Returns the keys that it has handled, in order. */
function work(queue: WorkQueue): readonly string[] {
  const handled: string[] = [];
  const consumption = queue.consume({ concurrency: 16 }, async ({ key }) => void handled.push(key));
  afterTest(() => consumption.stop(0));
  return handled;
}

it.each(['revisions', 'databases'] as const)(
  'adds only the missing messages behind a backlog of %s, which keeps its order',
  async (name) => {
    const { bus, prefix } = await testStack();
    const queue = createWorkQueues(bus, prefix)[name];
    for (const key of ['c', 'a']) await queue.wake(toWork(key));
    expect(await queue.wakeMissing(['a', 'b', 'c', 'd'].map(toWork))).toBe(2);
    expect(await queue.wakeMissing(['a', 'b', 'c', 'd'].map(toWork))).toBe(0);
    await queue.wake(toWork('last'));
    const handled = work(queue);
    await eventually(() => expect(handled).toEqual(['c', 'a', 'b', 'd', 'last']));
  },
);

it.each(['revisions', 'databases'] as const)(
  'lets the shares take turns in a backlog of %s',
  async (name) => {
    const { bus, prefix } = await testStack();
    const toShare = (namespace: string) => (namespace === 'navy' ? 'blue' : namespace);
    const queue = createWorkQueues(bus, prefix, toShare)[name];
    await queue.wakeMissing(createBacklog(300));
    for (const key of ['blue-0', 'navy-0', 'green-0']) await queue.wake(toWork(key));
    const fetched = Promise.withResolvers<void>();
    const handled: string[] = [];
    const consumption = queue.consume({ concurrency: 1 }, async ({ key }) => {
      handled.push(key);
      await fetched.promise;
    });
    afterTest(() => consumption.stop(0));
    const { consumers } = await getManager(bus);
    const readInfo = () => consumers.info(`${prefix}_${name}`.toUpperCase(), `worker-${name}`);
    await eventually(async () => expect((await readInfo()).num_pending).toBe(0));
    // The stream sends its acknowledgement behind the deliveries, so they have all arrived then.
    await queue.wake(toWork('red-last'));
    fetched.resolve();
    await eventually(() => expect(new Set(handled).size).toBe(304));
    expect(handled.slice(0, 7).join(' ')).toBe('red-0 red-1 blue-0 green-0 red-2 navy-0 red-3');
  },
);

it('reaches the end of a backlog that is longer than one sweep, but other namespaces first', async () => {
  const { bus, prefix, stream } = await testStack();
  const { revisions } = createWorkQueues(bus, prefix);
  const due = [...createBacklog(1_049), toWork('blue-0')];
  expect(await revisions.wakeMissing(due)).toBe(1_000);
  expect(await revisions.wakeMissing([toWork('blue-0')])).toBe(0);
  expect(await revisions.wakeMissing(due)).toBe(50);
  expect((await streamState(bus, stream)).messages).toBe(due.length);
});

it('stores one message for a key, however many sweepers miss it at the same time', async () => {
  const { url, bus, prefix, stream } = await testStack();
  const buses = [bus, await openBus(url), await openBus(url)];
  const due = createBacklog(100);
  await Promise.all(buses.map((each) => createWorkQueues(each, prefix).revisions.wakeMissing(due)));
  expect((await streamState(bus, stream)).messages).toBe(due.length);
  // Losing that race isn't a fault of NATS.
  await Promise.all(buses.map((each) => each.check()));
});

it("drops a message whose key isn't that of its subject, which would block the sweeper", async () => {
  const { bus, prefix, stream } = await testStack();
  for (const key of ['a\0', 'other']) {
    await publish(bus, {
      ...wake(prefix, 'web'),
      id: encodeURI(key),
      ...encodeMessage(RevisionWakeSchema, { key }),
    });
  }
  const handled = work(createWorkQueues(bus, prefix).revisions);
  await eventually(async () => expect((await streamState(bus, stream)).messages).toBe(0));
  expect([handled, bus.logged('nats_message_dropped').length]).toEqual([[], 2]);
});

it('replaces the messages of a stream that was lost', async () => {
  const { bus, prefix, stream } = await testStack();
  const { revisions } = createWorkQueues(bus, prefix);
  await revisions.wake(toWork('web'));
  await (await getManager(bus)).streams.delete(stream);
  await revisions.wakeMissing([toWork('web')]);
  expect((await streamState(bus, stream)).subjects).toEqual({
    [subjects.revision(prefix, 'web')]: 1,
  });
});

it('is not blocked by a message that the server has kept after its acknowledgement', async () => {
  const { bus, prefix, stream } = await testStack();
  const { streams } = await getManager(bus);
  await streams.delete(stream);
  // With this retention, the server keeps all messages, as it can keep one after a crash.
  const retention = RetentionPolicy.Limits;
  await streams.add({ name: stream, subjects: [patterns.revisions(prefix)], retention });
  const { revisions } = createWorkQueues(bus, prefix);
  const handled = work(revisions);
  await revisions.wake(toWork('web'));
  await eventually(async () => {
    await revisions.wakeMissing([toWork('web')]);
    expect(handled.length).toBeGreaterThan(1);
  });
});
