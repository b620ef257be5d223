/**
 * Accepts an operation. The decision is made with the database's row locked. It is based on the
 * state after all operations accepted so far, so callers can request several operations in a row.
 */
import { isDeepStrictEqual } from 'node:util';
import { isUuid } from '@windlass/base';
import { type DatabaseSpec, OperationType, storageBytes } from '@windlass/database-model';
import type { Postgres, Scope } from '@windlass/postgres';
import {
  inScope,
  lockUsers,
  type Queryable,
  queryOne,
  retryRaces,
  scopeValues,
} from '@windlass/postgres/sql';
import {
  type DatabaseOperation,
  type DatabaseQuota,
  type DatabaseRecord,
  DatabaseStatus,
  type OperationInput,
  type OperationOutcome,
  OperationStatus,
  type PlannedOperation,
  type QuotaExceeded,
} from './contract.ts';
import { findRepeated } from './idempotency-keys.ts';
import { listUnsettled, openOperation } from './open-operation.ts';
import { exceededDatabaseQuota } from './quota.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

export function acceptOperation(
  { prisma }: Postgres,
  input: OperationInput,
): Promise<OperationOutcome> {
  return retryRaces(() => prisma.$transaction((client) => start(client, input)));
}

async function start(client: Queryable, input: OperationInput): Promise<OperationOutcome> {
  const { actor, scope, target, key, payloadHash, openOperationsMax } = input;
  const database = await lockDatabase(client, scope, target);
  if (database === null) return { kind: 'not-found' };
  const repeated = await findRepeated(client, input);
  if (repeated !== null) return repeated;
  if (input.ifVersion !== null && input.ifVersion !== database.version) {
    return { kind: 'version-mismatch', version: database.version };
  }
  const open = await listUnsettled(client, database.id);
  const spec = open.reduce<DatabaseSpec>(
    (current, { change }) => ({ ...current, ...change }),
    database.spec,
  );
  const planned = input.plan({ ...database, spec, status: statusAfter(database, open) });
  if (!planned.ok) return { kind: 'refused', error: planned.error };
  const last = open.at(-1);
  if (key === null && last !== undefined && isSame(last, planned.value)) {
    return { kind: 'replayed', database, operation: last };
  }
  if (open.length >= openOperationsMax) return { kind: 'queue-full', limit: openOperationsMax };
  const bytes = storageBytes({ ...spec, ...planned.value.change });
  const exceeded = await holdStorage(client, database, input.quota, spec, bytes);
  if (exceeded !== null) return exceeded;
  const operation = await openOperation(client, {
    database,
    planned: planned.value,
    origin: 'user',
    actor,
    key,
    payloadHash,
    deadlineMs: input.deadlineMs,
    traceparent: input.traceparent,
    after: last?.id,
  });
  return { kind: 'accepted', database, operation };
}

/**
 * Counts the storage that new operations need towards the owner's quota, unless that exceeds it.
 *
 * @param before the spec after the operations accepted so far
 */
export async function holdStorage(
  client: Queryable,
  { id, userId }: DatabaseRecord,
  quota: DatabaseQuota,
  before: DatabaseSpec,
  bytes: number,
): Promise<QuotaExceeded | null> {
  const moreBytes = bytes - storageBytes(before);
  if (moreBytes > 0) {
    await lockUsers(client, [userId]);
    const more = { databases: 0, storageBytes: moreBytes };
    const exceeded = await exceededDatabaseQuota(client, userId, quota, more);
    if (exceeded !== null) return exceeded;
  }
  await client.$executeRawUnsafe(holdStatement, id, bytes);
  return null;
}

function statusAfter(
  { status }: DatabaseRecord,
  open: readonly DatabaseOperation[],
): DatabaseStatus {
  const deletions = open.filter(
    ({ type, isCancelled, status: step }) =>
      type === OperationType.Delete && !(isCancelled && step === OperationStatus.Queued),
  );
  if (deletions.some(({ removesData }) => removesData)) return DatabaseStatus.Gone;
  return deletions.length > 0 ? DatabaseStatus.Deleted : status;
}

/** The caller repeated the operation. The first one hasn't begun, so it serves both calls. */
function isSame(
  last: DatabaseOperation,
  { type, change, removesData = false }: PlannedOperation,
): boolean {
  return (
    last.status === OperationStatus.Queued &&
    !last.isCancelled &&
    last.type === type &&
    last.removesData === removesData &&
    isDeepStrictEqual(last.change, change)
  );
}

/** By ID or name, within the scope. Null if there is none, or its data is deleted. */
export async function lockDatabase(
  client: Queryable,
  scope: Scope,
  target: string,
): Promise<DatabaseRecord | null> {
  const id = isUuid(target) ? target : null;
  const row = await queryOne<DatabaseRow>(client, lockStatement, ...scopeValues(scope), target, id);
  return row === null ? null : toDatabaseRecord(row);
}

/** Names are shorter than IDs, so a name can't be the ID of another database. */
const lockStatement = `
SELECT ${databaseColumns}
  FROM databases d
 WHERE (d.name = $4 OR d.id = $5) AND d.status <> 'gone' AND ${inScope('d')}
   FOR NO KEY UPDATE`;

/** Storage that an operation needs counts at once. What it frees counts until it is done. */
const holdStatement = `
UPDATE databases SET storage_bytes = greatest(storage_bytes, $2), version = version + 1
 WHERE id = $1`;
