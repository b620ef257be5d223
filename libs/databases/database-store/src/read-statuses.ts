/** The queries that the API uses to diagnose databases. Copies of restore tests don't count. */

import { backupGraceMs, failureStatuses, Operator } from '@windlass/database-model';
import { archivingGraceMs, type Downtime } from '@windlass/database-model/diagnosis';
import type { Postgres } from '@windlass/postgres';
import { sql, toInterval } from '@windlass/postgres/sql';
import type { FilteredScope, Scope } from '@windlass/team-model';
import { inFilter, inScope, isInPreview } from '@windlass/team-store/sql';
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
import { hasHighUsage } from './usage.ts';

/** Maximum operations per database. Open operations are always read, even beyond this limit. */
const operationsMax = 100;

/** Counts the databases that aren't deleted. */
export async function countDatabases({ hotPath }: Postgres, scope: FilteredScope): Promise<number> {
  const [row] = await hotPath.$queryRaw<[{ count: number }]>`
    SELECT count(*)::int FROM databases d
     WHERE d.status = 'present' AND d.test_of IS NULL AND ${inFilter('d', scope)}`;
  return row.count;
}

/** PostgreSQL retries a failed upload, so a short outage of the bucket needs nobody's attention. */
const archivingAlertMs = 300_000;

const hasArchiveFailure = (ageMs: number) => sql`(
  d.archiving_fails_since <= (SELECT now() - ${toInterval(ageMs)})
  OR (d.backup_store_missing AND d.backup_store IS NOT NULL))`;

/** Databases outside previews whose uploads keep failing, or whose backup store is missing. */
export async function countArchiveFailures({ prisma }: Postgres): Promise<number> {
  const [row] = await prisma.$queryRaw<[{ count: number }]>`
    SELECT count(*)::int FROM databases d
     WHERE d.status = 'present' AND d.test_of IS NULL AND ${hasArchiveFailure(archivingAlertMs)}
       AND NOT ${isInPreview(sql`d.namespace`)}`;
  return row.count;
}

/** No second run can be missing within a day of a daily backup, or within the grace period of any. */
const mayMissBackups = sql`(d.spec ->> 'backupSchedule' IS NOT NULL AND (
  (d.operator = ${Operator.CloudNativePg} AND d.backup_store IS NULL) OR d.last_backup_at IS NULL
  OR d.backup_result ->> 'status' = 'failed'
  OR d.backups_read_at > d.last_backup_at
       + CASE WHEN d.spec ->> 'backupSchedule' ~ '^[0-9]+ [0-9]+ ' THEN interval '1 day'
              ELSE ${toInterval(backupGraceMs)} END))`;

const isAsynchronousByDefault = sql`(
  d.operator = ${Operator.CloudNativePg} AND (d.spec ->> 'replicas')::int > 1
  AND NOT (d.spec @> '{"synchronous": true}' OR d.spec @> '{"synchronousDeclined": true}'))`;

type Candidates = {
  readonly candidates: readonly DatabaseWithOperations[];
  readonly omitted: number;
};

/**
 * Databases that may have a problem, judging by health, usage, operations, replication or backups (`unusual`).
 * Many others may only lack a backup schedule (`unscheduled`). Of those, it returns the first
 * `unscheduledMax`, and counts the rest as `omitted`. Both steps only collect IDs, so that whole
 * rows are read just for the databases that are returned.
 */
export async function listCandidates(
  postgres: Postgres,
  scope: FilteredScope,
  recentMs: number,
  unscheduledMax: number,
): Promise<Candidates> {
  const rows = await postgres.hotPath.$queryRaw<(DatabaseRow & { unscheduled: number })[]>`
    WITH unusual AS MATERIALIZED (
      SELECT d.id FROM databases d
       WHERE d.status <> 'gone' AND d.test_of IS NULL AND ${inFilter('d', scope)}
         AND (d.id IN (SELECT o.database_id FROM database_operations o
                        WHERE NOT o.settled
                           OR (o.created_at > now() - ${toInterval(recentMs)}
                               AND (o.status = ANY(${failureStatuses}) OR o.origin = 'drift')))
              OR (d.status = 'present'
                  AND (d.health NOT IN ('healthy', 'halted')
                       OR ${mayMissBackups} OR ${hasArchiveFailure(archivingGraceMs)} OR ${hasHighUsage}
                       OR ${isAsynchronousByDefault}
                       OR coalesce(d.last_restored_at, d.restore_failed_at, d.verify_since) IS NOT NULL
                       OR (EXISTS (SELECT FROM cluster_readings
                                    WHERE read_at < now() - valid_ms * interval '1 millisecond')
                           AND ${unreadSince} IS NOT NULL))))
    ), unscheduled AS MATERIALIZED (
      SELECT d.id FROM databases d
       WHERE d.status = 'present' AND d.health = 'healthy' AND ${inFilter('d', scope)}
         AND d.spec @> '{"backupSchedule": null, "backupsDeclined": false}'
         AND d.id NOT IN (TABLE unusual)
    )
    SELECT ${databaseColumns}, (SELECT count(*)::int FROM unscheduled) AS unscheduled
      FROM databases d
     WHERE d.id = ANY(ARRAY(TABLE unusual UNION ALL (TABLE unscheduled ORDER BY id LIMIT (SELECT ${unscheduledMax}::int))))`;
  const candidates = await withOperations(postgres, rows.map(toDatabaseRecord), recentMs);
  return { candidates, omitted: Math.max(0, (rows[0]?.unscheduled ?? 0) - unscheduledMax) };
}

/** The databases with these resources, also those that were deleted with their data. */
export async function readByResources(
  postgres: Postgres,
  scope: Scope,
  resources: readonly Pick<DatabaseRecord, 'resourceName' | 'namespace'>[],
  recentMs: number,
): Promise<readonly WithOperations<DatabaseRecord & Downtime>[]> {
  if (resources.length === 0) return [];
  const names = resources.map(({ resourceName }) => resourceName);
  const namespaces = resources.map(({ namespace }) => namespace);
  const rows = await postgres.hotPath.$queryRaw<(DatabaseRow & Downtime)[]>`
    SELECT ${databaseColumns}, d.down_since AS "downSince", d.down_until AS "downUntil"
      FROM databases d
     WHERE (d.resource_name, d.namespace) IN (SELECT * FROM unnest(${names}::text[], ${namespaces}::text[]))
       AND d.test_of IS NULL AND ${inScope('d', scope)}`;
  const databases = rows.map((row) => ({ ...row, ...toDatabaseRecord(row) }));
  return withOperations(postgres, databases, recentMs);
}

type WithOperations<Each> = DatabaseWithOperations & { readonly database: Each };

/** Only call this for databases that the caller has found in its scope. */
export async function withOperations<Each extends DatabaseRecord>(
  { hotPath }: Postgres,
  databases: readonly Each[],
  recentMs: number,
): Promise<readonly WithOperations<Each>[]> {
  if (databases.length === 0) return [];
  const rows = await hotPath.$queryRaw<OperationRow[]>`
    SELECT ${operationColumns}
      FROM (SELECT *, row_number() OVER (PARTITION BY database_id ORDER BY id DESC) AS place
              FROM database_operations
             WHERE database_id = ANY(${databases.map(({ id }) => id)})
               AND (NOT settled OR created_at > now() - ${toInterval(recentMs)})) o
      JOIN databases d ON d.id = o.database_id
     WHERE o.place <= ${operationsMax} OR NOT o.settled
     ORDER BY o.id DESC`;
  const byDatabase = Map.groupBy(rows.map(toOperationRecord), ({ databaseId }) => databaseId);
  return databases.map((database) => ({ database, operations: byDatabase.get(database.id) ?? [] }));
}

/** The recent operations of all databases in the scope, newest first. */
export async function listRecentOperations(
  { hotPath }: Postgres,
  scope: FilteredScope,
  recentMs: number,
  limit: number,
): Promise<readonly DatabaseOperation[]> {
  const rows = await hotPath.$queryRaw<OperationRow[]>`
    SELECT ${operationColumns}
      FROM database_operations o JOIN databases d ON d.id = o.database_id
     WHERE o.created_at > now() - ${toInterval(recentMs)} AND ${inFilter('d', scope)}
       AND d.test_of IS NULL
     ORDER BY o.created_at DESC, o.id DESC
     LIMIT ${limit}`;
  return rows.map(toOperationRecord);
}
