import { createDistance, eventually, ownServer, startNats } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { expectHeld, longWait, testFleet } from '../testing/fleet.ts';
import { expectProbed } from '../testing/loaded-pair.ts';
import { testServers } from '../testing/servers.ts';

const servers = testServers();

/** The permissions of docs/runbooks/nats.md. */
const config = `
  no_auth_user: windlass
  authorization { users: [{ user: windlass, password: windlass, permissions: {
    publish: ["windlass.>", "$JS.API.>", "$JS.ACK.>", "$O.>"]
    subscribe: ["windlass.>", "_INBOX.>"]
  } }] }`;

it('a restart of NATS moves no lease, but a worker that alone loses NATS loses its leases', async () => {
  const nats = await ownServer(startNats, { config });
  onTestFinished(nats.drop);
  const { url } = nats.current();
  const proxy = createDistance(0);
  onTestFinished(proxy.close);
  const proxyUrl = `nats://127.0.0.1:${await proxy.to(Number(new URL(url).port))}`;
  const fleet = await testFleet(servers, { shards: 4, nats: { url, prefix: 'windlass' } });
  const workers = await Promise.all([
    fleet.start('consumer-0'),
    fleet.start('consumer-1', { NATS_URL: proxyUrl }),
  ]);
  await Promise.all(workers.map((worker) => expectHeld(worker, 2)));
  const stop = fleet.source.keepPutting(200, { entries: 10 });
  await expectProbed(fleet);

  await nats.current().process.kill();
  await nats.restart();
  await eventually(() => {
    for (const worker of workers) expect(worker.entries('nats_connected')).toHaveLength(2);
  }, longWait);
  await expectProbed(fleet);
  expect(workers.flatMap((worker) => worker.entries('worker_suspected'))).toEqual([]);
  expect(await fleet.owners()).toEqual({ 'consumer-0': 2, 'consumer-1': 2 });

  proxy.close();
  await fleet.expectOwners({ 'consumer-0': 4 });
  await stop();
  await fleet.expectAllStored();
  expect(workers.flatMap((worker) => worker.entries('nats_server_error'))).toEqual([]);
});
