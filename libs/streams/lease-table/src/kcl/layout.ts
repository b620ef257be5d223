/**
 * Where KCL keeps its leader lock and the metrics of its workers. Until 3.4, they are in separate
 * tables: `<application>-CoordinatorState` (key `key`) and `<application>-WorkerMetricStats` (key
 * `wid`). Since 3.5, they are in the lease table. After an upgrade, KCL moves them on its own, so
 * check the layout from time to time.
 */
import { DescribeTableCommand } from '@aws-sdk/client-dynamodb';
import type { Dynamodb } from '../client/dynamodb.ts';
import type { DynamodbFailure } from '../client/failures.ts';
import { leaseKeyName } from '../lease/codec.ts';
import { readRow } from '../rows/row-store.ts';
import { decodeTableMigration, type TableMigration, tableMigrationKey } from './migration-rows.ts';

export type KclLocation = {
  readonly tableName: string;
  readonly keyName: string;
  /** Whether rows in this table have an entity type. */
  readonly marksEntityType: boolean;
};

export type KclLayout = {
  /** `three-tables` as long as the older tables are used. */
  readonly kind: 'single-table' | 'three-tables';
  /** All locks that a leader must hold, in the order in which it takes them. */
  readonly leaderLocations: readonly KclLocation[];
  /** Where a worker writes its metrics. */
  readonly metricsLocation: KclLocation;
  /** Where to read metrics. A worker can be in several tables: its latest row counts. */
  readonly metricsLocations: readonly KclLocation[];
};

export type DetectedLayout =
  { readonly kind: 'detected'; readonly layout: KclLayout } | DynamodbFailure;

/** @param application also the name of the lease table */
export async function detectKclLayout(
  dynamodb: Dynamodb,
  application: string,
): Promise<DetectedLayout> {
  const locations = listLocations(application);
  const command = new DescribeTableCommand({ TableName: locations.olderLeader.tableName });
  const described = await dynamodb.call(
    { operation: 'detect-layout', tableName: locations.olderLeader.tableName, access: 'table' },
    (abortSignal) => dynamodb.client.send(command, { abortSignal }),
  );
  if (described.kind === 'table-missing') return toDetectedLayout(application, 'complete');
  if (described.kind === 'throttled' || described.kind === 'access-denied') return described;
  const older = await readMigration(dynamodb, locations.olderLeader);
  if (older.kind !== 'read') return older;
  // While the migration is pending, this row is in the lease table, like all others.
  const newer = await readMigration(dynamodb, locations.leaseTable);
  if (newer.kind === 'table-missing') return toDetectedLayout(application, older.migration);
  if (newer.kind !== 'read') return newer;
  return toDetectedLayout(
    application,
    newer.migration === 'none' ? older.migration : newer.migration,
  );
}

type ReadMigration =
  { readonly kind: 'read'; readonly migration: TableMigration } | DynamodbFailure;

async function readMigration(
  dynamodb: Dynamodb,
  { tableName, keyName }: KclLocation,
): Promise<ReadMigration> {
  const address = { tableName, keyName, key: tableMigrationKey };
  const result = await readRow(dynamodb, 'detect-layout', address);
  if (result.kind !== 'read') return result;
  return { kind: 'read', migration: decodeTableMigration(result.row) };
}

function toDetectedLayout(application: string, tableMigration: TableMigration): DetectedLayout {
  return { kind: 'detected', layout: buildKclLayout(application, tableMigration) };
}

/** The layout at a step of the migration. `complete` also means: KCL started with 3.5 or later. */
export function buildKclLayout(application: string, tableMigration: TableMigration): KclLayout {
  const { leaseTable, olderLeader, olderMetrics } = listLocations(application);
  if (tableMigration === 'complete') {
    return {
      kind: 'single-table',
      leaderLocations: [leaseTable],
      metricsLocation: leaseTable,
      metricsLocations: [leaseTable],
    };
  }
  const pending = tableMigration === 'pending';
  return {
    kind: 'three-tables',
    leaderLocations: pending ? [leaseTable, olderLeader] : [olderLeader],
    metricsLocation: pending ? leaseTable : olderMetrics,
    metricsLocations: pending ? [leaseTable, olderMetrics] : [olderMetrics],
  };
}

function listLocations(application: string) {
  return {
    leaseTable: { tableName: application, keyName: leaseKeyName, marksEntityType: true },
    olderLeader: {
      tableName: `${application}-CoordinatorState`,
      keyName: 'key',
      marksEntityType: false,
    },
    olderMetrics: {
      tableName: `${application}-WorkerMetricStats`,
      keyName: 'wid',
      marksEntityType: false,
    },
  } satisfies Record<string, KclLocation>;
}
