import { describe, expect, it } from 'vitest';
import { leaseParts, parseLeaseOptions } from './lease-options.ts';

describe('the options of the leases benchmark', () => {
  it('include all parts by default, with 30 and 160 shards', () => {
    expect(parseLeaseOptions([])).toEqual({
      ok: true,
      value: {
        parts: leaseParts,
        shardCounts: [30, 160],
        ratePerSecond: 2_000,
        drainRecords: 150_000,
        steadyMs: 40_000,
      },
    });
  });

  it('select parts in the defined order, and parse numbers', () => {
    const argv = ['--parts=term,drain', '--shards=8', '--rate=100', '--records=5000'];
    expect(parseLeaseOptions([...argv, '--seconds=6'])).toEqual({
      ok: true,
      value: {
        parts: ['drain', 'term'],
        shardCounts: [8],
        ratePerSecond: 100,
        drainRecords: 5_000,
        steadyMs: 6_000,
      },
    });
  });

  it('report all problems', () => {
    const result = parseLeaseOptions(['--parts=drain,dance', '--shards=30,many', '--rate=0']);
    expect(result.ok).toBe(false);
    const text = result.ok ? '' : result.error.join('\n');
    for (const part of ['dance is not one of', '--shards', '30,many', '--rate'])
      expect(text).toContain(part);
  });
});
