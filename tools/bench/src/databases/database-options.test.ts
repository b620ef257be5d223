import { describe, expect, it } from 'vitest';
import { databaseParts, parseDatabaseOptions } from './database-options.ts';

describe('the options of the databases benchmark', () => {
  it('include all parts by default, with 1,000 and 10,000 databases', () => {
    expect(parseDatabaseOptions([])).toEqual({
      ok: true,
      value: {
        parts: databaseParts,
        databaseCounts: [1_000, 10_000],
        samples: 50,
        rounds: 10,
        burstCount: 300,
      },
    });
  });

  it('give the sizes in ascending order', () => {
    const read = parseDatabaseOptions(['--parts=drift', '--databases=500,100']);
    expect(read).toMatchObject({ value: { parts: ['drift'], databaseCounts: [100, 500] } });
  });

  it('report all problems', () => {
    const result = parseDatabaseOptions(['--parts=drift,dance', '--samples=0']);
    expect(result.ok).toBe(false);
    const text = result.ok ? '' : result.error.join('\n');
    for (const part of ['dance is not one of', '--samples']) expect(text).toContain(part);
  });
});
