/** Creates or updates a database. `planPut` decides, and the store accepts all of it or nothing. */

import { splitIdentifier } from '@windlass/base';
import {
  applyChange,
  describeStuck,
  describeWayOut,
  isRescue,
  type Offer,
  OperationType,
  operationRules,
  planPut,
} from '@windlass/database-model';
import {
  type AcceptedPut,
  createByPut,
  type DatabaseOperation,
  type DatabaseRecord,
  DatabaseStatus,
  findPutRetry,
  hasBeenCreated,
  isOwn,
  lockDatabaseName,
  type OperationContext,
  type PutDatabaseOutcome,
  readQueue,
  recordPutKey,
  updateByPut,
  withdrawFailures,
} from '@windlass/database-store';
import { type ErrorCode, type FieldProblem, WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import { toDryRunProblems } from '../common/http/dry-run.ts';
import { type Command, checkPrecondition, toWriteContext } from '../common/use-cases/command.ts';
import { checkPutTarget } from '../common/use-cases/names.ts';
import { findOffer } from './catalogue.ts';
import {
  requireAllowedExtensions,
  requireBackupsForTests,
  requireNoConflict,
} from './check-operation.ts';
import { type ChangeResult, completeChange } from './complete.ts';
import { getRequestedFields, prepareCreation } from './create.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { invalidChange, toError } from './errors.ts';
import { requireNoCopy } from './find.ts';
import { findMissingForChange, nothingMissing, requireInstalled } from './prerequisites.ts';
import { checkLoginUnused } from './read-only-login.ts';
import { readRestoreRequest } from './restore.ts';
import type { CreateDatabaseBody } from './schemas/database.ts';
import type { DatabaseDryRun } from './schemas/put.ts';

/** A dry run lists these errors as problems, as it does for deployments. It throws the others. */
const listedCodes: readonly ErrorCode[] = [
  'validation-failed',
  'policy-violation',
  'quota-exceeded',
  'identifier-taken',
  'conflict',
];

/** A POST is a PUT that never changes a database that exists. */
export async function createDatabase(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
): Promise<ChangeResult> {
  const { kind, database, earlier, added } = await acceptPut(deps, command, body, 'POST');
  const operations = [...earlier.slice(0, 1), ...added];
  return completeChange(deps, command, { isAccepted: kind === 'accepted', database, operations });
}

/** @param body with the name from the path */
export async function putDatabase(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
): Promise<ChangeResult | DatabaseDryRun> {
  if (!command.isDryRun) {
    const { kind, database, earlier, added } = await acceptPut(deps, command, body);
    const operations = [...earlier, ...added];
    return completeChange(deps, command, { isAccepted: kind === 'accepted', database, operations });
  }
  try {
    const { added, settings } = await acceptPut(deps, command, body);
    const operations = added.map(({ type, change }) => ({ type, change }));
    return { valid: true, problems: [], operations, settings };
  } catch (error) {
    return toRejectedDryRun(error);
  }
}

/** @throws the error, if a dry run doesn't list it */
export function toRejectedDryRun(error: unknown): DatabaseDryRun {
  if (!(error instanceof WindlassError) || !listedCodes.includes(error.code)) throw error;
  return { valid: false, problems: toDryRunProblems(error), operations: [], settings: {} };
}

/** A dry run executes the same statements and rolls them back, so it can't disagree with a real PUT. */
async function acceptPut(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
  method: 'PUT' | 'POST' = 'PUT',
): Promise<AcceptedPut> {
  const { name } = body;
  const context = { ...toWriteContext(command, `${method} DATABASE`, body), ...deps.limits };
  // Everything that needs the cluster happens first, so that no row is locked meanwhile.
  const existing = await deps.databases.getDatabase(context.scope, name);
  const offer = existing && body.version ? await findOffer(deps.kube, existing) : null;
  const change = getRequestedFields(body);
  const missing =
    existing === null ? nothingMissing : await findMissingForChange(deps.kube, existing, change);
  const loginInUse = await checkLoginUnused(deps, existing, change);
  // An error waits until a retry is ruled out: the first attempt may have caused it.
  const creation = existing === null ? prepareCreation(deps, command.caller, body) : null;
  await Promise.allSettled([creation]);
  const write = async (
    tx: Transaction,
    database: DatabaseRecord | null,
  ): Promise<PutDatabaseOutcome> => {
    if (database !== null) {
      const isTaken =
        method === 'POST' && (database.status === 'present' || body.restore !== undefined);
      if (isTaken) return { kind: 'name-taken', own: isOwn(database, context) ? database : null };
      if (body.namespace === undefined && command.precondition.kind !== 'absent') {
        const meant = splitIdentifier(name).namespace ?? deps.defaultNamespace;
        checkPutTarget(command.caller, meant, database);
      }
      requireAllowedExtensions(deps, database.spec, body);
      if (loginInUse !== null) throw loginInUse;
      return updateExisting(tx, command, context, database, body, offer?.offers ?? null);
    }
    // The database still existed before the transaction.
    if (creation === null) return { kind: 'deleting' };
    const input = { ...context, ...(await creation) };
    checkPrecondition(command, 'database', null);
    return createByPut(tx, input);
  };
  const outcome = await deps.databases.transaction(
    async (tx) => {
      const database = await lockDatabaseName(tx, context.scope, name);
      const retry = await findPutRetry(tx, context);
      if (retry !== null) return retry;
      const put = await write(tx, database);
      if (!('added' in put)) return put;
      for (const { type } of put.added) requireInstalled(missing, type);
      await recordPutKey(tx, context, put.database);
      return put;
    },
    { rollBack: command.isDryRun },
  );
  if (!('added' in outcome)) throw toError(outcome, name);
  return outcome;
}

/** If the running operation has set the field, the request may be an attempt to correct it. */
function addWayOut(problem: FieldProblem, [first]: readonly DatabaseOperation[]): FieldProblem {
  if (first === undefined || first.status === 'queued') return problem;
  if (first.type !== OperationType.Create && !(problem.field in first.change)) return problem;
  const wayOut = describeWayOut(first, first.database, Date.now());
  return {
    ...problem,
    message: `${problem.message}. The ${first.type} is still running. ${wayOut}`,
  };
}

/** No later operation can repair a creation, so a corrected file would wait in vain. */
function requireNoStuckCreation(
  open: readonly DatabaseOperation[],
  { name }: DatabaseRecord,
): void {
  const stuck = describeStuck(open, name, Date.now());
  if (open[0]?.type !== OperationType.Create || stuck === null) return;
  throw new WindlassError(
    'conflict',
    `The database can't be changed until it is created. ${stuck}`,
  );
}

async function updateExisting(
  tx: Transaction,
  command: Command,
  context: OperationContext,
  database: DatabaseRecord,
  body: CreateDatabaseBody,
  offers: readonly Offer[] | null,
): Promise<PutDatabaseOutcome> {
  requireNoCopy(database);
  const queue = await readQueue(tx, database);
  const { open } = queue;
  if (open.some(({ type }) => operationRules[type].isRemoval)) {
    const stuck = describeStuck(open, database.name, Date.now());
    if (stuck === null) return { kind: 'deleting' };
    throw new WindlassError('deletion-in-progress', `The database is being deleted. ${stuck}`);
  }
  const isDeleted = database.status === DatabaseStatus.Deleted;
  if (isDeleted && !isOwn(database, context)) return { kind: 'name-taken', own: null };
  if (isDeleted && body.engine !== database.engine) return { kind: 'name-taken', own: database };
  checkPrecondition(command, 'database', isDeleted ? null : database.version);
  const isMissing = database.health === 'missing';
  const wasCreated = await hasBeenCreated(tx, database);
  // A pipeline that runs again must not accept the loss.
  if (database.spec.restoredFrom?.isIncomplete && !wasCreated && open.length === 0) {
    const detail =
      'Its restored data is incomplete. Delete the database, or retry its failed operation to accept the data.';
    throw new WindlassError('conflict', detail);
  }
  const requested = {
    engine: body.engine,
    namespace: body.namespace ?? null,
    restore: readRestoreRequest(body),
    spec: getRequestedFields(body),
  };
  const plan = planPut({ ...database, open, isDeleted, isMissing, wasCreated }, requested, offers);
  if (!plan.ok) throw invalidChange(plan.error.map((problem) => addWayOut(problem, open)));
  const hasChanges = plan.value.operations.length > 0 || open.length > 1;
  const rescues = [...open, ...plan.value.operations].some((each) => isRescue(each, database));
  if (hasChanges && !rescues) requireNoStuckCreation(open, database);
  // With a new spec, the database starts over, whatever its state.
  if (plan.value.spec === null)
    for (const each of plan.value.operations) requireNoConflict(each, queue.projected, open);
  const planned = applyChange(queue.projected.spec, requested.spec);
  requireBackupsForTests(planned, database.verifyEveryDays, body.verifyEveryDays);
  const outcome = await updateByPut(tx, context, queue, plan.value, body);
  if ('added' in outcome) await withdrawFailures(tx, database, requested.spec);
  return outcome;
}
