import { empty, type Queryable, sql } from '@windlass/postgres/sql';
import type { Actor } from '@windlass/team-model';
import type { DatabaseRecord, DatabaseSettings } from './contract.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

/** Also writes the audit entry. A new interval makes a restore test due at once. */
export async function writeSettings(
  tx: Queryable,
  { id, verifyEveryDays: currentDays }: DatabaseRecord,
  { userId, role, remoteAddress, pipeline }: Actor,
  { deletionProtection, driftPolicy, verifyEveryDays: days = currentDays }: DatabaseSettings,
): Promise<DatabaseRecord> {
  const policy = driftPolicy === undefined ? null : JSON.stringify(driftPolicy);
  const schedule = sql`
    verify_every_days = ${days}, verify_at = now(),
    verify_since = CASE WHEN ${days !== null} THEN coalesce(verify_since, now()) END,`;
  const [row] = await tx.$queryRaw<[DatabaseRow]>`
    WITH d AS (
      UPDATE databases
         SET deletion_protection = coalesce(${deletionProtection ?? null}, deletion_protection),
             drift_policy = drift_policy || coalesce(${policy}::jsonb, '{}'), version = version + 1,
             ${days === currentDays ? empty : schedule}
             updated_at = now()
       WHERE id = ${id}
      RETURNING *
    ), audited AS (
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, remote_address, detail)
      SELECT ${userId}, ${role}, 'database.change', name, namespace, 'accepted', ${remoteAddress},
             ${pipeline ?? null} FROM d
    )
    SELECT ${databaseColumns} FROM d`;
  return toDatabaseRecord(row);
}
