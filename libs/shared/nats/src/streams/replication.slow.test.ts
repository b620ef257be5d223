import { eventually, freePorts } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { publish } from '../publish/publish.ts';
import { consumeRevisions, getManager, openBus, ownNats, wake } from '../testing/harness.ts';
import { workerStreams } from './definitions.ts';
import { ensureStreams } from './ensure.ts';
import { readReplication } from './replication.ts';

it('warns about one replica on a cluster, adds replicas, and names a lost server', async () => {
  const ports = await freePorts(3);
  const routes = ports.map((port) => `"nats://127.0.0.1:${port}"`).join();
  const servers = await Promise.all(
    ports.map((port, index) =>
      ownNats({
        config: `server_name: n${index}
          cluster { name: acme, listen: "127.0.0.1:${port}", routes: [${routes}] }`,
      }),
    ),
  );
  const bus = await openBus(servers.map(({ url }) => url).join());
  const streams = (replicas: number) => workerStreams('acme', replicas).slice(0, 1);
  const name = 'ACME_REVISIONS';
  await ensureStreams(bus, streams(1));
  expect(bus.logged('nats_streams_not_replicated')).toMatchObject([{ streams: [name] }]);
  const handled = new Set<string>();
  consumeRevisions(bus, 'acme', {
    handle: async ({ subject }) => {
      handled.add(subject);
      return { kind: 'ack' };
    },
  });
  await publish(bus, wake('acme', 'before'));
  await eventually(() => handled.size === 1);

  await ensureStreams(bus, streams(3));
  const follower = await eventually(async () => {
    const manager = await getManager(bus);
    const infos = [await manager.streams.info(name), await manager.consumers.info(name, 'worker')];
    for (const { cluster } of infos) {
      expect(cluster?.replicas?.map(({ current }) => current)).toEqual([true, true]);
    }
    return infos[0]?.cluster?.replicas?.[0]?.name ?? '';
  });
  await publish(bus, wake('acme', 'after'));
  await eventually(() => handled.size === 2);

  // Not the leader, because an election takes up to 10 s.
  await servers[Number(follower.slice(1))]?.drop();
  await eventually(async () =>
    expect(await readReplication(bus, [name])).toEqual({ unreplicated: [], offline: [follower] }),
  );
});
