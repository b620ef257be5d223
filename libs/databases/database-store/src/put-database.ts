/**
 * Creates a database, or accepts all operations and settings that make an existing one match the
 * request. All checks come before the first write, so a refusal changes nothing.
 */
import { required } from '@windlass/base';
import { type DatabaseSpec, OperationType, storageBytes } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { type Queryable, queryOne, retryRaces } from '@windlass/postgres/sql';
import { holdStorage, lockDatabase } from './accept-operation.ts';
import { writeSettings } from './change-settings.ts';
import {
  type DatabaseOperation,
  type DatabaseRecord,
  DatabaseStatus,
  OperationStep,
  type PlannedOperation,
  type PutDatabaseInput,
  type PutDatabaseOutcome,
} from './contract.ts';
import { create, isOwn, reuseDatabase } from './create-database.ts';
import { findRepeatedPut, recordPutKey } from './idempotency-keys.ts';
import { listUnsettled, openOperation } from './open-operation.ts';
import { databaseById } from './read-databases.ts';
import { wasCreated } from './records.ts';

export function putDatabase(
  { prisma }: Postgres,
  input: PutDatabaseInput,
): Promise<PutDatabaseOutcome> {
  return retryRaces(() =>
    prisma.$transaction(async (client) => {
      if (!input.isDryRun) return put(client, input);
      // The same statements, so that a dry run can't disagree with the real call.
      await client.$executeRaw`SAVEPOINT dry_run`;
      const outcome = await put(client, { ...input, key: null });
      await client.$executeRaw`ROLLBACK TO dry_run`;
      return outcome;
    }),
  );
}

async function put(client: Queryable, input: PutDatabaseInput): Promise<PutDatabaseOutcome> {
  const { actor, key, payloadHash } = input;
  await client.$executeRawUnsafe(lockNameStatement, input.name);
  const database = await lockDatabase(client, input.scope, input.name);
  const repeated = await findRepeatedPut(client, input);
  if (repeated !== null) return repeated;
  const outcome =
    database === null ? await createNew(client, input) : await update(client, input, database);
  // Also without a difference. Otherwise, a late retry would undo a later change.
  if ((outcome.kind === 'accepted' || outcome.kind === 'unchanged') && key !== null) {
    await recordPutKey(client, actor.userId, key, payloadHash, outcome.database.id);
  }
  return outcome;
}

async function createNew(client: Queryable, input: PutDatabaseInput): Promise<PutDatabaseOutcome> {
  if (input.creation === null) return { kind: 'deleting' };
  const failed = failedPrecondition(input, null);
  if (failed !== null) return failed;
  const outcome = await create(client, { ...input, ...input.creation, key: null });
  if (!('operation' in outcome)) return outcome;
  const { database, operation } = outcome;
  const settings = database.deletionProtection ? { deletionProtection: true } : {};
  return { kind: 'accepted', database, earlier: [], added: [operation], settings };
}

async function update(
  client: Queryable,
  input: PutDatabaseInput,
  database: DatabaseRecord,
): Promise<PutDatabaseOutcome> {
  const unsettled = await listUnsettled(client, database.id);
  const open = unsettled.filter(willRun);
  if (open.some(({ type }) => type === OperationType.Delete)) return { kind: 'deleting' };
  const isDeleted = database.status === DatabaseStatus.Deleted;
  if (isDeleted && !isOwn(database, input)) return { kind: 'name-taken', own: null };
  const failed = failedPrecondition(input, isDeleted ? null : database.version);
  if (failed !== null) return failed;
  const planned = input.plan({
    ...database,
    open,
    isDeleted,
    isMissing: database.health === 'missing',
    wasCreated: await hasBeenCreated(client, database),
  });
  if (!planned.ok) return { kind: 'refused', error: planned.error };
  const { spec, operations } = planned.value;
  const deletionProtection = input.deletionProtection ?? database.deletionProtection;
  const settings = deletionProtection === database.deletionProtection ? {} : { deletionProtection };
  if (operations.length > 0) {
    // One PUT may fill the queue beyond its limit. With a small limit, it could otherwise never fit.
    const limit = input.openOperationsMax;
    if (unsettled.length >= limit) return { kind: 'queue-full', limit };
    const before = specsAfter(database.spec, open).at(-1) ?? database.spec;
    // The volumes grow before replicas are removed, so the last step isn't always the largest.
    const bytes = Math.max(...specsAfter(before, operations).map(storageBytes));
    const exceeded = await holdStorage(client, database, input.quota, before, bytes);
    if (exceeded !== null) return exceeded;
    if (spec !== null)
      await reuseDatabase(client, database, spec, bytes, database.deletionProtection);
  } else if (settings.deletionProtection === undefined) {
    return { kind: 'unchanged', database, earlier: open, added: [], settings };
  }
  if (settings.deletionProtection !== undefined) {
    await writeSettings(client, database, { ...input, deletionProtection, driftPolicy: null });
  }
  const added: DatabaseOperation[] = [];
  for (const each of operations) {
    const after = (added.at(-1) ?? unsettled.at(-1))?.id;
    const operation = { database, planned: each, origin: 'user', key: null, after } as const;
    added.push(await openOperation(client, { ...input, ...operation }));
  }
  const changed = await databaseById(client, database.id);
  return { kind: 'accepted', database: changed, earlier: open, added, settings };
}

/** A cancellation has no effect once the operator has started. A deletion starts without it. */
function willRun({ type, step, isCancelled }: DatabaseOperation): boolean {
  if (!isCancelled) return true;
  if (type === OperationType.Delete) return step !== OperationStep.Queued;
  return step === OperationStep.Progressing || step === OperationStep.Ended;
}

/** The spec after each of the operations. */
function specsAfter(
  start: DatabaseSpec,
  operations: readonly PlannedOperation[],
): readonly DatabaseSpec[] {
  let spec = start;
  return operations.map(({ change }) => {
    spec = { ...spec, ...change };
    return spec;
  });
}

/** @param version null if the database doesn't exist, or is deleted */
function failedPrecondition(
  { ifExists, ifVersion }: PutDatabaseInput,
  version: number | null,
): PutDatabaseOutcome | null {
  if (version === null) return ifExists === true ? { kind: 'absent' } : null;
  if (ifExists === false) return { kind: 'exists', version };
  return (ifVersion ?? version) === version ? null : { kind: 'version-mismatch', version };
}

async function hasBeenCreated(client: Queryable, { id }: DatabaseRecord): Promise<boolean> {
  const row = await queryOne<{ readonly created: boolean }>(client, createdStatement, id);
  return required(row, 'a locked database').created;
}

const createdStatement = `SELECT ${wasCreated} AS created FROM databases d WHERE d.id = $1`;

/**
 * A new name has no row to lock. Without this lock, the second of two equal calls could find the name
 * free, and then be refused, because the first one has taken the name or the rest of the quota.
 */
const lockNameStatement = `SELECT pg_advisory_xact_lock(hashtextextended('database ' || $1::text, 0))`;
