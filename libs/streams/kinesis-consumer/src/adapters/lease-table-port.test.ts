/** The port to the lease table, with rows that can't be read. */
import type { LeaseTable, RowProblem } from '@windlass/lease-table';
import {
  filterRunnable,
  type Lease,
  listLeasesToCreate,
  listLeasesToDelete,
  type Shard,
  shardEnd,
  trimHorizon,
  unownedLease,
} from '@windlass/stream-model';
import { expect, it } from 'vitest';
import { noKclRows } from '../kcl/presence.ts';
import { createLeaseTablePort } from './lease-table-port.ts';

const [grandparent, parent, child] = ['shardId-00', 'shardId-01', 'shardId-02'] as const;

it('an unreadable row counts as an unfinished shard: its children wait, and no lease is created again', async () => {
  const reported: string[] = [];
  const leases = await scanned([buildLease(child, parent)], reported, [
    { rowKey: parent, attribute: 'checkpoint', message: 'must be a string' },
    { rowKey: 'Leader', attribute: 'leaseDuration', message: 'is missing' },
  ]);
  expect(leases.map(({ leaseKey }) => leaseKey)).toEqual([parent, child]);
  expect(filterRunnable(leases)).toEqual([]);
  const shards = [
    buildShard(grandparent, null, '9'),
    buildShard(parent, grandparent, '9'),
    openChild,
  ];
  const missing = listLeasesToCreate({ shards, leases, initialPosition: { kind: 'trim-horizon' } });
  expect(missing).toEqual({ ok: true, value: [] });
  expect(reported).toEqual([
    'DynamoDB row shardId-01 is invalid: checkpoint must be a string',
    'DynamoDB row Leader is invalid: leaseDuration is missing',
  ]);
});

it('an unreadable row is not deleted after the retention period, and does not block others', async () => {
  const problem = { rowKey: grandparent, attribute: 'checkpoint', message: 'must be a string' };
  const leases = await scanned(
    [buildLease(parent, grandparent), buildLease(child, parent)],
    [],
    [problem],
  );
  expect(listLeasesToDelete(leases, [openChild])).toEqual([{ leaseKey: parent, reason: 'gone' }]);
});

it('if all rows are readable, a child is read when its parent is finished', async () => {
  const finished = { ...buildLease(parent, grandparent), checkpoint: shardEnd };
  const leases = await scanned([finished, buildLease(child, parent)], [], []);
  expect(filterRunnable(leases).map(({ leaseKey }) => leaseKey)).toEqual([child]);
});

it('leases of a KCL application with several streams are ignored, and not deleted', async () => {
  const reported: string[] = [];
  const foreignLease = buildLease(`123456789012:orders:1700000000:${parent}`, grandparent);
  const leases = await scanned([foreignLease, buildLease(child, parent)], reported, []);
  expect(leases.map(({ leaseKey }) => leaseKey)).toEqual([child]);
  expect(reported).toHaveLength(1);
});

async function scanned(
  leases: readonly Lease[],
  reported: string[],
  problems: readonly RowProblem[],
): Promise<readonly Lease[]> {
  const view = { leases, problems, leader: null, workerMetrics: [], kclClientVersion: null };
  const table: Pick<LeaseTable, 'scan'> = {
    scan: () => Promise.resolve({ kind: 'read', ...view }),
  };
  const kcl = { rows: () => Promise.resolve(noKclRows) };
  const port = createLeaseTablePort(table as LeaseTable, kcl, (reason) => reported.push(reason));
  const scan = await port.scan();
  if (!scan.ok) throw new Error(scan.error.reason);
  return scan.value.leases;
}

function buildLease(leaseKey: string, parentShardId: string): Lease {
  const range = { startingHashKey: '0', endingHashKey: `${2n ** 128n - 1n}` };
  return unownedLease({
    leaseKey,
    checkpoint: trimHorizon,
    parentShardIds: [parentShardId],
    ...range,
  });
}

function buildShard(shardId: string, parentShardId: string | null, end: string | null): Shard {
  return {
    shardId,
    parentShardId,
    adjacentParentShardId: null,
    startingHashKey: '0',
    endingHashKey: `${2n ** 128n - 1n}`,
    startingSequenceNumber: '1',
    endingSequenceNumber: end,
  };
}

const openChild = buildShard(child, parent, null);
