/** Workers that stop, stall or run twice, while records arrive. */
import { assert } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import { expectHeld, longWait, quickFailover, testFleet } from './testing/fleet.ts';
import { loadedPair, readOwnedShards, shardsIn } from './testing/loaded-pair.ts';
import { testServers } from './testing/servers.ts';

const servers = testServers();

describe('a worker', () => {
  it('that is stopped hands over its leases before they expire, with no duplicates', async () => {
    const { first, fleet, second, stop } = await loadedPair(servers);
    const held = await readOwnedShards(fleet, 'consumer-0');
    const stopping = first.stop();
    await fleet.expectOwners({ 'consumer-1': 8 });
    expect(await stopping).toEqual({ code: 0, signal: null });
    const leaving = first.entries('lease_handed_over').filter(({ reason }) => reason === 'leaving');
    expect(shardsIn(leaving)).toEqual(held.toSorted());
    expect(leaving.map(({ to }) => to)).toEqual(held.map(() => 'consumer-1'));
    expect(first.entries('lease_lost')).toEqual([]);
    const countAfter = await fleet.reader.count();
    await fleet.expectStored(countAfter + 100);
    await stop();
    await fleet.expectAllStored();
    expect([...(await fleet.workers()).keys()].sort()).toEqual(['consumer-1', 'coordinator']);
    const reasons = second.entries('lease_taken').map(({ reason }) => reason);
    expect(reasons).not.toContain('expired');
    expect(await second.metric('stream_overtaken_total')).toBe(0);
    expect(await second.metric('stream_duplicates_dropped_total')).toBe(0);
  });

  it('that is paused past lease expiry writes nothing late, and regains its share', async () => {
    const { first, fleet, stop } = await loadedPair(servers, quickFailover);
    await first.pause();
    await fleet.expectOwners({ 'consumer-1': 8 });
    const rows = await fleet.leases();
    await first.resume();
    await eventually(
      () => expect(first.entries('lease_lost').length).toBeGreaterThanOrEqual(4),
      longWait,
    );
    await fleet.expectOwners({ 'consumer-0': 4, 'consumer-1': 4 });
    for (const [leaseKey, { leaseCounter }] of await fleet.leases()) {
      const before = rows.get(leaseKey)?.leaseCounter?.N;
      assert(before !== undefined, 'a lease has a counter');
      expect(Number(leaseCounter?.N)).toBeGreaterThanOrEqual(Number(before));
    }
    await stop();
    await fleet.expectAllStored();
  });
});

describe('two processes with one name', () => {
  it('make the older process exit with a reason, and lose or repeat no record', async () => {
    const fleet = await testFleet(servers, { shards: 4, env: { WORKER_COUNT: '1' } });
    const stop = fleet.source.keepPutting(200, { entries: 10 });
    const older = await fleet.start('consumer-0');
    await fleet.expectStored(100);
    await expectHeld(older, 4);
    const newer = await fleet.launch('consumer-0');
    expect(await older.exited).toEqual({ code: 1, signal: null });
    expect(older.entries('app_part_failed')).toMatchObject([
      { level: 'error', error: { message: 'another process has the name consumer-0' } },
    ]);
    expect(older.entries('lease_lost').map(({ reason }) => reason)).toEqual(
      Array.from({ length: 4 }, () => 'another process has this name'),
    );
    await newer.whenReady();
    const countAfter = await fleet.reader.count();
    await fleet.expectStored(countAfter + 100);
    await stop();
    await fleet.expectAllStored();
    expect(await fleet.owners()).toEqual({ 'consumer-0': 4 });
    expect(newer.entries('lease_taken').map(({ reason }) => reason)).toEqual(
      Array.from({ length: 4 }, () => 'adopted'),
    );
    const rows = await fleet.workers();
    expect([...rows.keys()].sort()).toEqual(['consumer-0', 'coordinator']);
    expect(rows.get('consumer-0')).toMatchObject({ state: { S: 'live' } });
  });
});
