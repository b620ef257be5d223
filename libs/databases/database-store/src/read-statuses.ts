/** The read-only queries that the API uses to diagnose databases. */
import { archivingGraceMs } from '@windlass/database-model/diagnosis';
import type { FilteredScope, Postgres } from '@windlass/postgres';
import { filterValues, inFilter, queryOne } from '@windlass/postgres/sql';
import type { DatabaseOperation, DatabaseRecord, DatabaseWithOperations } from './contract.ts';
import {
  type DatabaseRow,
  databaseColumns,
  type OperationRow,
  operationColumns,
  toDatabaseRecord,
  toOperationRecord,
  unreadSince,
} from './records.ts';

/** Maximum operations per database. Open operations are always read, even beyond this limit. */
const operationsMax = 100;
const recent = "now() - $5 * interval '1 millisecond'";

export async function countDatabases({ prisma }: Postgres, scope: FilteredScope): Promise<number> {
  const row = await queryOne<{ count: number }>(prisma, countStatement, ...filterValues(scope));
  return row?.count ?? 0;
}

const countStatement = `SELECT count(*)::int FROM databases d WHERE d.status = 'present' AND ${inFilter('d')}`;

const hasArchiveFailure = `(
  d.archiving_fails_since <= now() - interval '${archivingGraceMs} milliseconds'
  OR (d.backup_store_missing AND d.backup_store IS NOT NULL))`;

export async function countArchiveFailures({ prisma }: Postgres): Promise<number> {
  return (await queryOne<{ count: number }>(prisma, failuresStatement))?.count ?? 0;
}

const failuresStatement = `SELECT count(*)::int FROM databases d WHERE d.status = 'present' AND ${hasArchiveFailure}`;

export async function listCandidates(
  postgres: Postgres,
  scope: FilteredScope,
  recentMs: number,
): Promise<readonly DatabaseWithOperations[]> {
  const values = [...filterValues(scope), recentMs];
  const rows = await postgres.prisma.$queryRawUnsafe<DatabaseRow[]>(candidatesStatement, ...values);
  return withOperations(postgres, rows.map(toDatabaseRecord), recentMs);
}

const candidatesStatement = `
SELECT ${databaseColumns}
  FROM databases d
 WHERE d.status <> 'gone' AND ${inFilter('d')}
   AND (d.id IN (SELECT o.database_id FROM database_operations o
                  WHERE NOT o.settled
                     OR (o.created_at > ${recent}
                         AND (o.status IN ('failed', 'deadline') OR o.origin = 'drift')))
        OR (d.status = 'present'
            AND (d.health IN ('degraded', 'unhealthy', 'missing', 'unknown')
                 OR d.spec ->> 'backupSchedule' IS NOT NULL
                 OR d.spec ->> 'backupsDeclined' IS DISTINCT FROM 'true'
                 OR ${hasArchiveFailure} OR d.last_restored_at IS NOT NULL
                 OR ${unreadSince} IS NOT NULL)))`;

export async function withOperations(
  { prisma }: Postgres,
  databases: readonly DatabaseRecord[],
  recentMs: number,
): Promise<readonly DatabaseWithOperations[]> {
  if (databases.length === 0) return [];
  const values = [databases.map(({ id }) => id), recentMs];
  const rows = await prisma.$queryRawUnsafe<OperationRow[]>(operationsStatement, ...values);
  const byDatabase = Map.groupBy(rows.map(toOperationRecord), ({ databaseId }) => databaseId);
  return databases.map((database) => ({ database, operations: byDatabase.get(database.id) ?? [] }));
}

const operationsStatement = `
SELECT ${operationColumns}
  FROM (SELECT *, row_number() OVER (PARTITION BY database_id ORDER BY id DESC) AS place
          FROM database_operations
         WHERE database_id = ANY($1)
           AND (NOT settled OR created_at > now() - $2 * interval '1 millisecond')) o
  JOIN databases d ON d.id = o.database_id
 WHERE o.place <= ${operationsMax} OR NOT o.settled
 ORDER BY o.id DESC`;

export async function listRecentOperations(
  { prisma }: Postgres,
  scope: FilteredScope,
  recentMs: number,
  limit: number,
): Promise<readonly DatabaseOperation[]> {
  const values = [...filterValues(scope), recentMs, limit];
  const rows = await prisma.$queryRawUnsafe<OperationRow[]>(recentStatement, ...values);
  return rows.map(toOperationRecord);
}

const recentStatement = `
SELECT ${operationColumns}
  FROM database_operations o JOIN databases d ON d.id = o.database_id
 WHERE o.created_at > ${recent} AND ${inFilter('d')}
 ORDER BY o.created_at DESC, o.id DESC
 LIMIT $6`;
