/** Races for leases, with a real dynalite: at most one accepted owner per lease and counter. */
import { type Lease, unownedLease } from '@windlass/stream-model';
import { describe, expect, it } from 'vitest';
import {
  done,
  endPlan,
  leaseIn,
  newLease,
  newLeaseTable,
  putRow,
  rawRow,
  testServer,
} from '../testing/harness.ts';
import { kclWriter } from '../testing/kcl-writer.ts';
import { type LeaseTable, type LeaseWritten, openLeaseTable } from './lease-table.ts';

const server = testServer();

const shard = 'shardId-000000000001';
const at = (sequenceNumber: string) => ({ sequenceNumber, subSequenceNumber: 0 });

/** A table with one lease, which has the given owner or none. */
async function setUp(owner?: string): Promise<{ table: LeaseTable; lease: Lease }> {
  const table = await newLeaseTable(server.dynamodb());
  const inserted = await done(table.insert(newLease(shard)));
  return { table, lease: owner === undefined ? inserted : await done(table.take(inserted, owner)) };
}

describe('insert', () => {
  it('keeps the first of two rows, and returns it to the second writer', async () => {
    const { table, lease } = await setUp('A');
    const again = await table.insert({ ...newLease(shard), checkpoint: at('LATEST') });
    expect(again).toEqual({ kind: 'conflict', current: lease });
  });
});

describe('reset', () => {
  it('removes all progress of an unchanged lease, and fences its owner', async () => {
    const { table, lease } = await setUp('A');
    const stats = { throughputKBps: 1, readUntil: { checkpoint: lease.checkpoint, ms: 1 } };
    const renewed = await done(table.renew(lease, stats));
    const after = { ...unownedLease(newLease(shard)), counter: renewed.counter + 1 };
    expect(await table.reset(null, after)).toMatchObject({ kind: 'conflict' });
    expect(await table.reset(lease, after)).toMatchObject({ kind: 'conflict' });
    expect(await done(table.reset(renewed, after))).toEqual(after);
    expect(await table.checkpoint(renewed, at('7'))).toMatchObject({ kind: 'conflict' });
  });
});

describe('take', () => {
  it('gives an unowned lease to exactly one of 20 concurrent workers', async () => {
    const { table, lease } = await setUp();
    const takers = Array.from({ length: 20 }, (_, index) => `worker-${index}`);
    const results = await Promise.all(takers.map((taker) => table.take(lease, taker)));
    const winners = results.filter(({ kind }) => kind === 'done');
    expect(winners).toHaveLength(1);
    const [winner] = winners;
    expect(winner).toMatchObject({ lease: { counter: 1, ownerSwitchesSinceCheckpoint: 0 } });
    for (const result of results.filter(({ kind }) => kind !== 'done')) {
      expect(result).toMatchObject({ kind: 'conflict', current: { counter: 1 } });
    }
  });

  it('gives an expired lease to exactly one of 20 concurrent workers', async () => {
    const { table, lease } = await setUp('dead');
    const results = await Promise.all(
      Array.from({ length: 20 }, (_, index) => table.take(lease, `worker-${index}`)),
    );
    expect(results.filter(({ kind }) => kind === 'done')).toHaveLength(1);
    expect(await leaseIn(table, shard)).toMatchObject({
      counter: 2,
      ownerSwitchesSinceCheckpoint: 1,
    });
  });

  it('fails if the lease has been renewed in between', async () => {
    const { table, lease: seen } = await setUp('A');
    const renewed = await done(table.renew(seen));
    expect(await table.take(seen, 'B')).toEqual({ kind: 'conflict', current: renewed });
  });

  it('makes renewals and checkpoints of the former owner fail', async () => {
    const { table, lease: stale } = await setUp('A');
    const taken = await done(table.take(stale, 'B'));
    for (const write of [
      table.renew(stale),
      table.renewDuringHandover(stale),
      table.checkpoint(stale, at('9')),
      table.handOver(stale, { nextOwner: 'C', checkpoint: at('9') }),
      table.unassign(stale, at('9')),
    ]) {
      expect(await write).toEqual({ kind: 'conflict', current: taken });
    }
  });

  it('succeeds during a handover if both owners are dead', async () => {
    const { table, lease } = await setUp('A');
    const during = await createKclLeader(table).requestHandover(lease, 'B');
    const taken = await done(table.take(during, 'C'));
    expect(taken).toMatchObject({ owner: 'C', checkpointOwner: null, counter: 2 });
  });
});

describe('checkpoint', () => {
  it('renews the lease, clears a pending checkpoint, and resets the number of owner switches', async () => {
    const { table, lease } = await setUp('A');
    const switched = await done(table.take(lease, 'B'));
    expect(switched.ownerSwitchesSinceCheckpoint).toBe(1);
    const row = await rawRow(server.dynamodb(), table.tableName, lease.leaseKey);
    await putRow(server.dynamodb(), table.tableName, {
      ...row,
      pendingCheckpoint: { S: '50' },
      pendingCheckpointSubSequenceNumber: { N: '4' },
      pendingCheckpointState: { B: Uint8Array.of(1, 2, 3) },
    });
    const pending = { sequenceNumber: '50', subSequenceNumber: 4 };
    expect(await leaseIn(table, lease.leaseKey)).toMatchObject({ pendingCheckpoint: pending });
    const written = await done(table.checkpoint(switched, pending, { throughputKBps: 1.23456789 }));
    expect(written).toMatchObject({
      checkpoint: pending,
      counter: 3,
      pendingCheckpoint: null,
      pendingCheckpointState: null,
      ownerSwitchesSinceCheckpoint: 0,
      throughputKBps: 1.234568,
    });
  });
});

describe('a handover that a leader starts, as in KCL', () => {
  it('fails a renewal, lets the old owner renew by counter, then switches owners', async () => {
    const { table, lease } = await setUp('A');
    const during = await createKclLeader(table).requestHandover(lease, 'B');
    expect(during).toMatchObject({ owner: 'B', checkpointOwner: 'A', counter: lease.counter });
    const rejected = await table.renew(lease);
    expect(rejected).toEqual({ kind: 'conflict', current: during });
    const renewed = await done(table.renewDuringHandover(during));
    const drained = await done(table.checkpoint(renewed, at('77')));
    const handed = await done(table.completeHandover(drained));
    expect(handed).toMatchObject({
      owner: 'B',
      checkpointOwner: null,
      checkpoint: at('77'),
      counter: lease.counter + 3,
    });
    expect(await table.completeHandover(drained)).toEqual({ kind: 'conflict', current: handed });
  });
});

describe('handOver', () => {
  it('writes the checkpoint and the next owner in one write', async () => {
    const { table, lease } = await setUp('A');
    const handed = await done(table.handOver(lease, { nextOwner: 'B', checkpoint: at('5') }));
    expect(handed).toMatchObject({ owner: 'B', checkpointOwner: null, checkpoint: at('5') });
    expect(handed.counter).toBe(lease.counter + 1);
    const renewed = await done(table.renew(handed));
    expect(renewed.counter).toBe(handed.counter + 1);
  });

  it('fails if a leader has started a handover in between', async () => {
    const { table, lease } = await setUp('A');
    const during = await createKclLeader(table).requestHandover(lease, 'C');
    const rejected = await table.handOver(lease, { nextOwner: 'B', checkpoint: at('5') });
    expect(rejected).toEqual({ kind: 'conflict', current: during });
  });

  it('cannot succeed together with a concurrent take', async () => {
    const { table, lease } = await setUp('A');
    const results = await Promise.all([
      table.handOver(lease, { nextOwner: 'B', checkpoint: at('5') }),
      table.take(lease, 'C'),
    ]);
    expect(results.map(({ kind }) => kind).toSorted()).toEqual(['conflict', 'done']);
  });
});

describe('unassign', () => {
  it('saves the last checkpoint, and lets any worker take the lease', async () => {
    const { table, lease } = await setUp('A');
    const free = await done(table.unassign(lease, at('6')));
    expect(free).toMatchObject({ owner: null, checkpoint: at('6'), counter: lease.counter + 1 });
    const taken = await done(table.take(free, 'B'));
    expect(taken).toMatchObject({ owner: 'B', ownerSwitchesSinceCheckpoint: 0 });
  });
});

describe('finishShard and delete', () => {
  const children = ['shardId-000000000002', 'shardId-000000000003'].map((leaseKey) => ({
    ...newLease(leaseKey),
    parentShardIds: [shard],
  }));

  it('creates the children, saves their IDs, then writes SHARD_END, and deletes only unchanged rows', async () => {
    const { table, lease } = await setUp('A');
    const finished = await done(table.finishShard(lease, endPlan(children)));
    expect(finished).toMatchObject({
      checkpoint: at('SHARD_END'),
      childShardIds: ['shardId-000000000002', 'shardId-000000000003'],
      counter: lease.counter + 1,
    });
    expect(await table.scan()).toMatchObject({ leases: [finished, ...children] });
    expect(await table.delete(lease)).toMatchObject({ kind: 'conflict' });
    const unfinished = { ...finished, checkpoint: lease.checkpoint };
    expect(await table.delete(unfinished)).toMatchObject({ kind: 'conflict' });
    expect(await table.delete(finished)).toEqual({ kind: 'done' });
    expect(await leaseIn(table, shard)).toBeNull();
  });

  it('does not change children that are already being read', async () => {
    const { table, lease } = await setUp('A');
    const [first = newLease('none')] = children;
    const child = await done(table.take(await done(table.insert(first)), 'B'));
    await done(table.finishShard(lease, endPlan(children)));
    expect(await leaseIn(table, child.leaseKey)).toEqual(child);
  });

  it('fails for a former owner before SHARD_END is written', async () => {
    const { table, lease: stale } = await setUp('A');
    await done(table.take(stale, 'B'));
    const rejected = await table.finishShard(stale, endPlan(children));
    expect(rejected).toMatchObject({
      kind: 'conflict',
      current: { owner: 'B', checkpoint: at('TRIM_HORIZON') },
    });
  });
});

describe('every write', () => {
  it('changes only its own attributes, and keeps unknown ones', async () => {
    const { table } = await setUp();
    const foreign = {
      futureAttribute: { M: { deep: { SS: ['x', 'y'] } } },
      tagged: { BOOL: true },
    };
    const original = {
      leaseKey: { S: 'kept' },
      leaseCounter: { N: '3' },
      leaseOwner: { S: 'A' },
      checkpoint: { S: '1' },
      ownerSwitchesSinceCheckpoint: { N: '1' },
      checkpointSubSequenceNumber: { N: '0' },
      parentShardId: { SS: ['p1', 'p2'] },
      ...foreign,
    };
    await putRow(server.dynamodb(), table.tableName, original);
    const kept = await leaseIn(table, 'kept');
    if (kept === null) throw new Error('unreadable');
    let lease = kept;
    const writes: ((from: Lease) => Promise<LeaseWritten>)[] = [
      (from) => table.renew(from, { throughputKBps: 2 }),
      (from) => table.renewDuringHandover(from),
      (from) => table.checkpoint(from, at('2')),
      async (from) => ({
        kind: 'done',
        lease: await createKclLeader(table).requestHandover(from, 'B'),
      }),
      (from) => table.completeHandover(from),
      (from) => table.handOver(from, { nextOwner: 'C', checkpoint: at('4') }),
      (from) => table.unassign(from, at('5')),
      (from) => table.take(from, 'D'),
      (from) => table.finishShard(from, { childShardIds: [], leases: [] }),
    ];
    for (const write of writes) {
      lease = await done(write(lease));
      const row = await rawRow(server.dynamodb(), table.tableName, 'kept');
      expect(row).toMatchObject({ ...foreign, parentShardId: original.parentShardId });
      expect(row).not.toHaveProperty('entityType');
    }
    expect(lease).toMatchObject({ checkpoint: at('SHARD_END'), counter: 11, owner: 'D' });
  });
});

describe('scan', () => {
  it('reads every page of a large table', async () => {
    const table = await newLeaseTable(server.dynamodb());
    const padding = { S: 'x'.repeat(300_000) };
    const keys = Array.from({ length: 9 }, (_, index) => `shardId-${index}`);
    for (const leaseKey of keys) {
      const row = { leaseKey: { S: leaseKey }, leaseCounter: { N: '1' }, checkpoint: { S: '1' } };
      await putRow(server.dynamodb(), table.tableName, { ...row, padding });
    }
    const view = await table.scan();
    expect(view.kind === 'read' && view.leases.map(({ leaseKey }) => leaseKey)).toEqual(keys);
  });

  it('reports a missing table', async () => {
    const { tableName } = await newLeaseTable(server.dynamodb());
    const missing = openLeaseTable(server.dynamodb(), { tableName: `${tableName}-none` });
    const expected = { kind: 'table-missing', tableName: `${tableName}-none` };
    expect(await missing.scan()).toEqual(expected);
    expect(await missing.insert(newLease('x'))).toEqual(expected);
  });
});

function createKclLeader({ tableName }: Pick<LeaseTable, 'tableName'>) {
  return kclWriter(server.dynamodb(), tableName, 'leader');
}
