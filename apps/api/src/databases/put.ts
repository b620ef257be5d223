/**
 * Creates or updates a database. PUT and POST share these steps:
 *
 *     1. Read all that needs the cluster or another connection.   preparePut
 *     2. Lock the name. For a retry, return the first result.     acceptOnce
 *     3. If the name is free, create the database.                createNew
 *        Otherwise, plan the changes and queue them.              update.ts
 *     4. Check the prerequisites, and save the idempotency key.   acceptOnce
 *     5. Wake a worker, and wait if requested.                    complete.ts
 *
 * Step 1 comes first so that no row is locked while the cluster responds. Steps 2 to 4 are one
 * transaction, so a request is accepted completely or not at all. A dry run executes the same
 * statements and rolls them back, so it can't disagree with a real PUT. Then it makes the worker's
 * checks: see dry-run.ts.
 */

import type { Result } from '@windlass/base';
import {
  type AcceptedPut,
  createByPut,
  type DatabaseRecord,
  DatabaseStatus,
  findPutRetry,
  isOwn,
  lockDatabaseName,
  type NewDatabase,
  type PutDatabaseOutcome,
  recordPutKey,
} from '@windlass/database-store';
import { type ErrorCode, WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import { toDryRunProblems } from '../common/http/dry-run.ts';
import { type Command, checkPrecondition, toWriteContext } from '../common/use-cases/command.ts';
import { findOffer } from './catalogue.ts';
import { type ChangeResult, completeChange } from './complete.ts';
import { getRequestedFields, prepareCreation } from './create.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { dryRunInCluster } from './dry-run.ts';
import { toError, toResult } from './errors.ts';
import {
  findMissingForChange,
  type Missing,
  nothingMissing,
  requireInstalled,
} from './prerequisites.ts';
import { checkLoginUnused } from './read-only-login.ts';
import { listRestoreWarnings } from './restore.ts';
import type { CreateDatabaseBody } from './schemas/database.ts';
import type { DatabaseDryRun } from './schemas/put.ts';
import { type UpdateRequest, updateExisting } from './update.ts';

/** The problems that step 1 finds are values, because they must not reject a retry. */
export type PreparedPut = UpdateRequest & {
  /** Null if the database already existed. */
  readonly creation: Result<NewDatabase, unknown> | null;
  readonly missing: Missing;
};

/** A dry run lists these errors as problems, as it does for deployments. It throws the others. */
const listedCodes: readonly ErrorCode[] = [
  'validation-failed',
  'policy-violation',
  'quota-exceeded',
  'identifier-taken',
  'conflict',
];

/** @param body with the name from the path */
export async function putDatabase(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
): Promise<ChangeResult | DatabaseDryRun> {
  const accept = async () => {
    const put = await preparePut(deps, command, body);
    return deps.databases.transaction((tx) => writePut(deps, tx, put), {
      rollBack: command.isDryRun,
    });
  };
  if (!command.isDryRun) return completePut(deps, command, body, await accept());
  try {
    return await dryRunPut(deps, command, body, await accept());
  } catch (error) {
    return toRejectedDryRun(error);
  }
}

/** Makes the worker's checks. @param put was rolled back */
export async function dryRunPut(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
  put: AcceptedPut,
): Promise<DatabaseDryRun> {
  const verdict = await dryRunInCluster(deps, command, put);
  if (!verdict.valid) return { ...verdict, operations: [], settings: {} };
  const operations = put.added.map(({ type, change }) => ({ type, change }));
  const ofRestore = await listRestoreWarnings(deps, command.caller, body, put);
  const warnings = [...(verdict.warnings ?? []), ...ofRestore];
  return {
    ...verdict,
    ...(warnings.length > 0 && { warnings }),
    operations,
    settings: put.settings,
  };
}

/** @throws the error, if a dry run doesn't list it */
export function toRejectedDryRun(error: unknown): DatabaseDryRun {
  if (!(error instanceof WindlassError) || !listedCodes.includes(error.code)) throw error;
  return { valid: false, problems: toDryRunProblems(error), operations: [], settings: {} };
}

/** Steps 2 to 4 of a PUT. @throws WindlassError if it is rejected */
export function writePut(
  deps: DatabaseDeps,
  tx: Transaction,
  put: PreparedPut,
): Promise<AcceptedPut> {
  return acceptOnce(tx, put, (database) =>
    database === null ? createNew(tx, put) : updateExisting(deps, tx, put, database),
  );
}

/** A POST never changes a database that is present. It can bring back a deleted one with its data. */
export async function createDatabase(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
): Promise<ChangeResult> {
  const put = await preparePut(deps, command, body, 'POST DATABASE');
  const accepted = await deps.databases.transaction((tx) =>
    acceptOnce(tx, put, async (existing) => {
      if (existing === null) return createNew(tx, put);
      const isTaken = existing.status === DatabaseStatus.Present || body.restore !== undefined;
      if (isTaken)
        return { kind: 'name-taken', own: isOwn(existing, put.context) ? existing : null };
      return updateExisting(deps, tx, put, existing);
    }),
  );
  return completePut(deps, command, body, { ...accepted, earlier: accepted.earlier.slice(0, 1) });
}

/** Step 5. */
async function completePut(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
  put: AcceptedPut,
): Promise<ChangeResult> {
  const { kind, database, earlier, added } = put;
  const warnings = await listRestoreWarnings(deps, command.caller, body, put);
  return completeChange(deps, command, {
    isAccepted: kind === 'accepted',
    database,
    operations: [...earlier, ...added],
    ...(warnings.length > 0 && { warnings }),
  });
}

/** Step 1. Another request may create or delete the database before step 2 locks its name. */
export async function preparePut(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
  action = 'PUT DATABASE',
): Promise<PreparedPut> {
  const context = { ...toWriteContext(command, action, body), ...deps.limits };
  const request = { command, context, body };
  const existing = await deps.databases.getDatabase(context.scope, body.name);
  if (existing === null) {
    const creation = await toResult(prepareCreation(deps, command.caller, body));
    return { ...request, creation, offers: null, missing: nothingMissing, loginInUse: null };
  }
  const change = getRequestedFields(body);
  const offer = body.version ? await findOffer(deps, existing) : null;
  const missing = await findMissingForChange(deps.kube, existing, change);
  const loginInUse = await checkLoginUnused(deps, existing, change);
  return { ...request, creation: null, offers: offer?.offers ?? null, missing, loginInUse };
}

/**
 * Steps 2 to 4.
 *
 * @param write step 3. It gets the locked database, or null if the name is free
 * @throws WindlassError if the request is rejected
 */
async function acceptOnce(
  tx: Transaction,
  { context, body, missing }: PreparedPut,
  write: (database: DatabaseRecord | null) => Promise<PutDatabaseOutcome>,
): Promise<AcceptedPut> {
  const database = await lockDatabaseName(tx, context.scope, body.name);
  const retry = await findPutRetry(tx, context);
  const outcome = retry ?? (await write(database));
  if (!('added' in outcome)) throw toError(outcome, body.name);
  if (retry !== null) return outcome;

  for (const { type } of outcome.added) requireInstalled(missing, type);
  await recordPutKey(tx, context, outcome.database);
  return outcome;
}

async function createNew(
  tx: Transaction,
  { command, context, creation }: PreparedPut,
): Promise<PutDatabaseOutcome> {
  // The database still existed in step 1.
  if (creation === null) return { kind: 'deleting' };
  if (!creation.ok) throw creation.error;
  checkPrecondition(command, 'database', null);
  return createByPut(tx, { ...context, ...creation.value });
}
