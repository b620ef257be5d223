import type { Lease, WorkerRow } from '@windlass/stream-model';
import { describe, expect, it } from 'vitest';
import { leaseCounts, metadataLines, metadataRows } from './render.ts';

const counts = {
  shardCount: 60,
  workerCount: 3,
  maxLeasesPerWorker: 20,
  updatedAt: '2026-11-21T12:00:00.000Z',
  updatedBy: 'kds-consumer-1',
};
const worker = (workerId: string): WorkerRow => ({
  ...counts,
  workerId,
  instanceId: 'x',
  heartbeat: 7,
  leasesHeld: 20,
  state: 'live',
  ordinal: 0,
  version: null,
});
const lease = (owner: string | null, sequenceNumber: string, checkpointOwner: string | null) => {
  const row: Lease = {
    leaseKey: 'shardId-000000000000',
    owner,
    checkpointOwner,
    counter: 1,
    checkpoint: { sequenceNumber, subSequenceNumber: 0 },
    pendingCheckpoint: null,
    pendingCheckpointState: null,
    ownerSwitchesSinceCheckpoint: 0,
    parentShardIds: [],
    childShardIds: [],
    startingHashKey: null,
    endingHashKey: null,
    throughputKBps: null,
    readUntil: null,
  };
  return row;
};

describe('the metadata', () => {
  const metadata = {
    coordinator: { ...counts, createdAt: '2026-11-21T11:00:00.000Z' },
    workers: [worker('kds-consumer-1'), worker('kds-consumer-0')],
  };

  it('is a list of rows with the attribute names of the table, coordinator first', () => {
    const rows = metadataRows(metadata);
    expect(rows.map((row) => row.worker_id)).toEqual([
      'coordinator',
      'kds-consumer-0',
      'kds-consumer-1',
    ]);
    expect(rows[0]).toEqual({
      worker_id: 'coordinator',
      shard_count: 60,
      worker_count: 3,
      max_leases_per_worker: 20,
      updated_at: '2026-11-21T12:00:00.000Z',
      updated_by: 'kds-consumer-1',
      created_at: '2026-11-21T11:00:00.000Z',
    });
  });

  it('is a table with aligned columns', () => {
    const [header = '', first = '', second = ''] = metadataLines(metadata);
    const at = header.indexOf('max_leases_per_worker');
    expect(at).toBeGreaterThan(0);
    for (const line of [first, second]) expect(line.slice(at, at + 2)).toBe('20');
    expect(metadataLines({ coordinator: null, workers: [] })).toHaveLength(1);
  });

  it('explains why workers exceed the maximum, if there are too many shards', () => {
    const notes = (shardCount: number) => {
      const coordinator = { ...metadata.coordinator, shardCount, maxLeasesPerWorker: 80 };
      return metadataLines({ coordinator, workers: [] }).slice(2).join(' ');
    };
    expect(notes(240)).toBe('');
    expect(notes(300)).toMatch(/240 of 300 shards: scale to 4 workers.*strict leaves 60 unread/);
  });
});

describe('leaseCounts', () => {
  it('counts leases by their current owner, and finished ones separately', () => {
    const leases = [
      lease('b', '1', null),
      lease('b', '1', 'a'),
      lease(null, 'TRIM_HORIZON', null),
      lease('a', 'SHARD_END', null),
    ];
    const { byOwner, finished } = leaseCounts(leases);
    expect([...byOwner]).toEqual([
      ['-', 1],
      ['a', 1],
      ['b', 1],
    ]);
    expect(finished).toBe(1);
  });
});
