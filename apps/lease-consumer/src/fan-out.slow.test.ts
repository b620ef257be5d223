/** Worker processes that use enhanced fan-out instead of polling. */
import { required } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { longWait, testFleet } from './testing/fleet.ts';
import { testServers } from './testing/servers.ts';

const servers = testServers();

it('two workers with fan-out store every record once, through a split and a handover', async () => {
  const fleet = await testFleet(servers, {
    shards: 2,
    env: { RETRIEVAL_MODE: 'fanout', READS_PER_SECOND_MAX: '' },
  });
  const { source } = fleet;
  await source.put({ entries: 100 });
  const first = await fleet.start('consumer-0');
  const stop = source.keepPutting(200, { entries: 10 });
  await fleet.expectStored(200);
  const second = await fleet.start('consumer-1');
  await fleet.expectOwners({ 'consumer-0': 1, 'consumer-1': 1 });
  const [parent] = await source.shards();
  const { shardId } = required(parent, 'a shard');
  await source.split(shardId);
  await eventually(async () => {
    const lease = (await fleet.leases()).get(shardId);
    expect(lease?.['checkpoint']).toEqual({ S: 'SHARD_END' });
  }, longWait);
  expect(await first.stop()).toEqual({ code: 0, signal: null });
  await stop();
  await fleet.expectAllStored();
  const children = (await source.shards()).filter(({ parentShardId }) => parentShardId !== null);
  expect(children).toHaveLength(2);
  expect(first.entries('lease_lost')).toEqual([]);
  expect(second.entries('lease_lost')).toEqual([]);
});
