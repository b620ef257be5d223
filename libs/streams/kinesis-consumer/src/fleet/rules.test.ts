/** The rules of each worker: expired leases, outdated lists, and who corrects the counts. */
import { assert, fail, ok, seededRandom } from '@windlass/base';
import {
  type Coordination,
  type Lease,
  type NewLease,
  shardEnd,
  trimHorizon,
  type WorkerStatus,
} from '@windlass/stream-model';
import { describe, expect, it } from 'vitest';
import type { FleetTable } from '../ports/index.ts';
import { FleetModel } from '../testing/fleet.ts';
import { Link } from '../testing/link.ts';
import { VirtualTime } from '../testing/virtual-time.ts';
import { Coordinator } from './coordinator.ts';
import { FleetView } from './fleet-view.ts';
import { groupParentsFirst, ShardSync } from './shard-sync.ts';

describe('a view of the fleet', () => {
  it('judges expiry by the time of the read, not by the current time', () => {
    const view = new FleetView({ self: 'me', failoverMs: 10_000, renewal: 'worker' });
    const owned = buildLease('shardId-000000000000', { owner: 'other' });
    view.recordLeases([owned], 1_000);
    view.recordWorkers([buildWorkerRow('other')], 1_000);
    expect(view.isExpired(owned, 5_000)).toBe(false);
    expect(view.isExpired(owned, 11_000)).toBe(true);
  });

  it('keeps the leases of a live worker whose row disappears, unless it was stopping', () => {
    const isExpired = (state: WorkerStatus['state'], readMs: number) => {
      const view = new FleetView({ self: 'me', failoverMs: 10_000, renewal: 'worker' });
      const owned = buildLease('shardId-000000000000', { owner: 'other' });
      view.recordLeases([owned], 0);
      view.recordWorkers([{ ...buildWorkerRow('other'), heartbeat: 8, state }], 20_000);
      view.recordWorkers([], 21_000);
      return view.isExpired(owned, readMs);
    };
    expect(isExpired('live', 30_999)).toBe(false);
    expect(isExpired('live', 31_000)).toBe(true);
    expect(isExpired('leaving', 21_000)).toBe(true);
  });

  it.each([
    [trimHorizon, true],
    [shardEnd, false],
  ])('expects renewals of a lease with the checkpoint %j: %s', (checkpoint, isLate) => {
    const view = new FleetView({ self: 'me', failoverMs: 10_000, renewal: 'lease' });
    view.recordLeases([buildLease('shardId-000000000000', { owner: 'other', checkpoint })], 0);
    expect(view.isAnyWorkerLate(9_000)).toBe(isLate);
  });

  it('counts a worker as abandoned after ten times the failover time, but never itself', () => {
    const view = new FleetView({ self: 'me', failoverMs: 1_000, renewal: 'lease' });
    view.recordWorkers([buildWorkerRow('me'), buildWorkerRow('other')], 0);
    expect(view.listAbandonedWorkers(9_999)).toEqual([]);
    expect(view.listAbandonedWorkers(10_000).map(({ workerId }) => workerId)).toEqual(['other']);
  });
});

describe('a coordinator', () => {
  it('lets only the first worker rewrite the row if two see different counts', async () => {
    const time = new VirtualTime();
    let row: Coordination | null = null;
    const writers: string[] = [];
    const table = {
      coordinate: (_before: Coordination | null, after: Coordination) => {
        row = after;
        writers.push(after.updatedBy);
        return Promise.resolve(ok(after));
      },
    };
    const of = (worker: string) =>
      new Coordinator({
        worker,
        time: time.process().time,
        table: { ...new FleetModel(1, 1).tables.fleetTable(createLink()), ...table },
        maxLeases: 'dynamic',
        serviceMs,
      });
    const [first, other] = [of('first'), of('other')];
    for (let round = 0; round < 60; round += 1) {
      await first.agree(row, 30, 3, true);
      await other.agree(row, 30, 5, false);
      await time.pass(1_000);
    }
    // Each writes once at the start, then the first one writes again.
    expect(writers).toEqual(['first', 'other', 'first']);
  });
});

describe('a fixed maximum', () => {
  it('is written again if it has changed, even if shards and workers have not', async () => {
    const time = new VirtualTime();
    const coordinate: FleetTable['coordinate'] = (_before, after) => Promise.resolve(ok(after));
    const table = { ...new FleetModel(1, 1).tables.fleetTable(createLink()), coordinate };
    const started = (maxLeases: number) =>
      new Coordinator({ worker: 'me', time: time.process().time, table, maxLeases, serviceMs });
    const before = await started(20).agree(null, 30, 3, true);
    assert(before.ok, 'there is a table');
    const after = await started(10).agree(before.value, 30, 3, true);
    expect(after).toMatchObject({ value: { maxLeasesPerWorker: 10 } });
  });
});

describe('a deleted coordinator row', () => {
  it('gets the same start time again, because LATEST refers to it', async () => {
    const time = new VirtualTime();
    const self = { worker: 'me', maxLeases: 'dynamic' } as const;
    const deps = { ...self, time: time.process().time, serviceMs };
    const coordinate: FleetTable['coordinate'] = (_before, after) => Promise.resolve(ok(after));
    const table = { ...new FleetModel(1, 1).tables.fleetTable(createLink()), coordinate };
    const coordinator = new Coordinator({ ...deps, table });
    const first = await coordinator.agree(null, 30, 3, true);
    await time.pass(60_000);
    expect(await coordinator.agree(null, 30, 3, true)).toEqual(first);
  });
});

describe('a new coordinator row', () => {
  it('uses the time from Kinesis, because the local clock may be ahead', async () => {
    const { time } = new VirtualTime().process();
    const table = new FleetModel(1, 1).tables.fleetTable(createLink());
    const coordinate: FleetTable['coordinate'] = (_before, after) => Promise.resolve(ok(after));
    const coordinator = new Coordinator({
      worker: 'me',
      maxLeases: 'dynamic',
      time,
      table: { ...table, coordinate },
      serviceMs: () => 1_000,
    });
    expect(await coordinator.agree(null, 30, 3, true)).toMatchObject({
      value: { createdAt: '1970-01-01T00:00:01.000Z' },
    });
  });
});

describe('shard sync', () => {
  it('creates no lease from an outdated list', async () => {
    const fleet = new FleetModel(2, 1);
    const [open] = fleet.stream.open;
    const old = fleet.stream.shards;
    fleet.stream.split(open?.shardId ?? '');
    // The split shard is finished and its lease deleted, but the list still shows it as open.
    const leases = fleet.stream.open.map(({ shardId, parentShardId }) =>
      buildLease(shardId, { parentShardIds: parentShardId === null ? [] : [parentShardId] }),
    );
    const time = fleet.time.process().time;
    const table = fleet.tables.leaseTable(createLink(), 'me');
    const sync = new ShardSync({
      ports: {
        time,
        leases: table,
        observe: () => undefined,
        recheckReservation: never,
        shards: { list: () => Promise.resolve(ok(old)), serviceMs, firstReadBytes: 0, open: never },
      },
      settings: { initialPosition: { kind: 'trim-horizon' }, shardSyncMs: 2_000 },
    });
    expect(await sync.list()).toBe(true);
    expect(await sync.write(leases, { rank: 0, mayRemove: () => true })).toBe(false);
    expect(fleet.tables.leases.size).toBe(0);
  });
});

describe('a shard whose starting sequence number changes', () => {
  it('is accepted once the creation time has been found unchanged', async () => {
    const { stream, tables, time } = new FleetModel(2, 1);
    let { shards } = stream;
    const checks = [fail({ kind: 'unavailable', reason: 'throttled' } as const), ok(null)];
    const events: unknown[] = [];
    const sync = new ShardSync({
      ports: {
        time: time.process().time,
        leases: tables.leaseTable(createLink(), 'me'),
        observe: (event) => events.push(event),
        recheckReservation: async () => checks.shift() ?? never(),
        shards: { list: async () => ok(shards), serviceMs, firstReadBytes: 0, open: never },
      },
      settings: { initialPosition: { kind: 'trim-horizon' }, shardSyncMs: 2_000 },
    });
    expect(await sync.list()).toBe(true);
    shards = shards.map((shard, at) =>
      at > 0 ? shard : { ...shard, startingSequenceNumber: '1' },
    );
    expect([await sync.list(), await sync.list(), await sync.list()]).toEqual([false, true, true]);
    expect(events).toMatchObject([{ kind: 'unavailable', reason: 'throttled' }]);
  });
});

describe('missing leases', () => {
  it('are created after those of their parents', () => {
    const lease = (leaseKey: string, ...parentShardIds: string[]): NewLease => ({
      leaseKey,
      checkpoint: trimHorizon,
      parentShardIds,
      startingHashKey: '0',
      endingHashKey: '1',
    });
    const leases = [lease('a'), lease('b'), lease('ab', 'a', 'b'), lease('c'), lease('d', 'ab')];
    const keys = (sizeMax: number) =>
      groupParentsFirst(leases, sizeMax).map((group) => group.map(({ leaseKey }) => leaseKey));
    expect(keys(20)).toEqual([['a', 'b'], ['ab', 'c'], ['d']]);
    expect(keys(1)).toEqual([['a'], ['b'], ['ab'], ['c'], ['d']]);
  });

  it('delay a child until the second scan if its parent is missing', () => {
    const view = new FleetView({ self: 'me', failoverMs: 1_000, renewal: 'lease' });
    const child = buildLease('child', { parentShardIds: ['parent'] });
    const parent = buildLease('parent', {});
    view.recordLeases([child], 0);
    expect(view.readable).toEqual([]);
    view.recordLeases([child, parent], 1_000);
    expect(view.readable.map(({ leaseKey }) => leaseKey)).toEqual(['parent']);
    // The parent has been read, and its lease is deleted.
    view.recordLeases([child], 2_000);
    expect(view.readable).toEqual([child]);
  });
});

describe('a finished lease that is no longer needed', () => {
  it.each([
    [true, 'is deleted'],
    [false, 'stays while KCL workers are alive: they have their own rules'],
  ])('with mayRemove %s %s', async (mayRemove) => {
    const fleet = new FleetModel(2, 1);
    const [open] = fleet.stream.open;
    fleet.stream.split(open?.shardId ?? '');
    // The split shard has expired, and its children are being read.
    const shards = fleet.stream.shards.filter(({ shardId }) => shardId !== open?.shardId);
    const parent = buildLease(open?.shardId ?? '', { checkpoint: shardEnd });
    const leases = [
      parent,
      ...shards.map(({ parentShardId, shardId }) =>
        buildLease(shardId, {
          checkpoint: { sequenceNumber: '5000', subSequenceNumber: 0 },
          parentShardIds: parentShardId === null ? [] : [parentShardId],
        }),
      ),
    ];
    for (const lease of leases) fleet.tables.leases.set(lease.leaseKey, lease);
    const process = fleet.time.process();
    const deps = { process, world: fleet.time, random: seededRandom('rules'), latencyMsMax: 5 };
    const sync = new ShardSync({
      ports: {
        time: process.time,
        leases: fleet.tables.leaseTable(new Link(deps), 'me'),
        observe: () => undefined,
        recheckReservation: never,
        shards: {
          list: () => Promise.resolve(ok(shards)),
          serviceMs,
          firstReadBytes: 0,
          open: never,
        },
      },
      settings: { initialPosition: { kind: 'trim-horizon' }, shardSyncMs: 2_000 },
    });
    await sync.list();
    const writing = sync.write(leases, { rank: 0, mayRemove: () => mayRemove });
    await fleet.time.pass(1_000);
    expect(await writing).toBe(mayRemove);
    expect(fleet.tables.leases.has(parent.leaseKey)).toBe(!mayRemove);
  });
});

function createLink() {
  return new FleetModel(1, 1).start('any').links.tables;
}

const serviceMs = () => null;

function never(): never {
  throw new Error('not in this test');
}

function buildWorkerRow(workerId: string): WorkerStatus {
  const counts = { shardCount: 1, workerCount: 1, maxLeasesPerWorker: 1, leasesHeld: 0 };
  return { workerId, heartbeat: 1, state: 'live', instanceId: '1', ...counts };
}

function buildLease(leaseKey: string, fields: Partial<Lease>): Lease {
  return {
    leaseKey,
    owner: null,
    checkpointOwner: null,
    counter: 0,
    checkpoint: trimHorizon,
    pendingCheckpoint: null,
    pendingCheckpointState: null,
    ownerSwitchesSinceCheckpoint: 0,
    parentShardIds: [],
    childShardIds: [],
    startingHashKey: '0',
    endingHashKey: '1',
    throughputKBps: null,
    readUntil: null,
    ...fields,
  };
}
