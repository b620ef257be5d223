/**
 * The steps that accept an operation: lock the database, read its queue, and add to it. The API
 * calls them in one transaction.
 */

import { isDeepStrictEqual } from 'node:util';
import {
  canCancel,
  type DatabaseSpec,
  isRescue,
  OperationType,
  planSpec,
  storageBytes,
} from '@windlass/database-model';
import { type Queryable, sql } from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';
import {
  type DatabaseOperation,
  type DatabaseRecord,
  DatabaseStatus,
  type OperationContext,
  type OperationOutcome,
  OperationStatus,
  type PlannedOperation,
  type QuotaExceeded,
} from './contract.ts';
import { listUnsettled, openOperation } from './open-operation.ts';
import { findExceededQuota } from './quota.ts';
import { isTarget, queryDatabase } from './read-databases.ts';

/** A locked database with its operations, oldest first. */
export type OperationQueue = {
  readonly database: DatabaseRecord;
  readonly unsettled: readonly DatabaseOperation[];
  /** Like `unsettled`, but without the operations whose cancellation will take effect. */
  readonly open: readonly DatabaseOperation[];
  /** The database after its open operations. The next operation is checked against this. */
  readonly projected: DatabaseRecord;
};

export async function readQueue(tx: Queryable, database: DatabaseRecord): Promise<OperationQueue> {
  return toQueue(database, await listUnsettled(tx, database.id));
}

/** @param unsettled oldest first */
export function toQueue(
  database: DatabaseRecord,
  unsettled: readonly DatabaseOperation[],
): OperationQueue {
  const open = unsettled.filter(willRun);
  const planned = { spec: planSpec(database.spec, open), status: statusAfter(database, open) };
  return { database, unsettled, open, projected: { ...database, ...planned } };
}

/** Checks the length of the queue and the quota, then adds the operation. */
export async function enqueueOperation(
  tx: Queryable,
  context: OperationContext,
  { database, unsettled, projected }: OperationQueue,
  planned: PlannedOperation,
): Promise<OperationOutcome> {
  const last = unsettled.at(-1);
  if (context.key === null && last !== undefined && isSame(last, planned)) {
    return { kind: 'replayed', database, operation: last };
  }
  const limit = context.openOperationsMax;
  if (unsettled.length >= limit && !isFirstWayOut(planned, database, unsettled))
    return { kind: 'queue-full', limit };
  const bytes = storageBytes({ ...projected.spec, ...planned.change });
  const exceeded = await holdStorage(tx, database, context, projected.spec, bytes);
  if (exceeded !== null) return exceeded;
  const added = { ...context, database, planned, origin: 'user', after: last?.id } as const;
  return { kind: 'accepted', database, operation: await openOperation(tx, added) };
}

/** A full queue still accepts one operation that gets it moving again. */
export function isFirstWayOut(
  planned: PlannedOperation,
  database: DatabaseRecord,
  unsettled: readonly DatabaseOperation[],
): boolean {
  const isWayOut = planned.type === OperationType.Delete || isRescue(planned, database);
  return isWayOut && !unsettled.some(({ type }) => type === planned.type);
}

/** A cancellation has no effect if the operator has started first. */
function willRun(operation: DatabaseOperation): boolean {
  return !operation.isCancelled || !canCancel(operation, Date.now());
}

/**
 * Counts the storage that new operations need towards the quota, unless that exceeds it.
 *
 * @param before the spec after the operations accepted so far
 */
export async function holdStorage(
  client: Queryable,
  { id, namespace, userId }: DatabaseRecord,
  context: OperationContext,
  before: DatabaseSpec,
  bytes: number,
): Promise<QuotaExceeded | null> {
  const moreBytes = bytes - storageBytes(before);
  if (moreBytes > 0) {
    const more = { databases: 0, storageBytes: moreBytes };
    const exceeded = await findExceededQuota(client, context, { namespace, userId }, more);
    if (exceeded !== null) return exceeded;
  }
  // Added storage counts immediately. Freed storage still counts until the operation is done.
  await client.$executeRaw`
    UPDATE databases SET storage_bytes = greatest(storage_bytes, ${bytes}), version = version + 1
     WHERE id = ${id}`;
  return null;
}

function statusAfter(
  { status }: DatabaseRecord,
  open: readonly DatabaseOperation[],
): DatabaseStatus {
  if (open.some(({ type, removesData }) => removesData || type === OperationType.Unadopt))
    return DatabaseStatus.Gone;
  return open.some(({ type }) => type === OperationType.Delete) ? DatabaseStatus.Deleted : status;
}

/** A repeated operation is merged with the previous one, as long as that hasn't started. */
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
export function lockDatabase(
  client: Queryable,
  scope: Scope,
  target: string,
): Promise<DatabaseRecord | null> {
  const condition = sql`${isTarget(target)} AND d.status <> 'gone' AND ${inScope('d', scope)}`;
  return queryDatabase(client, sql`${condition} FOR NO KEY UPDATE`);
}
