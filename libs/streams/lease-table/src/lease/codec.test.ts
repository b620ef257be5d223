import { describe, expect, it } from 'vitest';
import { goldenRows, readGoldenRows } from '../testing/golden.ts';
import { withSortedSets } from '../testing/rows.ts';
import { decodeLease, encodeLease, isLeaseRow } from './codec.ts';
import { toLeaseTableView } from './table-view.ts';

const golden = goldenRows().filter(
  ({ file, row }) => isLeaseRow(row) && !/CoordinatorState|WorkerMetricStats/.test(file),
);

const plain = {
  leaseKey: { S: 'shardId-000000000001' },
  leaseCounter: { N: '7' },
  checkpoint: { S: 'LATEST' },
};

describe('decodeLease and encodeLease', () => {
  it('reads every row that KCL wrote, and writes each attribute back unchanged', () => {
    expect(golden.length).toBeGreaterThan(120);
    for (const { file, row } of golden) {
      const lease = decodeLease(row);
      if (!lease.ok) throw new Error(`${file}: ${JSON.stringify(lease.error)}`);
      const mark = row['entityType'] === undefined ? {} : { entityType: row['entityType'] };
      const written = { leaseKey: row['leaseKey'], ...mark, ...encodeLease(lease.value) };
      expect({ file, row: written }).toEqual({ file, row: withSortedSets(row) });
    }
  });

  it('distinguishes the two owners during a handover', () => {
    const [before, during, after] = readGoldenRows('kcl351-handover-lease.json').map(decodeLease);
    expect(before).toMatchObject({ value: { owner: 'A', checkpointOwner: null, counter: 36 } });
    expect(during).toMatchObject({ value: { owner: 'B', checkpointOwner: 'A', counter: 36 } });
    expect(after).toMatchObject({ value: { owner: 'B', checkpointOwner: null, counter: 40 } });
  });

  it('reads a pending checkpoint with its state, and writes it back', () => {
    const row = {
      ...plain,
      checkpointSubSequenceNumber: { N: '3' },
      ownerSwitchesSinceCheckpoint: { N: '2' },
      pendingCheckpoint: { S: '4968' },
      pendingCheckpointSubSequenceNumber: { N: '5' },
      pendingCheckpointState: { B: Uint8Array.of(1, 2) },
    };
    const lease = decodeLease(row);
    if (!lease.ok) throw new Error('unreadable');
    expect(lease.value.pendingCheckpoint).toEqual({ sequenceNumber: '4968', subSequenceNumber: 5 });
    expect({ leaseKey: row.leaseKey, ...encodeLease(lease.value) }).toEqual(row);
  });

  it('reads the end of the idle period of a shard, and ignores invalid values', () => {
    const row = { ...plain, readUntil: { S: '4968:3:1700000000000' } };
    const lease = decodeLease(row);
    const checkpoint = { sequenceNumber: '4968', subSequenceNumber: 3 };
    expect(lease).toMatchObject({ value: { readUntil: { checkpoint, ms: 1_700_000_000_000 } } });
    expect(lease.ok && encodeLease(lease.value)).toMatchObject({ readUntil: row.readUntil });
    for (const broken of ['', '4968:3', 'AT_TIMESTAMP:0:1', '4968:3:soon']) {
      const read = decodeLease({ ...plain, readUntil: { S: broken } });
      expect(read).toMatchObject({ ok: true, value: { readUntil: null } });
    }
  });

  it('uses 0, null or empty for attributes that old rows lack', () => {
    expect(decodeLease(plain)).toMatchObject({
      ok: true,
      value: {
        owner: null,
        checkpoint: { sequenceNumber: 'LATEST', subSequenceNumber: 0 },
        ownerSwitchesSinceCheckpoint: 0,
        parentShardIds: [],
        startingHashKey: null,
        throughputKBps: null,
      },
    });
  });

  it('never writes an empty set, which DynamoDB would reject', () => {
    const lease = decodeLease(plain);
    if (!lease.ok) throw new Error('unreadable');
    expect(Object.keys(encodeLease(lease.value))).not.toContain('childShardIds');
  });

  it.each([
    ['leaseCounter', { N: '9007199254740993' }, 'must be a whole number from'],
    ['leaseCounter', { N: '1.5' }, 'must be a whole number from'],
    ['leaseCounter', { S: '1' }, 'must be a number'],
    ['checkpointSubSequenceNumber', { N: '1e40' }, 'must be a whole number from'],
    ['ownerSwitchesSinceCheckpoint', { N: '-9007199254740993' }, 'must be a whole number from'],
    ['checkpoint', { N: '1' }, 'must be a string'],
    ['checkpoint', { S: 'trim_horizon' }, 'must be a sequence number or a value such as LATEST'],
    ['checkpoint', { S: '' }, 'must be a sequence number or a value such as LATEST'],
    ['startingHashKey', { S: '0x10' }, 'must be a hash key'],
    ['endingHashKey', { S: '' }, 'must be a hash key'],
    ['endingHashKey', { S: `${2n ** 128n}` }, 'must be a hash key'],
    ['childShardIds', { S: 'a' }, 'must be a set of strings'],
    ['pendingCheckpointState', { S: 'a' }, 'must be binary'],
  ])('rejects %s = %j, and names the row and the attribute', (attribute, value, message) => {
    const result = decodeLease({ ...plain, [attribute]: value });
    expect(result).toMatchObject({
      ok: false,
      error: { rowKey: 'shardId-000000000001', attribute },
    });
    expect(!result.ok && result.error.message).toContain(message);
  });

  it('rejects a range of hash keys that ends before it starts', () => {
    const range = { startingHashKey: { S: '10' }, endingHashKey: { S: '9' } };
    expect(decodeLease({ ...plain, ...range })).toMatchObject({
      ok: false,
      error: { attribute: 'endingHashKey', message: 'must not be below startingHashKey' },
    });
  });

  it.each(['leaseCounter', 'checkpoint'])('rejects a row without %s', (attribute) => {
    const { [attribute]: _left, ...row }: Record<string, object> = plain;
    expect(decodeLease(row as never)).toMatchObject({
      ok: false,
      error: { attribute, message: 'is missing' },
    });
  });
});

describe('toLeaseTableView', () => {
  it('recognizes leases, and all other rows of a table of KCL 3.5', () => {
    const view = toLeaseTableView(readGoldenRows('kcl351-3workers-lease.json'));
    expect(view.leases).toHaveLength(30);
    expect(view.problems).toEqual([]);
    expect(view.leader).toMatchObject({ ownerName: 'A', leaseDurationMs: 120_000 });
    expect(view.workerMetrics.map(({ workerId }) => workerId).toSorted()).toEqual(['A', 'B', 'C']);
    expect(view.kclClientVersion).toBe('CLIENT_VERSION_3X');
  });

  it('reads leases without an entity type, and skips rows with unknown types', () => {
    const rows = [
      ...readGoldenRows('kcl342-lease.json'),
      { entityType: { S: 'NEW' }, leaseKey: { S: 'x' } },
    ];
    const view = toLeaseTableView(rows);
    expect(view.leases).toHaveLength(3);
    expect(view.problems).toEqual([]);
  });

  it('reports an unreadable row, and reads the others', () => {
    const view = toLeaseTableView([{ ...plain, leaseCounter: { N: '9007199254740993' } }, plain]);
    expect(view.leases).toHaveLength(1);
    expect(view.problems).toMatchObject([{ attribute: 'leaseCounter' }]);
  });
});
