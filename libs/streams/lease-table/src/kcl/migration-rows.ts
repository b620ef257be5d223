/** KCL's rows about its migrations: from 2.x to 3.x, and from three tables to one. */
import type { DynamodbRow } from '../client/failures.ts';

const clientVersionKey = 'Migration3.0';
export const tableMigrationKey = 'TableMigration3.5';

/** `cv` in the row about the migration from 2.x. null for all other rows. */
export function findClientVersion(row: DynamodbRow, keyName: string): string | null {
  return row[keyName]?.S === clientVersionKey ? (row['cv']?.S ?? null) : null;
}

/**
 * How far KCL has moved its rows to the lease table. Before `pending`, all rows are in the older
 * tables. During `pending`, writes go to the lease table, and both places are read. After that,
 * only the lease table counts. `none`: the migration hasn't started (3.4 and older). `unknown`: a
 * value of a later version.
 */
export type TableMigration = 'none' | 'init' | 'deployed' | 'pending' | 'complete' | 'unknown';

const migrations: ReadonlyMap<string, TableMigration> = new Map([
  ['TABLE_MIGRATION_STATUS_INIT', 'init'],
  ['TABLE_MIGRATION_STATUS_DEPLOYED', 'deployed'],
  ['TABLE_MIGRATION_STATUS_PENDING', 'pending'],
  ['TABLE_MIGRATION_STATUS_COMPLETE', 'complete'],
]);

export function decodeTableMigration(row: DynamodbRow | null): TableMigration {
  const status = row?.['tm']?.S;
  return status === undefined ? 'none' : (migrations.get(status) ?? 'unknown');
}
