/** Changes an existing database: starts, retries or cancels an operation, or changes a setting. */

import {
  canCancel,
  describeWayOut,
  findChangeProblems,
  keepUnnamedStops,
  type Offer,
  OperationType,
  resolveVersion,
  toCancelStep,
} from '@windlass/database-model';
import { prepend, toAdvice } from '@windlass/database-model/diagnosis';
import {
  type DatabaseOperation,
  type DatabaseRecord,
  type DatabaseSettings,
  enqueueOperation,
  findRetry,
  lockDatabase,
  type PlannedOperation,
  readQueue,
  writeSettings,
} from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import { type Caller, toActor, toScope } from '../common/http/caller.ts';
import { type Command, checkPrecondition, toWriteContext } from '../common/use-cases/command.ts';
import { requireAdmin } from '../tenancy/authorization/roles.ts';
import { findOffer } from './catalogue.ts';
import {
  requireAllowedExtensions,
  requireBackupsForTests,
  requireNoConflict,
  toSpecChange,
} from './check-operation.ts';
import { type ChangeResult, completeOperation } from './complete.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { invalidChange, noDatabase, noOperation, toConflict } from './errors.ts';
import { requireDatabase, requireNoCopy, requireOperation } from './find.ts';
import { findMissing, requireInstalled } from './prerequisites.ts';
import { checkLoginUnused } from './read-only-login.ts';
import type { StartOperationBody } from './schemas/operation.ts';

export async function startOperation(
  deps: DatabaseDeps,
  command: Command,
  target: string,
  body: StartOperationBody,
): Promise<ChangeResult> {
  const operation = { type: body.type, change: toSpecChange(body) };
  const offer =
    body.version === undefined
      ? null
      : await findOffer(deps, await requireDatabase(deps, command.caller, target));
  return acceptOperation(deps, command, { target, body, operation, offers: offer?.offers ?? null });
}

export function deleteDatabase(
  deps: DatabaseDeps,
  command: Command,
  target: string,
  removesData: boolean,
): Promise<ChangeResult> {
  const operation = { type: OperationType.Delete, change: {}, removesData };
  const body = { delete: removesData };
  return acceptOperation(deps, command, { target, body, operation, offers: null });
}

export function unadoptDatabase(
  deps: DatabaseDeps,
  command: Command,
  target: string,
): Promise<ChangeResult> {
  const operation = { type: OperationType.Unadopt, change: {} };
  return acceptOperation(deps, command, { target, body: operation, operation, offers: null });
}

/** After an unadoption, the database no longer counts towards a quota. */
function requireUnadopter(deps: DatabaseDeps, caller: Caller, database: DatabaseRecord): void {
  const outside = deps.adoptionAdmission(caller, database.namespace);
  if (outside !== null) throw outside;
  if (!database.adopted?.isForeign)
    requireAdmin(caller, 'unadopt a database that Windlass has created');
}

/** Adds the same operation again. @throws `conflict` if it is open, or has succeeded */
export async function retryOperation(
  deps: DatabaseDeps,
  command: Command,
  id: string,
): Promise<ChangeResult> {
  const operation = await requireOperation(deps, command.caller, id);
  if (operation.endedAt === null || operation.status === 'done') {
    const detail = `Only operations that did not succeed can be retried. This one is ${operation.status}.`;
    throw new WindlassError('conflict', detail);
  }
  const { databaseId: target } = operation;
  const body = { retry: operation.id };
  return acceptOperation(deps, command, { target, body, operation, offers: null });
}

type OperationRequest = {
  /** Name or ID of the database. */
  readonly target: string;
  /** The hash of the body identifies a retry. */
  readonly body: unknown;
  readonly operation: PlannedOperation;
  /** The available versions. Null if they aren't needed, or the cluster is unreachable. */
  readonly offers: readonly Offer[] | null;
};

async function acceptOperation(
  deps: DatabaseDeps,
  command: Command,
  { target, body, operation, offers }: OperationRequest,
): Promise<ChangeResult> {
  const context = { ...toWriteContext(command, `OPERATION ${target}`, body), ...deps.limits };
  const existing = await deps.databases.getDatabase(context.scope, target);
  const missing = await findMissing(deps.kube, existing, operation);
  const loginInUse = await checkLoginUnused(deps, existing, operation.change);
  const outcome = await deps.databases.transaction(async (tx) => {
    const database = await lockDatabase(tx, context.scope, target);
    if (database === null) throw noDatabase(target);
    const retry = await findRetry(tx, context);
    if (retry !== null) return retry;
    checkPrecondition(command, 'database', database.version);
    if (operation.type === OperationType.Unadopt) requireUnadopter(deps, command.caller, database);
    requireInstalled(missing, operation.type);
    const queue = await readQueue(tx, database);
    requireNoConflict(operation, queue.projected, queue.open);
    const { spec } = queue.projected;
    const version =
      operation.change.version &&
      resolveVersion(offers ?? [], operation.change.version, spec.version);
    const change = { ...keepUnnamedStops(spec, operation.change), ...(version && { version }) };
    const problems = findChangeProblems({ ...database, open: queue.open }, spec, change, offers);
    if (problems.length > 0) throw invalidChange(problems);
    requireAllowedExtensions(deps, spec, change);
    if (loginInUse !== null) throw loginInUse;
    return enqueueOperation(tx, context, queue, { ...operation, change });
  });
  return completeOperation(deps, command, target, outcome);
}

/** @throws `not-found`; `conflict` if it can't be stopped now, or has finished */
export async function cancelOperation(
  deps: DatabaseDeps,
  caller: Caller,
  id: string,
): Promise<DatabaseOperation> {
  const found = await requireOperation(deps, caller, id);
  if (found.type === OperationType.Delete)
    requireNoCopy(await requireDatabase(deps, caller, found.databaseId));
  const outcome = await deps.databases.cancelOperation(toScope(caller), id, toActor(caller));
  if (outcome.kind === 'not-found') throw noOperation(id);
  if (outcome.kind === 'too-late') throw tooLateToCancel(outcome.operation);
  deps.onCommitted(outcome.database);
  return outcome.operation;
}

function tooLateToCancel(operation: DatabaseOperation): WindlassError {
  const { isSettled, status, type, database: name, namespace } = operation;
  if (isSettled)
    return new WindlassError(
      'conflict',
      `The operation has already finished with the status ${status}.`,
    );
  const state = `The operator has already started this operation (${type}), so it can't be cancelled now.`;
  return toConflict(prepend(state, describeWayOut(operation, { name, namespace }, Date.now())));
}

/** Settings don't affect the cluster, so they need no operation. */
export function changeSettings(
  deps: DatabaseDeps,
  command: Command,
  target: string,
  settings: DatabaseSettings,
): Promise<DatabaseRecord> {
  return deps.databases.transaction(async (tx) => {
    const database = await lockDatabase(tx, toScope(command.caller), target);
    if (database === null) throw noDatabase(target);
    checkPrecondition(command, 'database', database.version);
    requireNoCopy(database);
    const { open, projected } = await readQueue(tx, database);
    requireBackupsForTests(projected.spec, database.verifyEveryDays, settings.verifyEveryDays);
    // Protection doesn't stop an accepted deletion, so it would give a false sense of safety.
    const deletion = open.find(({ type }) => type === OperationType.Delete);
    if (settings.deletionProtection && deletion !== undefined) {
      const advice = canCancel(deletion, Date.now())
        ? { text: 'To keep it, cancel the deletion first.', next: [toCancelStep(deletion)] }
        : toAdvice("That can't be stopped any more.");
      throw toConflict(prepend('The database is being deleted.', advice));
    }
    return writeSettings(tx, database, toActor(command.caller), settings);
  });
}
