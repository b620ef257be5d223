/** Idempotency keys of databases: finds the result of an earlier request with the same key. */

import type { Model, Queryable } from '@windlass/postgres/sql';
import { isInScope } from '@windlass/team-model';
import {
  type AcceptContext,
  type AcceptedOperation,
  type DatabaseRecord,
  DatabaseStatus,
  type PutDatabaseOutcome,
} from './contract.ts';
import { getDatabaseById, getOperationById } from './read-databases.ts';
import { toOperationRecord, withDatabase } from './records.ts';

type Retry = AcceptedOperation | { readonly kind: 'payload-mismatch' };

/** Null if the key is new, or there is none. */
export async function findRetry(
  client: Queryable,
  { scope, actor, key, payloadHash }: AcceptContext,
): Promise<Retry | null> {
  if (key === null) return null;
  const used = await findKey(client, actor.userId, key);
  if (used === null) return null;
  if (used.payloadHash !== payloadHash) return { kind: 'payload-mismatch' };
  const operation = await getOperationById(client, used.requestId);
  const database = await getDatabaseById(client, operation.databaseId);
  // A user who has left the team must not read the database with an old key.
  if (!isInScope(scope, database)) return { kind: 'payload-mismatch' };
  return { kind: 'replayed', operation, database };
}

type CreationRetry = Retry | { readonly kind: 'deleted-since' };

/** Like `findRetry`, but a database that has been deleted since doesn't count as created. */
export async function findCreationRetry(
  client: Queryable,
  context: AcceptContext,
): Promise<CreationRetry | null> {
  const retry = await findRetry(client, context);
  const isDeleted = retry?.kind === 'replayed' && retry.database.status !== DatabaseStatus.Present;
  return isDeleted ? ({ kind: 'deleted-since' } as const) : retry;
}

/**
 * Like `findRetry`, for a PUT. Its key names the database, because a PUT adds any number of
 * operations.
 */
export async function findPutRetry(
  client: Queryable,
  { scope, actor, key, payloadHash }: AcceptContext,
): Promise<PutDatabaseOutcome | null> {
  if (key === null) return null;
  const used = await findKey(client, actor.userId, key);
  if (used === null) return null;
  if (used.payloadHash !== payloadHash) return { kind: 'payload-mismatch' };
  const database = await getDatabaseById(client, used.requestId);
  if (!isInScope(scope, database)) return { kind: 'payload-mismatch' };
  if (database.status !== DatabaseStatus.Present) return { kind: 'deleted-since' };
  // The operations of a PUT have the same `createdAt` as its key: the start of their transaction.
  const rows = await client.databaseOperation.findMany({
    where: { databaseId: database.id, OR: [{ createdAt: used.createdAt }, { settled: false }] },
    include: withDatabase,
    orderBy: { id: 'asc' },
  });
  const earlier = rows.map(toOperationRecord);
  return { kind: 'replayed', database, earlier, added: [], settings: {} };
}

/** Also for a PUT that changes nothing. Without its key, a late retry would undo a later change. */
export async function recordPutKey(
  client: Queryable,
  { actor: { userId }, key, payloadHash }: AcceptContext,
  { id: requestId }: DatabaseRecord,
): Promise<void> {
  if (key === null) return;
  await client.idempotencyKey.create({
    data: { userId, key, kind: 'database', requestId, revision: 0, operation: 'put', payloadHash },
  });
}

/** `requestId` is the ID of the operation, or of the database after a PUT. Their hashes never match. */
function findKey(
  client: Queryable,
  userId: string,
  key: string,
): Promise<Model.IdempotencyKey | null> {
  return client.idempotencyKey.findUnique({
    where: { userId_key_kind: { userId, key, kind: 'database' } },
  });
}
