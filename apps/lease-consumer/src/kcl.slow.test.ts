/** Worker processes alongside KCL, which is simulated with requests recorded from a real worker. */
import type { Dynamodb } from '@windlass/lease-table';
import { type KclWriter, kclWriter } from '@windlass/lease-table/testing';
import { eventually } from '@windlass/testkit';
import type { LeaseConsumer } from '@windlass/testkit/streams';
import { afterEach, describe, expect, it } from 'vitest';
import { expectHeld, longWait, quickFailover, type TestFleet, testFleet } from './testing/fleet.ts';
import { connectTables, testServers } from './testing/servers.ts';

const servers = testServers();
const shards = ['shardId-000000000000', 'shardId-000000000001', 'shardId-000000000002'] as const;

/** KCL renews its leases and reports its metrics this often. Short, to keep the tests short. */
const renewMs = 500;

let connections: readonly Dynamodb[] = [];
let timers: readonly NodeJS.Timeout[] = [];

afterEach(() => {
  for (const timer of timers) clearInterval(timer);
  for (const connection of connections) connection.close();
  [connections, timers] = [[], []];
});

describe('alongside a KCL 3.x leader', () => {
  it("reports its metrics, hands over requested leases, accepts assigned ones, and doesn't balance", async () => {
    const fleet = await testFleet(servers, { shards: 3 });
    const first = await fleet.launch('consumer-0');
    await fleet.expectOwners({ 'consumer-0': 3 });
    const kcl = await joined(fleet);
    await expectMetrics(fleet, ['consumer-0', 'kcl']);
    // The metrics may appear before the worker logs which KCL workers it has seen.
    await eventually(async () => {
      const reported = first.entries('kcl_workers_changed').at(-1);
      expect(reported).toMatchObject({ workers: 'kcl', mode: 'kcl-leader' });
      expect(await first.metric('stream_kcl_workers_live')).toBe(1);
    }, longWait);

    await kcl.requestHandover({ leaseKey: shards[0], owner: 'consumer-0' }, 'kcl');
    await expectHandedOver(fleet, shards[0]);
    await fleet.expectOwners({ 'consumer-0': 2, kcl: 1 });
    keepRenewing(fleet, kcl, shards[0]);

    const second = await fleet.launch('consumer-1');
    await expectMetrics(fleet, ['consumer-0', 'consumer-1', 'kcl']);
    // The new worker has read the tables. Without KCL, it would have taken a lease by now.
    await fleet.expectOwners({ 'consumer-0': 2, kcl: 1 });
    await kcl.requestHandover({ leaseKey: shards[1], owner: 'consumer-0' }, 'consumer-1');
    await expectHandedOver(fleet, shards[1]);
    await fleet.expectOwners({ 'consumer-0': 1, 'consumer-1': 1, kcl: 1 });
    await eventually(() => {
      const reasons = handovers(first).map(({ reason }) => reason);
      expect(reasons).toEqual(['asked', 'asked']);
    }, longWait);

    // If the worker stopped before it has started to read its new lease, the lease would lose its
    // owner.
    await expectHeld(second, 1);
    await second.stop();
    await fleet.expectOwners({ 'consumer-0': 2, kcl: 1 });
    await expectMetrics(fleet, ['consumer-0', 'kcl']);
    await expectHeld(first, 2);
    await first.stop();
    await fleet.expectOwners({ kcl: 3 });
    await expectMetrics(fleet, ['kcl']);
  });
});

describe('LEASE_RENEWAL=worker', () => {
  it('causes an error alongside KCL, and each lease is renewed individually', async () => {
    const fleet = await testFleet(servers, {
      shards: 3,
      env: { LEASE_RENEWAL: 'worker', ...quickFailover },
    });
    const worker = await fleet.launch('consumer-0');
    await fleet.expectOwners({ 'consumer-0': 3 });
    await joined(fleet);
    await eventually(() => {
      expect(worker.entries('kcl_workers_changed').at(-1)).toMatchObject({ level: 'error' });
    }, longWait);
    const before = await counters(fleet);
    await eventually(async () => {
      for (const [shard, counter] of await counters(fleet)) {
        expect(counter).toBeGreaterThan((before.get(shard) ?? 0) + 1);
      }
    }, longWait);
  });
});

/** A KCL 3.x leader that keeps reporting its metrics. */
async function joined(fleet: TestFleet): Promise<KclWriter> {
  const kcl = createKclWriter(fleet);
  await kcl.arrive();
  await kcl.report(Date.now());
  await kcl.lead();
  const reporting = setInterval(() => void kcl.report(Date.now()).catch(() => undefined), renewMs);
  timers = [...timers, reporting];
  return kcl;
}

function createKclWriter({ application }: TestFleet): KclWriter {
  const dynamodb = connectTables(servers.dynamodb().current().url);
  connections = [...connections, dynamodb];
  return kclWriter(dynamodb, application, 'kcl');
}

function keepRenewing(fleet: TestFleet, kcl: KclWriter, leaseKey: string): void {
  const renew = async () => {
    const counter = (await counters(fleet)).get(leaseKey);
    if (counter !== undefined) await kcl.renew({ counter, leaseKey });
  };
  timers = [...timers, setInterval(() => void renew().catch(() => undefined), renewMs)];
}

async function counters(fleet: TestFleet): Promise<ReadonlyMap<string, number>> {
  const rows = [...(await fleet.leases())];
  return new Map(rows.map(([shard, row]) => [shard, Number(row['leaseCounter']?.N)]));
}

/** Waits until exactly these workers have metrics in the lease table. Ours use KCL's format. */
async function expectMetrics(fleet: TestFleet, workers: readonly string[]): Promise<void> {
  await eventually(async () => {
    const rows = (await servers.rows(fleet.application)).filter(({ lut }) => lut !== undefined);
    expect(rows.map(({ leaseKey }) => leaseKey?.S ?? '').toSorted(byName)).toEqual(workers);
    for (const { entityType, opr, slu, sts, sup } of rows) {
      expect({ entityType, opr, sts, sup }).toEqual({
        entityType: { S: 'WORKER_METRIC_STATS' },
        opr: { M: {} },
        sts: { M: {} },
        sup: { N: '1' },
      });
      expect(slu).toBeDefined();
    }
  }, longWait);
}

/** Waits until the old owner has finished the handover. */
async function expectHandedOver(fleet: TestFleet, shard: string): Promise<void> {
  await eventually(async () => {
    expect((await fleet.leases()).get(shard)).not.toHaveProperty('checkpointOwner');
  }, longWait);
}

function byName(left: string, right: string): number {
  return left < right ? -1 : 1;
}

function handovers(worker: LeaseConsumer): readonly Readonly<Record<string, unknown>>[] {
  return worker.entries('lease_handed_over');
}
