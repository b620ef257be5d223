import { describe, expect, it } from 'vitest';
import { goldenRows } from '../testing/golden.ts';
import { buildKclLayout } from './layout.ts';
import { decodeLeader, encodeLeader } from './leader-row.ts';
import { decodeTableMigration, findClientVersion } from './migration-rows.ts';
import { decodeWorkerMetrics, encodeWorkerMetrics } from './worker-metrics-row.ts';

const getKeyName = (file: string) =>
  file.endsWith('CoordinatorState.json') ? 'key' : file.endsWith('Stats.json') ? 'wid' : 'leaseKey';

const golden = goldenRows().map(({ file, row }) => {
  const keyName = getKeyName(file);
  return { file, row, keyName, key: row[keyName]?.S };
});

describe('rows of KCL that are not leases', () => {
  it('reads every leader lock, and writes each attribute back unchanged', () => {
    const locks = golden.filter(({ key }) => key === 'Leader');
    expect(locks.length).toBeGreaterThanOrEqual(6);
    for (const { file, row, keyName } of locks) {
      const lock = decodeLeader(row);
      if (!lock.ok) throw new Error(`${file}: ${JSON.stringify(lock.error)}`);
      const { [keyName]: _key, entityType: _mark, ...rest } = row;
      expect({ file, row: encodeLeader(lock.value) }).toEqual({ file, row: rest });
      expect(lock.value.released).toBe(false);
    }
  });

  it('reads every row of worker metrics, and writes each attribute back unchanged', () => {
    const rows = golden.filter(({ row }) => row['lut'] !== undefined);
    expect(rows.length).toBeGreaterThanOrEqual(12);
    for (const { file, row, keyName } of rows) {
      const metrics = decodeWorkerMetrics(row, keyName);
      if (!metrics.ok) throw new Error(`${file}: ${JSON.stringify(metrics.error)}`);
      const { [keyName]: _key, entityType: _mark, ...rest } = row;
      expect({ file, row: encodeWorkerMetrics(metrics.value) }).toEqual({ file, row: rest });
    }
  });

  it('reads the client version, and the step of the migration', () => {
    const versions = golden.map(({ row, keyName }) => findClientVersion(row, keyName));
    expect(new Set(versions)).toEqual(
      new Set([null, 'CLIENT_VERSION_3X', 'CLIENT_VERSION_UPGRADE_FROM_2X']),
    );
    const migration = golden.find(({ key }) => key === 'TableMigration3.5')?.row ?? null;
    expect(decodeTableMigration(migration)).toBe('init');
    expect(decodeTableMigration(null)).toBe('none');
    expect(decodeTableMigration({ tm: { S: 'TABLE_MIGRATION_STATUS_OTHER' } })).toBe('unknown');
  });
});

describe('buildKclLayout', () => {
  it('uses only the lease table after the migration', () => {
    const layout = buildKclLayout('app', 'complete');
    expect(layout.kind).toBe('single-table');
    expect(layout.leaderLocations.map(({ tableName }) => tableName)).toEqual(['app']);
    expect(layout.metricsLocation).toMatchObject({ tableName: 'app', keyName: 'leaseKey' });
  });

  it.each(['none', 'init', 'deployed', 'unknown'] as const)(
    'uses the older tables at %s',
    (step) => {
      const layout = buildKclLayout('app', step);
      expect(layout.kind).toBe('three-tables');
      expect(layout.leaderLocations).toEqual([
        { tableName: 'app-CoordinatorState', keyName: 'key', marksEntityType: false },
      ]);
      expect(layout.metricsLocation.tableName).toBe('app-WorkerMetricStats');
    },
  );

  it('during the migration, needs both locks, writes to the lease table and reads both', () => {
    const layout = buildKclLayout('app', 'pending');
    const names = layout.leaderLocations.map(({ tableName }) => tableName);
    expect(names).toEqual(['app', 'app-CoordinatorState']);
    expect(layout.metricsLocation.tableName).toBe('app');
    expect(layout.metricsLocations.map(({ tableName }) => tableName)).toEqual([
      'app',
      'app-WorkerMetricStats',
    ]);
  });
});
