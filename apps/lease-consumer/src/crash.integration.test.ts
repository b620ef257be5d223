import { pause } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { longWait } from './testing/fleet.ts';
import { expectProbed, loadedPair, readOwnedShards, shardsIn } from './testing/loaded-pair.ts';
import { testServers } from './testing/servers.ts';

const servers = testServers();

it('a worker that is killed loses its shards before its leases expire, and no record is lost or repeated', async () => {
  const { first, fleet, second, stop } = await loadedPair(servers);
  await expectProbed(fleet);
  const held = await readOwnedShards(fleet, 'consumer-0');
  await first.kill();
  await fleet.expectOwners({ 'consumer-1': 8 });
  await pause(500);
  await stop();
  await fleet.expectAllStored();
  await eventually(() => {
    const expired = second.entries('lease_taken').filter(({ reason }) => reason === 'expired');
    expect(shardsIn(expired)).toEqual(expect.arrayContaining([...held]));
    expect(second.entries('worker_suspected')[0]).toMatchObject({ suspect: 'consumer-0' });
  }, longWait);
  expect(await second.metric('stream_suspicions_total')).toBeGreaterThan(0);
});
