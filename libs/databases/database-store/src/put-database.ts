/**
 * The steps of a PUT: create a database, or accept all operations and settings that make an
 * existing one match the request. All checks come before the first write.
 */

import {
  creationTypes,
  failureStatuses,
  type PutPlan,
  planSpec,
  type SpecChange,
  storageBytes,
} from '@windlass/database-model';
import { lockName, type Queryable, toStrictJson } from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import {
  holdStorage,
  isFirstWayOut,
  lockDatabase,
  type OperationQueue,
} from './accept-operation.ts';
import { writeSettings } from './change-settings.ts';
import type {
  CreateDatabaseInput,
  DatabaseOperation,
  DatabaseRecord,
  OperationContext,
  PutDatabaseOutcome,
  PutSettings,
} from './contract.ts';
import { create, reuseDatabase } from './create-database.ts';
import { openOperation } from './open-operation.ts';
import { getDatabaseById } from './read-databases.ts';
import { recordProgress } from './record-and-release.ts';
import { wasCreated } from './records.ts';

/**
 * Like `lockDatabase`, but also locks a name that has no row yet. Otherwise, two identical PUTs
 * could both find the name free, and the second would be rejected for the name or the quota.
 */
export async function lockDatabaseName(
  tx: Queryable,
  scope: Scope,
  name: string,
): Promise<DatabaseRecord | null> {
  await lockName(tx, `database ${name}`);
  return lockDatabase(tx, scope, name);
}

/** Neither this nor `updateByPut` saves the idempotency key: call `recordPutKey`. */
export async function createByPut(
  tx: Queryable,
  input: CreateDatabaseInput,
): Promise<PutDatabaseOutcome> {
  const outcome = await create(tx, { ...input, key: null });
  if (!('operation' in outcome)) return outcome;
  const { database, operation } = outcome;
  const settings = pickChangedSettings(
    { deletionProtection: false, verifyEveryDays: null },
    database,
  );
  return { kind: 'accepted', database, earlier: [], added: [operation], settings };
}

function pickChangedSettings(current: Required<PutSettings>, requested: PutSettings): PutSettings {
  const { deletionProtection, verifyEveryDays } = { ...current, ...requested };
  return {
    ...(deletionProtection !== current.deletionProtection && { deletionProtection }),
    ...(verifyEveryDays !== current.verifyEveryDays && { verifyEveryDays }),
  };
}

export async function updateByPut(
  tx: Queryable,
  context: OperationContext,
  { database, unsettled, open, projected }: OperationQueue,
  { spec, operations, replaced = [] }: PutPlan,
  requested: PutSettings = {},
): Promise<PutDatabaseOutcome> {
  const settings = pickChangedSettings(database, requested);
  const changesSettings = Object.keys(settings).length > 0;
  const earlier = open.filter((each) => !replaced.includes(each));
  if (operations.length > 0 || replaced.length > 0) {
    // One PUT may fill the queue beyond its limit. With a small limit, it could otherwise never fit.
    const limit = context.openOperationsMax;
    const hasWayOut = operations.some((each) => isFirstWayOut(each, database, unsettled));
    if (unsettled.length - replaced.length >= limit && !hasWayOut)
      return { kind: 'queue-full', limit };
    // The volumes grow before replicas are removed, so the last step isn't always the largest.
    const kept = planSpec(database.spec, earlier);
    const specs = operations.map((_, at) => planSpec(kept, operations.slice(0, at + 1)));
    const bytes = Math.max(0, ...specs.map(storageBytes));
    const exceeded = await holdStorage(tx, database, context, projected.spec, bytes);
    if (exceeded !== null) return exceeded;
    if (spec !== null) await reuseDatabase(tx, database, spec, bytes);
  } else if (!changesSettings) {
    return { kind: 'unchanged', database, earlier, added: [], settings };
  }
  if (changesSettings) {
    await writeSettings(tx, database, context.actor, settings);
  }
  for (const { id } of open.filter((each) => replaced.includes(each))) {
    const reason = 'A newer spec replaced it before it started.';
    await recordProgress(tx, id, { kind: 'settled', status: 'superseded', reason });
  }
  const added: DatabaseOperation[] = [];
  for (const planned of operations) {
    const after = (added.at(-1) ?? unsettled.at(-1))?.id;
    const operation = { database, planned, origin: 'user', key: null, after } as const;
    added.push(await openOperation(tx, { ...context, ...operation }));
  }
  const changed = await getDatabaseById(tx, database.id);
  return { kind: 'accepted', database: changed, earlier, added, settings };
}

/**
 * Marks the failed changes that a PUT no longer wants as cancelled, so that nothing suggests a
 * retry. A PUT that returns to the old values adds no operation, so nothing else would show that.
 */
export async function withdrawFailures(
  tx: Queryable,
  { id }: DatabaseRecord,
  requested: SpecChange,
): Promise<void> {
  const wish = toStrictJson(requested);
  await tx.$executeRaw`
    UPDATE database_operations SET cancelled = true
     WHERE database_id = ${id} AND settled AND NOT cancelled AND origin = 'user'
       AND status = ANY(${failureStatuses}) AND type <> ALL(${creationTypes})
       AND EXISTS (SELECT FROM jsonb_each(change) WHERE value <> ${wish}::jsonb -> key)`;
}

/** False if it has no row, as after a dry run. */
export async function hasBeenCreated(tx: Queryable, { id }: DatabaseRecord): Promise<boolean> {
  const [row] = await tx.$queryRaw<{ readonly created: boolean }[]>`
    SELECT ${wasCreated} AS created FROM databases d WHERE d.id = ${id}`;
  return row?.created ?? false;
}
