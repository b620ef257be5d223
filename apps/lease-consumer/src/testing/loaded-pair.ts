/** Two workers with four shards each, while records arrive. */
import { eventually } from '@windlass/testkit';
import type { LeaseConsumer } from '@windlass/testkit/streams';
import { expect } from 'vitest';
import { expectHeld, longWait, type TestFleet, testFleet } from './fleet.ts';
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

/** Waits until each of two workers has responded to the other's probes, so that it can be missed. */
export async function expectProbed({ application, nats, reader }: TestFleet): Promise<void> {
  const incarnations: (string | undefined)[] = [];
  // Only the responses. A subscriber to the probes themselves would hide a crash.
  const responses = reader.connection.subscribe(`${nats.prefix}.streams.ping.${application}.*.*`, {
    callback: (_error, { subject }) => void incarnations.push(subject.split('.').at(-2)),
  });
  await eventually(() => {
    const byWorker = [...Map.groupBy(incarnations, String).values()];
    // Several, because the first can still be on its way to the other worker.
    expect(byWorker.filter(({ length }) => length >= 3)).toHaveLength(2);
  }, longWait);
  responses.unsubscribe();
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
