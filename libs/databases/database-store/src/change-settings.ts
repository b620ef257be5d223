import type { Actor } from '@windlass/postgres';
import { type Queryable } from '@windlass/postgres/sql';
import type { DatabaseRecord, DatabaseSettings } from './contract.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

/** Also writes the audit entry. */
export async function writeSettings(
  tx: Queryable,
  { id }: DatabaseRecord,
  { userId, role, remoteAddress, pipeline }: Actor,
  { deletionProtection, driftPolicy }: DatabaseSettings,
): Promise<DatabaseRecord> {
  const policy = driftPolicy === undefined ? null : JSON.stringify(driftPolicy);
  const [row] = await tx.$queryRaw<[DatabaseRow]>`
    WITH d AS (
      UPDATE databases
         SET deletion_protection = coalesce(${deletionProtection ?? null}, deletion_protection),
             drift_policy = drift_policy || coalesce(${policy}::jsonb, '{}'), version = version + 1,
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
