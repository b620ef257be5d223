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
  type OperationContext,
  type PutDatabaseOutcome,
  recordPutKey,
} from '@windlass/database-store';
import { type ErrorCode, WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import { toDryRunProblems } from '../common/http/dry-run.ts';
import { addUsageChange } from '../common/http/earlier.ts';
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
type PreparedPut = UpdateRequest & {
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
  if (!command.isDryRun) {
    const put = await acceptPut(deps, command, body);
    return completePut(deps, command, body, put);
  }
  try {
    const put = await acceptPut(deps, command, body);
    const verdict = await dryRunInCluster(deps, command, put);
    if (!verdict.valid) return { ...verdict, operations: [], settings: {} };
    const operations = put.added.map(({ type, change }) => ({ type, change }));
    const ofRestore = await listRestoreWarnings(deps, command.caller, body, put);
    const warnings = [...(verdict.warnings ?? []), ...ofRestore];
    return {
      ...addUsageChange(verdict, put.usage),
      ...(warnings.length > 0 && { warnings }),
      operations,
      settings: put.settings,
    };
  } catch (error) {
    return toRejectedDryRun(error);
  }
}

/** @throws the error, if a dry run doesn't list it */
export function toRejectedDryRun(error: unknown): DatabaseDryRun {
  if (!(error instanceof WindlassError) || !listedCodes.includes(error.code)) throw error;
  return { valid: false, problems: toDryRunProblems(error), operations: [], settings: {} };
}

async function acceptPut(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
): Promise<AcceptedPut> {
  const context = { ...toWriteContext(command, 'PUT DATABASE', body), ...deps.limits };
  const put = await preparePut(deps, command, context, body);
  return acceptOnce(deps, put, (tx, database) =>
    database === null ? createNew(tx, put) : updateExisting(deps, tx, put, database),
  );
}

/** A POST never changes a database that is present. It can bring back a deleted one with its data. */
export async function createDatabase(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
): Promise<ChangeResult> {
  const context = { ...toWriteContext(command, 'POST DATABASE', body), ...deps.limits };
  const put = await preparePut(deps, command, context, body);
  const accepted = await acceptOnce(deps, put, async (tx, existing) => {
    if (existing === null) return createNew(tx, put);
    const isTaken = existing.status === DatabaseStatus.Present || body.restore !== undefined;
    if (isTaken) return { kind: 'name-taken', own: isOwn(existing, context) ? existing : null };
    return updateExisting(deps, tx, put, existing);
  });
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
async function preparePut(
  deps: DatabaseDeps,
  command: Command,
  context: OperationContext,
  body: CreateDatabaseBody,
): Promise<PreparedPut> {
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
  { databases }: DatabaseDeps,
  { command, context, body, missing }: PreparedPut,
  write: (tx: Transaction, database: DatabaseRecord | null) => Promise<PutDatabaseOutcome>,
): Promise<AcceptedPut> {
  const outcome = await databases.transaction(
    async (tx) => {
      const database = await lockDatabaseName(tx, context.scope, body.name);
      const retry = await findPutRetry(tx, context);
      if (retry !== null) return retry;

      const written = await write(tx, database);
      if (!('added' in written)) return written;

      for (const { type } of written.added) requireInstalled(missing, type);
      await recordPutKey(tx, context, written.database);
      return written;
    },
    { rollBack: command.isDryRun },
  );
  if (!('added' in outcome)) throw toError(outcome, body.name);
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
