/** Changes settings of a database that don't affect the cluster, so they need no operation. */
import { required } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import { type Queryable, queryOne } from '@windlass/postgres/sql';
import { lockDatabase } from './accept-operation.ts';
import type { DatabaseRecord, DatabaseSettingsInput, DatabaseStore } from './contract.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

export function changeSettings(
  { prisma }: Postgres,
  input: DatabaseSettingsInput,
): ReturnType<DatabaseStore['changeSettings']> {
  return prisma.$transaction(async (client) => {
    const found = await lockDatabase(client, input.scope, input.target);
    if (found === null) return { kind: 'not-found' };
    if (input.ifVersion !== null && input.ifVersion !== found.version) {
      return { kind: 'version-mismatch', version: found.version };
    }
    const deletion = await client.databaseOperation.findFirst({
      where: { databaseId: found.id, type: 'delete', settled: false, cancelled: false },
      select: { id: true },
    });
    // Otherwise, the user would believe that the database is safe.
    if (deletion !== null && input.deletionProtection === true) {
      return { kind: 'deleting', operation: deletion.id };
    }
    return { kind: 'changed', database: await writeSettings(client, found, input) };
  });
}

/** Also writes the audit entry. The database must be locked. */
export async function writeSettings(
  client: Queryable,
  { id }: DatabaseRecord,
  input: Pick<DatabaseSettingsInput, 'actor' | 'deletionProtection' | 'driftPolicy'>,
): Promise<DatabaseRecord> {
  const { userId, role, remoteAddress } = input.actor;
  const row = await queryOne<DatabaseRow>(
    client,
    changeStatement,
    id,
    input.deletionProtection,
    input.driftPolicy === null ? null : JSON.stringify(input.driftPolicy),
    userId,
    role,
    remoteAddress,
  );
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
