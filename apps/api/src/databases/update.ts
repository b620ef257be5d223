/** Step 3 of put.ts, for a database that exists, or that was deleted with its data kept. */

import {
  applyChange,
  describeStuck,
  describeWayOut,
  isRescue,
  keepStops,
  type Offer,
  OperationType,
  operationRules,
  type PutPlan,
  planPut,
  type SpecChange,
} from '@windlass/database-model';
import { prepend } from '@windlass/database-model/diagnosis';
import {
  type DatabaseOperation,
  type DatabaseRecord,
  DatabaseStatus,
  hasBeenCreated,
  isOwn,
  type OperationContext,
  type OperationQueue,
  type PutDatabaseOutcome,
  readQueue,
  updateByPut,
  withdrawFailures,
} from '@windlass/database-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import { splitIdentifier } from '@windlass/team-model';
import { type Command, checkPrecondition } from '../common/use-cases/command.ts';
import { checkPutTarget } from '../common/use-cases/names.ts';
import {
  requireAllowedExtensions,
  requireBackupsForTests,
  requireNoConflict,
} from './check-operation.ts';
import { getRequestedFields } from './create.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { invalidChange, toConflict } from './errors.ts';
import { requireNoCopy } from './find.ts';
import { readRestoreRequest } from './restore.ts';
import type { CreateDatabaseBody } from './schemas/database.ts';

export type UpdateRequest = {
  readonly command: Command;
  readonly context: OperationContext;
  readonly body: CreateDatabaseBody;
  /** The available versions. Null if they aren't needed, or aren't known. */
  readonly offers: readonly Offer[] | null;
  /** Set if the request turns off a read-only login that deployments use. */
  readonly loginInUse: WindlassError | null;
};

/** @param database locked by `tx` */
export async function updateExisting(
  deps: DatabaseDeps,
  tx: Transaction,
  request: UpdateRequest,
  database: DatabaseRecord,
): Promise<PutDatabaseOutcome> {
  const { context, body } = request;
  requireAllowedRequest(deps, request, database);

  const queue = await readQueue(tx, database);
  const rejection = checkState(request, queue);
  if (rejection !== null) return rejection;

  const wasCreated = await hasBeenCreated(tx, database);
  const change = keepStops(queue.projected.spec, getRequestedFields(body));
  const plan = planUpdate(request, change, queue, wasCreated);
  requireFeasiblePlan(body, queue, plan);

  const outcome = await updateByPut(tx, context, queue, plan, body);
  if ('added' in outcome) await withdrawFailures(tx, database, change);
  return outcome;
}

function requireAllowedRequest(
  deps: DatabaseDeps,
  { command, body, loginInUse }: UpdateRequest,
  database: DatabaseRecord,
): void {
  if (body.namespace === undefined && command.precondition.kind !== 'absent') {
    const meant = splitIdentifier(body.name).namespace ?? deps.defaultNamespace;
    checkPutTarget(command.caller, meant, database);
  }
  requireAllowedExtensions(deps, database.spec, body);
  if (loginInUse !== null) throw loginInUse;
  requireNoCopy(database);
}

/** Null if the update can continue. @throws `deletion-in-progress`, `version-mismatch` */
function checkState(
  { command, context, body }: UpdateRequest,
  { database, open }: OperationQueue,
): PutDatabaseOutcome | null {
  const isBeingRemoved = open.some(({ type }) => operationRules[type].isRemoval);
  if (isBeingRemoved) {
    const stuck = describeStuck(open, database, Date.now());
    if (stuck === null) return { kind: 'deleting' };
    const { text, next } = prepend('The database is being deleted.', stuck);
    throw new WindlassError('deletion-in-progress', text, { next });
  }
  const isDeleted = database.status === DatabaseStatus.Deleted;
  if (isDeleted && !isOwn(database, context)) return { kind: 'name-taken', own: null };
  if (isDeleted && body.engine !== database.engine) return { kind: 'name-taken', own: database };
  checkPrecondition(command, 'database', isDeleted ? null : database.version);
  return null;
}

/** @throws WindlassError if no operations can give the database the requested values */
function planUpdate(
  { body, offers }: UpdateRequest,
  change: SpecChange,
  { database, open }: OperationQueue,
  wasCreated: boolean,
): PutPlan {
  // A pipeline that runs again must not accept the loss.
  if (database.spec.restoredFrom?.isIncomplete && !wasCreated && open.length === 0) {
    const detail =
      'Its restored data is incomplete. Delete the database, or retry its failed operation to accept the data.';
    throw new WindlassError('conflict', detail);
  }
  const isDeleted = database.status === DatabaseStatus.Deleted;
  const isMissing = database.health === 'missing';
  const requested = {
    engine: body.engine,
    namespace: body.namespace ?? null,
    restore: readRestoreRequest(body),
    spec: change,
  };
  const plan = planPut({ ...database, open, isDeleted, isMissing, wasCreated }, requested, offers);
  if (!plan.ok) throw toInvalidPut(plan.error, open, database);
  return plan.value;
}

function requireFeasiblePlan(
  body: CreateDatabaseBody,
  { database, open, projected }: OperationQueue,
  { operations, spec }: PutPlan,
): void {
  const hasChanges = operations.length > 0 || open.length > 1;
  const rescues = [...open, ...operations].some((each) => isRescue(each, database));
  if (hasChanges && !rescues) requireNoStuckCreation(open, database);
  // With a new spec, the database starts over, whatever its state.
  if (spec === null) for (const each of operations) requireNoConflict(each, projected, open);
  const planned = applyChange(projected.spec, getRequestedFields(body));
  requireBackupsForTests(planned, database.verifyEveryDays, body.verifyEveryDays);
}

/** If the running operation has set a field, the request may be an attempt to correct it. */
function toInvalidPut(
  problems: readonly FieldProblem[],
  [first]: readonly DatabaseOperation[],
  database: DatabaseRecord,
): WindlassError {
  if (first === undefined || first.status === 'queued') return invalidChange(problems);
  const isCorrection = ({ field }: FieldProblem) =>
    first.type === OperationType.Create || field in first.change;
  const wayOut = describeWayOut(first, database, Date.now());
  const { text, next } = prepend(`The ${first.type} is still running.`, wayOut);
  const fields = problems.map((problem) =>
    isCorrection(problem) ? { ...problem, message: `${problem.message}. ${text}` } : problem,
  );
  return invalidChange(fields, problems.some(isCorrection) ? next : []);
}

/** No later operation can repair a creation, so a corrected file would wait in vain. */
function requireNoStuckCreation(
  open: readonly DatabaseOperation[],
  database: DatabaseRecord,
): void {
  const stuck = describeStuck(open, database, Date.now());
  if (open[0]?.type !== OperationType.Create || stuck === null) return;
  throw toConflict(prepend("The database can't be changed until it is created.", stuck));
}
