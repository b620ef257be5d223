/** "Start again from the beginning" in docs/streams/README.md. */
import { recordStreamName } from '@windlass/nats';
import { expect, it } from 'vitest';
import { testFleet } from './testing/fleet.ts';
import { testServers } from './testing/servers.ts';

const servers = testServers();

it('a replay starts right after a purge, also in the stream of an older version', async () => {
  const fleet = await testFleet(servers, { shards: 1, env: { WORKER_COUNT: '1' } });
  const { application, nats, reader, source } = fleet;
  const stream = recordStreamName(nats.prefix, application, source.name);
  const { streams } = await reader.connection.jetstreamManager();
  await (await fleet.start('consumer-0')).stop();
  await streams.update(stream, { duplicate_window: 30e9 });
  const first = await fleet.start('consumer-0');
  await source.put({ entries: 20 });
  await fleet.expectAllStored();

  await first.stop();
  await Promise.all([application, `${application}-metadata`].map(servers.deleteTable));
  await streams.purge(stream);
  await fleet.start('consumer-0');
  // The server rejects the purged records for this long.
  expect((await streams.info(stream)).config.duplicate_window).toBe(1e9);
  await fleet.expectAllStored();
});
