/** Two workers with four shards each, while records arrive. */
import type { LeaseConsumer } from '@windlass/testkit/streams';
import { expectHeld, type TestFleet, testFleet } from './fleet.ts';
import type { testServers } from './servers.ts';

export async function loadedPair(
  servers: ReturnType<typeof testServers>,
  env: Readonly<Record<string, string>> = {},
) {
  const fleet = await testFleet(servers, { shards: 8, env });
  const [first, second] = await fleet.startPair();
  const stop = fleet.source.keepPutting(200, { entries: 10 });
  await fleet.expectOwners({ 'consumer-0': 4, 'consumer-1': 4 });
  await Promise.all([expectHeld(first, 4), expectHeld(second, 4)]);
  await fleet.expectStored(100);
  return { fleet, first, second, stop };
}

export async function readOwnedShards(
  fleet: TestFleet,
  worker: string,
): Promise<readonly string[]> {
  const leases = [...(await fleet.leases())];
  return leases.filter(([, row]) => row['leaseOwner']?.S === worker).map(([shard]) => shard);
}

export function shardsIn(entries: ReturnType<LeaseConsumer['entries']>): readonly string[] {
  return entries.map(({ shard }) => String(shard)).toSorted();
}
