import type { ProducedRecord } from '@windlass/tool-streams';
import { describe, expect, it } from 'vitest';
import { computeEndToEndLatencies, countRecords, findLongestGaps } from './gaps.ts';

const stored = (shardId: string, storedMs: number, madeMs = 0): ProducedRecord => ({
  shardId,
  sequenceNumber: String(storedMs),
  subSequenceNumber: 0,
  name: `${shardId} ${storedMs}`,
  madeMs,
  storedMs,
});

describe('the longest gap', () => {
  const records = [
    stored('a', 0),
    stored('a', 900),
    stored('b', 950),
    stored('a', 1_200),
    stored('b', 2_950),
    stored('a', 1_700),
  ];

  it('overlaps the window, and belongs to one of the given shards', () => {
    const found = findLongestGaps(records, new Set(['a']), { fromMs: 1_000, toMs: 1_100 });
    expect([...found]).toEqual([['a', { ms: 300, endMs: 1_200 }]]);
    const both = findLongestGaps(records, new Set(['a', 'b']), { fromMs: 1_000, toMs: 1_300 });
    expect(both.get('a')).toEqual({ ms: 500, endMs: 1_700 });
    expect(both.get('b')).toEqual({ ms: 2_000, endMs: 2_950 });
  });

  it('ignores shards without later records', () => {
    const window = { fromMs: 5_000, toMs: 6_000 };
    expect([...findLongestGaps(records, new Set(['b', 'c']), window)]).toEqual([]);
  });
});

describe('stored records', () => {
  it('show latencies', () => {
    const records = [stored('a', 10, 5), stored('a', 30, 5), stored('a', 30, 5)];
    expect(computeEndToEndLatencies(records)).toEqual({ p50Ms: 25, p99Ms: 25 });
  });

  it('show duplicates, missing records and a wrong order', () => {
    const [first, second, third] = [stored('a', 10), stored('a', 20), stored('a', 30)];
    const valid = { records: 3, doubled: 0, outOfOrder: 0 };
    expect(countRecords([first, second, third])).toEqual(valid);
    expect(countRecords([first, third])).toEqual({ ...valid, records: 2 });
    expect(countRecords([first, second, second, third])).toEqual({ ...valid, doubled: 1 });
    expect(countRecords([second, first, third])).toEqual({ ...valid, outOfOrder: 1 });
    const putTwice = { ...first, sequenceNumber: '40' };
    expect(countRecords([first, second, third, putTwice])).toEqual(valid);
  });
});
