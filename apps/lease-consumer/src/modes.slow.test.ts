/** Settings that change what a fleet does: renewal, leases over the maximum, initial position. */
import { pause, required } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import type { LeaseConsumer } from '@windlass/testkit/streams';
import { describe, expect, it } from 'vitest';
import { expectHeld, longWait, type TestFleet, testFleet } from './testing/fleet.ts';
import { testServers } from './testing/servers.ts';

const servers = testServers();

describe('LEASE_RENEWAL=worker', () => {
  it('writes heartbeats instead of leases, and the leases of a frozen worker are taken over', async () => {
    const fleet = await testFleet(servers, {
      shards: 8,
      // No lease may expire before the worker is killed, because this would change its row.
      env: { LEASE_RENEWAL: 'worker', CHECKPOINT_MS: '10m', FAILOVER_MS: '10s' },
    });
    const [first, second] = await fleet.startPair();
    await fleet.expectOwners({ 'consumer-0': 4, 'consumer-1': 4 });
    await Promise.all([expectHeld(first, 4), expectHeld(second, 4)]);
    const stop = fleet.source.keepPutting(200, { entries: 10 });
    await fleet.expectStored(100);
    const before = await fleet.leases();
    const writesBefore = await keepingWrites(second);
    const beatsBefore = await heartbeat(fleet, 'consumer-1');
    // Workers send four heartbeats per failover time. Individual renewals would have changed the
    // leases by now.
    await eventually(
      async () => expect(await heartbeat(fleet, 'consumer-1')).toBeGreaterThan(beatsBefore + 2),
      longWait,
    );
    expect(await fleet.leases()).toEqual(before);
    expect(await keepingWrites(second)).toEqual(writesBefore);
    const beats = { access: 'write', operation: 'beat' };
    expect(await second.metric('dynamodb_requests_total', beats)).toBeGreaterThan(2);
    expect(first.entries('lease_lost')).toEqual([]);
    const stored = await fleet.reader.count();
    // A killed worker would lose its leases at once, whatever its heartbeats say.
    await first.pause();
    await fleet.expectOwners({ 'consumer-1': 8 });
    await fleet.expectStored(stored);
    await stop();
    await fleet.expectAllStored();
    await eventually(() => {
      const expired = second.entries('lease_taken').filter(({ reason }) => reason === 'expired');
      expect(expired.length).toBeGreaterThanOrEqual(4);
    }, longWait);
  });
});

describe('the default LEASE_POLICY', () => {
  it('reports shards above the maximum as unread, until more workers read them', async () => {
    const fleet = await testFleet(servers, {
      shards: 5,
      env: {
        ENABLE_DYNAMIC_MAX_LEASES: 'false',
        MAX_LEASES_PER_WORKER: '2',
        WORKER_COUNT: '3',
      },
    });
    await fleet.source.put({ entries: 100 });
    const first = await fleet.launch('consumer-0');
    await fleet.expectOwners({ 'consumer-0': 2, '': 3 });
    await expectAlert(first, { overflow: 3, unread: 3, replicas: 3 });
    await eventually(() => {
      expect(first.entries('over_capacity').at(-1)).toMatchObject({
        level: 'warn',
        leases_over: 3,
        unread: 3,
        recommended_replicas: 3,
      });
    }, longWait);
    const owned = new Set(first.entries('lease_taken').map(({ shard }) => shard));
    const readable = fleet.source.puts().filter(({ shardId }) => owned.has(shardId));
    await fleet.expectStored(readable.length);
    await fleet.source.put({ entries: 50 });
    // Nothing changes in the next checks either.
    await pause(1_000);
    const subjects = new Set((await fleet.reader.all()).map(({ envelope }) => envelope.shardId));
    expect([...subjects].every((shardId) => owned.has(shardId))).toBe(true);
    expect(await fleet.owners()).toEqual({ 'consumer-0': 2, '': 3 });

    const second = await fleet.launch('consumer-1');
    await fleet.expectOwners({ 'consumer-0': 2, 'consumer-1': 2, '': 1 });
    await expectAlert(second, { overflow: 1, unread: 1, replicas: 3 });
    const third = await fleet.launch('consumer-2');
    await fleet.expectOwners({ 'consumer-0': 2, 'consumer-1': 2, 'consumer-2': 1 });
    for (const worker of [first, second, third]) {
      await expectAlert(worker, { overflow: 0, unread: 0, replicas: 0 });
    }
    await fleet.expectAllStored();
  });
});

describe('INITIAL_POSITION', () => {
  it('latest: skips earlier records, and reads all later ones, including those of child shards', async () => {
    const fleet = await testFleet(servers, {
      shards: 2,
      env: { INITIAL_POSITION: 'latest', WORKER_COUNT: '1' },
    });
    const { source } = fleet;
    await source.put({ entries: 100 });
    const beforeCount = source.putCount();
    const worker = await fleet.launch('consumer-0');
    // Only records after the first read are certain to come after the initial position.
    await eventually(async () => expect(await lagLines(worker)).toBe(2), longWait);
    await source.put({ entries: 50 });
    const [first, second] = (await source.shards()).map(({ shardId }) => shardId);
    await source.split(required(first, 'a shard'));
    // The children get records before any worker knows about them.
    await source.put({ entries: 50 });
    await source.split(required(second, 'a shard'));
    await source.put({ entries: 50 });
    await fleet.expectAllStored(beforeCount);
    const children = (await source.shards()).filter(({ parentShardId }) => parentShardId !== null);
    expect(children).toHaveLength(4);
    const subjects = new Set((await fleet.reader.all()).map(({ envelope }) => envelope.shardId));
    expect(children.filter(({ shardId }) => subjects.has(shardId))).not.toEqual([]);
  });

  it('at-timestamp: skips earlier records, and reads all later ones', async () => {
    const fleet = await testFleet(servers, { shards: 4 });
    const { source } = fleet;
    await source.put({ entries: 100 });
    const beforeCount = source.putCount();
    await pause(50);
    const timestamp = new Date().toISOString();
    await pause(50);
    await source.put({ entries: 100 });
    const [first] = await source.shards();
    await source.split(required(first, 'a shard').shardId);
    await source.put({ entries: 50 });
    const env = { INITIAL_POSITION: 'at-timestamp', INITIAL_TIMESTAMP: timestamp };
    await fleet.startPair(env);
    await source.put({ entries: 50 });
    await fleet.expectAllStored(beforeCount);
    expect(await fleet.reader.count()).toBe(source.putCount() - beforeCount);
  });
});

/** How many requests an owner has sent to keep its leases, by operation. */
async function keepingWrites(worker: LeaseConsumer): Promise<readonly number[]> {
  const operations = ['renew', 'checkpoint', 'renew-during-handover'];
  return Promise.all(
    operations.map((operation) => worker.metric('dynamodb_requests_total', { operation })),
  );
}

async function heartbeat(fleet: TestFleet, worker: string): Promise<number> {
  return Number((await fleet.workers()).get(worker)?.['heartbeat']?.N);
}

/** Shards that have been read at least once. */
async function lagLines(worker: LeaseConsumer): Promise<number> {
  const lines = (await worker.metrics()).split('\n');
  return lines.filter((line) => line.startsWith('windlass_stream_lag_seconds{shard=')).length;
}

async function expectAlert(
  worker: LeaseConsumer,
  alert: { readonly overflow: number; readonly unread: number; readonly replicas: number },
): Promise<void> {
  await eventually(async () => {
    expect({
      overflow: await worker.metric('stream_leases_overflow'),
      unread: await worker.metric('stream_leases_unread'),
      replicas: await worker.metric('stream_recommended_replicas'),
    }).toEqual(alert);
  }, longWait);
}
