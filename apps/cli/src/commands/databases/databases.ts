/** `db`: starts an operation, and waits for it to finish. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import {
  databaseOperationRoles,
  formatIdentifier,
  routeRoles,
  shortName,
} from '@windlass/team-model';
import { fromOperationCode } from '../../exit-codes.ts';
import { Failure } from '../../failure.ts';
import type { View } from '../../output.ts';
import type { Session } from '../../session.ts';
import { formatValue } from '../../text/lines.ts';
import { commandLine, formatSteps } from '../../text/next-steps.ts';
import { assertValid, type DeleteOptions } from '../deployments/deployments.ts';
import {
  defined,
  fetchDatabase,
  inNamespace,
  parseObjectName,
  resolveName,
  withId,
} from '../names.ts';
import { awaitRestarts } from '../restarts.ts';
import { confirm, readAdvice, timedOut, type WaitOptions, waitWithProgress } from '../wait.ts';

type Operation = Schemas['DatabaseOperation'];

/** @throws Failure if the operation fails or times out. Returns immediately with --no-wait. */
export async function finishOperation(
  session: Session,
  operation: Operation,
  options: WaitOptions,
): Promise<Operation> {
  const { api, out } = session;
  const { id, type, database: name } = operation;
  if (!options.wait && operation.reason !== '') out.note(explain(session, operation).join('\n'));
  if (!options.wait) return operation;
  const owner = { kind: 'database', name } as const;
  const last = await waitWithProgress(
    session,
    owner,
    () => {
      out.note(`Waiting for operation ${id}: ${type} ${formatIdentifier(name)}…`);
      return api.waitForOperation(id, { deadlineMs: options.timeout });
    },
    async (signal) => {
      const now = await bodyOf(api.GET('/api/v1/operations/{id}', { ...withId(id), signal }));
      return now.reason === '' ? now.status : explain(session, now).join('\n  ');
    },
  );
  if (last.status === 'done' && last.reason !== '') out.note(last.reason);
  if (last.status === 'done') return last;
  if (last.endedAt === null) throw timedOut(session, owner, options);
  throw await explainOperation(session, last);
}

/** The error for an operation that has finished without success. */
export async function explainOperation(session: Session, operation: Operation): Promise<Failure> {
  const { type, database: name, status, reason, next } = operation;
  const text = `Operation ${type} on database ${formatIdentifier(name)} did not succeed (${status}): ${reason}`;
  if (status === 'superseded') return new Failure('superseded', text);
  const advice = await readAdvice(session, { kind: 'database', name }, next);
  return new Failure(toFailureCode(operation), text, advice);
}

/** The error's code for an operation that has finished without success. */
export function toFailureCode({ code = 'failed' }: Operation): string {
  // Like a rollout that exceeds its progress deadline. The API's error `deadline` means "try again".
  return code === 'deadline' ? 'change-failed' : fromOperationCode(code);
}

/** Its reason, and a line for each next step. */
function explain({ endpoint }: Session, { reason, next }: Operation): string[] {
  return [reason, ...formatSteps(next, endpoint)];
}

function toView(operation: Operation): View {
  const { id, database, type, status, endedAt } = operation;
  const state = endedAt === null ? `${status} as operation ${id}` : status;
  return {
    data: operation,
    names: [id],
    lines: [`database ${formatIdentifier(database)}: ${type} ${state}`],
  };
}

async function report(session: Session, accepted: { operation: Operation }, options: WaitOptions) {
  const operation = await finishOperation(session, accepted.operation, options);
  await awaitRestarts(session, operation.restarts ?? [], 'The password is changed', options);
  session.out.print(toView(operation));
}

export async function create(
  session: Session,
  fields: Schemas['CreateDatabase'],
  options: WaitOptions,
): Promise<void> {
  // Without a namespace, the same name in another one is no obstacle.
  const name =
    session.namespace === null
      ? fields.name
      : await resolveName(session, 'database', fields.name, routeRoles.createDatabase);
  const body = { ...fields, name };
  if (options.wait) await checkCreation(session, body);
  const accepted = await bodyOf(session.api.POST('/api/v1/databases', { body }));
  session.warn(name, accepted.warnings, 'database');
  await report(session, accepted, options);
  if (accepted.operation.type !== 'recreate') return;
  for (const operation of await listFollowing(session, accepted.operation))
    await report(session, { operation }, options);
}

/** A database that is brought back gets a larger volume or a new version in further operations. */
async function listFollowing({ api }: Session, first: Operation): Promise<Operation[]> {
  const { items } = await bodyOf(
    api.GET('/api/v1/databases/{id}/operations', withId(first.database)),
  );
  const later = items.slice(
    0,
    Math.max(
      0,
      items.findIndex(({ id }) => id === first.id),
    ),
  );
  return later.filter(({ createdAt }) => createdAt === first.createdAt).toReversed();
}

/**
 * A creation that the worker rejects leaves a database without a resource, which keeps the name.
 * The real request reports all other errors.
 *
 * @throws Failure if the worker would reject it
 */
async function checkCreation(session: Session, { name, ...body }: Schemas['CreateDatabase']) {
  const params = { path: { id: name }, query: { dryRun: 'server' } } as const;
  const call = session.api.PUT('/api/v1/databases/{id}', { params, body });
  const dryRun = await bodyOf(call).catch(() => null);
  if (dryRun === null || !('valid' in dryRun)) return;
  const problems = dryRun.problems.filter(({ operation }) => operation === 'create');
  assertValid(session, { problems });
}

export type AdoptOptions = WaitOptions &
  Pick<Schemas['AdoptDatabase'], 'engine' | 'owner'> & {
    readonly as?: string;
    readonly dryRun?: true;
  };

export async function adopt(session: Session, text: string, options: AdoptOptions): Promise<void> {
  const { namespace, name: resource } = parseObjectName(session, text);
  const { as = resource, engine, owner } = options;
  const id = await resolveName(
    inNamespace(session, namespace),
    'database',
    as,
    routeRoles.adoptDatabase,
  );
  const params = { path: { id }, query: options.dryRun ? { dryRun: 'server' as const } : {} };
  const body = { namespace, resource, ...defined({ engine, owner }) };
  const data = await bodyOf(session.api.POST('/api/v1/databases/{id}/adopt', { params, body }));
  if (!('valid' in data)) return report(session, data, options);
  assertValid(session, data);
  session.warn(id, data.warnings, 'database');
  const fields = Object.entries(data.operations[0]?.change ?? {}).filter(([, value]) => value);
  const lines = [
    `database ${formatIdentifier(id)} would be adopted, and no pod restarts`,
    ...fields.map(([field, value]) => `  ${field}: ${formatValue(value)}`),
  ];
  session.out.print({ data, names: [`database/${id}`], lines });
}

export async function unadopt(session: Session, text: string, options: WaitOptions): Promise<void> {
  const id = await resolveName(session, 'database', text, routeRoles.unadoptDatabase);
  await warnOfDependents(session, id);
  const call = session.api.POST('/api/v1/databases/{id}/unadopt', { ...withId(id), body: {} });
  await report(session, await bodyOf(call), options);
  session.out.note('Remove it from your files. Otherwise, `apply` creates an empty database.');
}

export async function operate(
  session: Session,
  name: string,
  body: Schemas['StartOperation'],
  options: WaitOptions,
): Promise<void> {
  const id = await resolveName(session, 'database', name, databaseOperationRoles[body.type]);
  await warnIfArchiveEnds(session, id, body);
  if (body.type === 'halt') await warnOfDependents(session, id);
  const init = { ...withId(id), body };
  const call = session.api.POST('/api/v1/databases/{id}/operations', init);
  await report(session, await bodyOf(call), options);
}

export async function remove(
  session: Session,
  text: string,
  options: DeleteOptions,
): Promise<void> {
  const id = await resolveName(session, 'database', text, routeRoles.deleteDatabase);
  const what = options.deleteData ? 'and its data permanently' : 'and keep its data';
  const database = await warnOfDependents(session, id);
  if (options.deleteData) await warnOfUnarchivedWrites(session, database);
  await confirm(session, `delete database ${formatIdentifier(database.name)} ${what}`, options.yes);
  session.out.print(await deleteDatabase(session, id, options));
}

export async function deleteDatabase(
  session: Session,
  id: string,
  options: DeleteOptions,
): Promise<View> {
  const params = { path: { id }, query: { data: options.deleteData ? 'delete' : 'keep' } } as const;
  const { operation } = await bodyOf(session.api.DELETE('/api/v1/databases/{id}', { params }));
  return toView(await finishOperation(session, operation, options));
}

/** Turning backups off doesn't upload the last writes. */
export async function warnIfArchiveEnds(
  session: Session,
  id: string,
  { backupSchedule }: Pick<Schemas['StartOperation'], 'backupSchedule'>,
): Promise<void> {
  if (backupSchedule !== null) return;
  const database = await fetchDatabase(session, id);
  if (database?.operator !== 'cloudnative-pg' || !database.spec.backupSchedule) return;
  session.out.note(
    `warning: Turning backups off leaves up to five minutes of writes out of the archive. To keep them, first run \`${commandLine(session.endpoint, 'db', 'backup', { name: database.name })}\`.`,
  );
}

/** A deletion uploads the last writes, but that needs a backup and a bucket that works. */
export async function warnOfUnarchivedWrites(
  { api, out }: Session,
  database: Schemas['Database'],
): Promise<void> {
  const { name: id, operator, spec } = database;
  if (operator !== 'cloudnative-pg' || spec.backupSchedule === null) return;
  // A deletion is also accepted while the cluster is unreachable.
  const list = await bodyOf(api.GET('/api/v1/databases/{id}/backups', withId(id))).catch(
    () => null,
  );
  const name = formatIdentifier(id);
  if (list?.earliestRestoreAt === null)
    out.note(`warning: Database ${name} has no completed backup, so nothing can be restored.`);
  else if (list?.isArchiving === false) out.note(`warning: ${describeStaleArchive(name, list)}`);
}

function describeStaleArchive(name: string, list: Schemas['BackupList']): string {
  return `The changes of ${name} are not being uploaded, so the backups may lack all writes since ${list.latestRestoreAt ?? list.earliestRestoreAt}.`;
}

/** Returns the database, because messages need its name even if the user has given its ID. */
export async function warnOfDependents(
  { api, out }: Session,
  id: string,
  except: readonly string[] = [],
): Promise<Schemas['DatabaseDetails']> {
  const database = await bodyOf(api.GET('/api/v1/databases/{id}', withId(id)));
  const users = database.usedBy
    .filter((each) => !except.includes(each))
    .map(shortName)
    .join(', ');
  if (users !== '')
    out.note(
      `warning: These deployments use database ${formatIdentifier(database.name)}: ${users}`,
    );
  return database;
}

export async function protect(
  session: Session,
  text: string,
  deletionProtection: boolean,
): Promise<void> {
  const { api, out } = session;
  const name = await resolveName(session, 'database', text, routeRoles.changeDatabase);
  const init = { ...withId(name), body: { deletionProtection } };
  const data = await bodyOf(api.PATCH('/api/v1/databases/{id}', init));
  const line = `database ${formatIdentifier(data.name)} ${deletionProtection ? 'protected' : 'unprotected'}`;
  out.print({ data, names: [`database/${data.name}`], lines: [line] });
}

export type RetryOptions = Omit<DeleteOptions, 'deleteData'>;

export async function retry(session: Session, id: string, options: RetryOptions): Promise<void> {
  const failed = await bodyOf(session.api.GET('/api/v1/operations/{id}', withId(id)));
  // An ID doesn't show what it stands for.
  if (failed.change['data'] === 'delete') {
    const database = await fetchDatabase(session, failed.database);
    if (database !== null)
      await resolveName(session, 'database', database.id, databaseOperationRoles.delete);
    const action = `delete database ${formatIdentifier(failed.database)} and its data permanently`;
    await confirm(session, action, options.yes);
  }
  const call = session.api.POST('/api/v1/operations/{id}/retry', { ...withId(id), body: {} });
  await report(session, await bodyOf(call), options);
}

export async function cancel(session: Session, id: string, options: WaitOptions): Promise<void> {
  const { api } = session;
  const call = api.POST('/api/v1/operations/{id}/cancel', { ...withId(id), body: {} });
  const cancelling = await bodyOf(call);
  const isOverdue = cancelling.endedAt !== null;
  if (isOverdue) session.out.note('It is being stopped, and keeps the status deadline.');
  if (!options.wait || isOverdue) return session.out.print(toView(cancelling));
  const owner = { kind: 'database', name: cancelling.database } as const;
  const waitUntilFinished = () => api.waitForOperation(id, { deadlineMs: options.timeout });
  const last = await waitWithProgress(session, owner, waitUntilFinished, async () => '');
  if (last.endedAt === null) throw timedOut(session, owner, options);
  if (cancelling.step === 'progressing' && last.reason !== '') session.out.note(last.reason);
  if (last.status === 'cancelled') return session.out.print(toView(last));
  throw new Failure('conflict', `The ${last.type} has already finished (${last.status}).`);
}
