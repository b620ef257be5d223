/** The steps that change the settings of a locked database. */
import { required } from '@windlass/base';
import type { Actor } from '@windlass/postgres';
import { type Queryable, queryOne } from '@windlass/postgres/sql';
import type { DatabaseRecord, DatabaseSettings } from './contract.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

/** The ID of a deletion that is accepted, and neither settled nor cancelled. */
export async function findPendingDeletion(
  tx: Queryable,
  { id }: DatabaseRecord,
): Promise<string | null> {
  const deletion = await tx.databaseOperation.findFirst({
    where: { databaseId: id, type: 'delete', settled: false, cancelled: false },
    select: { id: true },
  });
  return deletion?.id ?? null;
}

/** Also writes the audit entry. */
export async function writeSettings(
  tx: Queryable,
  { id }: DatabaseRecord,
  { userId, role, remoteAddress }: Actor,
  { deletionProtection, driftPolicy }: DatabaseSettings,
): Promise<DatabaseRecord> {
  const policy = driftPolicy === undefined ? null : JSON.stringify(driftPolicy);
  const values = [id, deletionProtection ?? null, policy, userId, role, remoteAddress];
  const row = await queryOne<DatabaseRow>(tx, changeStatement, ...values);
  return toDatabaseRecord(required(row, 'a locked database'));
}

const changeStatement = `
WITH d AS (
  UPDATE databases
     SET deletion_protection = coalesce($2, deletion_protection),
         drift_policy = drift_policy || coalesce($3::jsonb, '{}'), version = version + 1,
         updated_at = now()
   WHERE id = $1
  RETURNING *
), audited AS (
  INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, remote_address)
  SELECT $4, $5, 'database.change', name, namespace, 'accepted', $6 FROM d
)
SELECT ${databaseColumns} FROM d`;
