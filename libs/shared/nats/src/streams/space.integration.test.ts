/** Tests the space of a stream with the numbers of a real server. */
import { eventually } from '@windlass/testkit';
import { AckPolicy, headers } from 'nats';
import { describe, expect, it } from 'vitest';
import { getManager, openBus, testPrefix } from '../testing/harness.ts';
import { listConsumersBehind, purgeAcknowledged, readStreamSpace } from './space.ts';

describe('a stream that is read', () => {
  it('frees the space of acknowledged messages, except for the newest one of each subject, and names the consumers that are behind', async () => {
    const { prefix, url } = await testPrefix();
    const bus = await openBus(url);
    const manager = await getManager(bus);
    const stream = `${prefix.toUpperCase()}_SPACE`;
    await manager.streams.add({ name: stream, subjects: [`${prefix}.space.*`], max_bytes: 1e6 });
    const put = async (shard: string, count: number) => {
      for (let at = 0; at < count; at += 1) {
        await bus.jetstream.publish(`${prefix}.space.${shard}`, `${at}`, { headers: headers() });
      }
    };
    await put('quiet', 3);
    await put('busy', 5);
    await put('unread', 3);
    const counts = async () => {
      const { state } = await manager.streams.info(stream, { subjects_filter: '>' });
      return Object.entries(state.subjects ?? {}).map(([subject, count]) => [
        subject.split('.').at(-1),
        count,
      ]);
    };
    expect(await purgeAcknowledged(bus, stream)).toEqual({ ok: true, value: 0 });
    await manager.consumers.add(stream, {
      durable_name: 'reader',
      ack_policy: AckPolicy.Explicit,
      filter_subjects: [`${prefix}.space.quiet`, `${prefix}.space.busy`],
    });
    const consumer = await bus.jetstream.consumers.get(stream, 'reader');
    for (let at = 0; at < 6; at += 1) (await consumer.next())?.ack();
    // The server processes acknowledgements a moment after it has received them.
    await eventually(async () =>
      expect((await manager.consumers.info(stream, 'reader')).num_ack_pending).toBe(0),
    );
    // All of `quiet`, and three of `busy`.
    expect(await purgeAcknowledged(bus, stream)).toEqual({ ok: true, value: 5 });
    expect(Object.fromEntries(await counts())).toEqual({ quiet: 1, busy: 2, unread: 3 });
    const space = { bytesMax: 1e6, messages: 6, lastSequence: 11, durableConsumers: 1 };
    expect(await readStreamSpace(bus, stream)).toMatchObject({ ok: true, value: space });
    const toReader = (name: string) => ({
      durable_name: name,
      ack_policy: AckPolicy.Explicit,
      filter_subject: `${prefix}.space.${name}`,
    });
    for (const name of ['late', 'none']) await manager.consumers.add(stream, toReader(name));
    const older = await manager.streams.getMessage(stream, { seq: 11 });
    const beforeMs = older.time.getTime() + 1;
    await eventually(() => Date.now() > beforeMs);
    await put('late', 1);
    const behind = (ms: number) => listConsumersBehind(bus, stream, ms);
    expect(await behind(beforeMs)).toEqual({ ok: true, value: ['reader'] });
    expect(await behind(Date.now() + 1_000)).toEqual({ ok: true, value: ['late', 'reader'] });
  });
});
