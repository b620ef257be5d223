/** The disk usage and sessions that workers read from the metrics of databases. */
import {
  type DatabaseUsage,
  diskAlertPercent,
  diskWarningPercent,
  fullDiskReasons,
  Operator,
} from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { sql, toSanitizedJson } from '@windlass/postgres/sql';
import { isInPreview } from '@windlass/team-store/sql';
import type { DatabaseRecord } from './contract.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

/** The model's `isMeasured`, for SQL on databases as d. */
const isMeasured = sql`(d.operator = ${Operator.CloudNativePg} AND d.status = 'present'
                        AND d.health NOT IN ('halted', 'missing') AND d.test_of IS NULL)`;

/** Of the model's `findLastDisk`. Null without a reading. */
const lastDiskPercent = sql`CASE WHEN d.usage ->> 'storage' = d.spec ->> 'storage'
                                 THEN (d.usage #>> '{disk,usedPercent}')::numeric END`;

/** Preselects the databases whose usage may cause a warning. */
export const hasHighUsage = sql`(${lastDiskPercent} >= ${diskWarningPercent}::int
                                 OR d.usage ->> 'exhaustedAt' IS NOT NULL
                                 OR d.usage -> 'backlog' IS NOT NULL)`;

/** Databases outside previews whose disk is full, or was almost full at its last reading. */
export async function countFillingDisks({ prisma }: Postgres): Promise<number> {
  const [row] = await prisma.$queryRaw<[{ count: number }]>`
    SELECT count(*)::int FROM databases d
     WHERE ${isMeasured} AND NOT ${isInPreview(sql`d.namespace`)}
       AND (${lastDiskPercent} >= ${diskAlertPercent}::int
            OR d.health_reason = ANY(${fullDiskReasons}))`;
  return row.count;
}

export async function listMeasuredNamespaces({ prisma }: Postgres): Promise<readonly string[]> {
  const rows = await prisma.$queryRaw<{ namespace: string }[]>`
    SELECT DISTINCT d.namespace FROM databases d WHERE ${isMeasured} ORDER BY d.namespace`;
  return rows.map(({ namespace }) => namespace);
}

/** The databases of a namespace whose metrics workers read. */
export async function listMeasured(
  { prisma }: Postgres,
  namespace: string,
): Promise<readonly DatabaseRecord[]> {
  const rows = await prisma.$queryRaw<DatabaseRow[]>`
    SELECT ${databaseColumns} FROM databases d
     WHERE d.namespace = ${namespace} AND ${isMeasured} ORDER BY d.id`;
  return rows.map(toDatabaseRecord);
}

/**
 * Replaces the usage that `database` has, without a new version or an event. Does nothing if
 * another worker has replaced it since.
 */
export async function recordUsage(
  { prisma }: Postgres,
  database: Pick<DatabaseRecord, 'id' | 'usage'>,
  usage: DatabaseUsage,
): Promise<void> {
  await prisma.$executeRaw`
    UPDATE databases SET usage = ${toSanitizedJson(usage)}::jsonb
     WHERE id = ${database.id}
       AND usage ->> 'checkedAt' IS NOT DISTINCT FROM ${database.usage?.checkedAt ?? null}::text`;
}
