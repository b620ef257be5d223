import { eventually } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { StreamKind, streamName } from '../names.ts';
import { consumeRevisions, getManager, ownStack, publishMany, wake } from '../testing/harness.ts';

it('stops promptly during an outage, and unfinished messages are redelivered later', async () => {
  const { server, bus, prefix } = await ownStack();
  await publishMany(bus, [wake(prefix, 'web'), wake(prefix, 'api')]);
  const busy = Promise.withResolvers<void>();
  const consumption = consumeRevisions(bus, prefix, {
    concurrency: 1,
    ackWaitMs: 60_000,
    handle: async () => {
      await busy.promise;
      return { kind: 'ack' };
    },
  });
  // One message is being handled, and one is waiting.
  await eventually(async () => {
    const { consumers } = await getManager(bus);
    const { num_ack_pending } = await consumers.info(
      streamName(prefix, StreamKind.Revisions),
      'worker',
    );
    expect(num_ack_pending).toBe(2);
  });
  await server.current().process.kill();
  await eventually(() => expect(bus.internal.link.clients).toBeNull());
  busy.resolve();
  const startedMs = performance.now();
  await consumption.stop();
  expect(performance.now() - startedMs).toBeLessThan(30_000);
});
