import { pause } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { longWait, quickFailover } from './testing/fleet.ts';
import { loadedPair, readOwnedShards, shardsIn } from './testing/loaded-pair.ts';
import { testServers } from './testing/servers.ts';

const servers = testServers();

it('a worker that is killed loses its shards when its leases expire, and no record is lost or repeated', async () => {
  const { first, fleet, second, stop } = await loadedPair(servers, quickFailover);
  const held = await readOwnedShards(fleet, 'consumer-0');
  await first.kill();
  await fleet.expectOwners({ 'consumer-1': 8 });
  await pause(500);
  await stop();
  await fleet.expectAllStored();
  await eventually(() => {
    const expired = second.entries('lease_taken').filter(({ reason }) => reason === 'expired');
    expect(shardsIn(expired)).toEqual(expect.arrayContaining([...held]));
  }, longWait);
});
