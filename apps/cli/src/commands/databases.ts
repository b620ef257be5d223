/** `db`: starts an operation, and waits for it to finish. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { Failure } from '../failure.ts';
import type { Session } from '../session.ts';
import { parseName, withId } from './names.ts';
import { confirm, readAdvice, timedOut, type WaitOptions, waitWithProgress } from './wait.ts';

type Operation = Schemas['DatabaseOperation'];

export type DeleteOptions = WaitOptions & { readonly yes?: true; readonly deleteData?: true };

/** @throws Failure if the operation fails or times out. Returns immediately with --no-wait. */
export async function finishOperation(
  session: Session,
  operation: Operation,
  options: WaitOptions,
): Promise<Operation> {
  const { api, out } = session;
  const { id, type, database: name } = operation;
  if (!options.wait) return operation;
  const owner = { kind: 'database', name } as const;
  const last = await waitWithProgress(
    session,
    owner,
    () => {
      out.note(`Waiting for operation ${id}: ${type} ${name}…`);
      return api.waitForOperation(id, { deadlineMs: options.timeout });
    },
    async (signal) => {
      const now = await bodyOf(api.GET('/api/v1/operations/{id}', { ...withId(id), signal }));
      return now.reason || now.status;
    },
  );
  if (last.status === 'done') return last;
  if (last.endedAt === null) throw timedOut(session, owner, options);
  const text = `Operation ${type} on database ${name} did not succeed (${last.status}): ${last.reason}`;
  if (last.status === 'superseded') throw new Failure('superseded', text);
  throw new Failure('change-failed', text, { notes: await readAdvice(session, owner) });
}

function print({ out }: Session, operation: Operation): void {
  const { id, database, type, status, endedAt } = operation;
  const state = endedAt === null ? `${status} as operation ${id}` : status;
  out.print({ data: operation, names: [id], lines: [`database ${database}: ${type} ${state}`] });
}

async function report(session: Session, accepted: { operation: Operation }, options: WaitOptions) {
  print(session, await finishOperation(session, accepted.operation, options));
}

export async function create(
  session: Session,
  body: Schemas['CreateDatabase'],
  options: WaitOptions,
) {
  await report(session, await bodyOf(session.api.POST('/api/v1/databases', { body })), options);
}

export async function restore(
  session: Session,
  from: string,
  backup: string,
  fields: Omit<Schemas['CreateDatabase'], 'engine' | 'restore'>,
  options: WaitOptions,
) {
  const database = parseName('database', from);
  const { engine } = await bodyOf(session.api.GET('/api/v1/databases/{id}', withId(database)));
  await create(session, { ...fields, engine, restore: { database, backup } }, options);
}

export async function operate(
  session: Session,
  name: string,
  body: Schemas['StartOperation'],
  options: WaitOptions,
) {
  const init = { ...withId(parseName('database', name)), body };
  const call = session.api.POST('/api/v1/databases/{id}/operations', init);
  await report(session, await bodyOf(call), options);
}

export async function remove(session: Session, text: string, options: DeleteOptions) {
  const id = parseName('database', text);
  const what = options.deleteData ? 'and its data permanently' : 'and keep its data';
  const dependents = await fetchDependents(session, id);
  if (dependents.length > 0) {
    session.out.note(`warning: These deployments use database ${id}: ${dependents.join(', ')}`);
  }
  await confirm(session, `delete database ${id} ${what}`, options.yes);
  const params = { path: { id }, query: { data: options.deleteData ? 'delete' : 'keep' } } as const;
  const call = session.api.DELETE('/api/v1/databases/{id}', { params });
  await report(session, await bodyOf(call), options);
}

/** The deployments whose `env` refers to the database. They must be in its namespace. */
async function fetchDependents({ api }: Session, name: string): Promise<string[]> {
  const { namespace } = await bodyOf(api.GET('/api/v1/databases/{id}', withId(name)));
  const found: string[] = [];
  const requests = api.list('/api/v1/deployments/requests', { query: { namespace, limit: 200 } });
  for await (const { identifier, type, spec } of requests) {
    const variables = [spec, ...(spec.containers ?? []), ...(spec.initContainers ?? [])].flatMap(
      ({ env = [] }) => env,
    );
    const isUsed = variables.some(({ database }) => database?.name === name);
    if (isUsed && type !== 'DELETE') found.push(identifier);
  }
  return found.sort();
}

export async function protect({ api, out }: Session, text: string, deletionProtection: boolean) {
  const name = parseName('database', text);
  const init = { ...withId(name), body: { deletionProtection } };
  const data = await bodyOf(api.PATCH('/api/v1/databases/{id}', init));
  const line = `database ${name} ${deletionProtection ? 'protected' : 'unprotected'}`;
  out.print({ data, names: [`database/${name}`], lines: [line] });
}

export async function retry(session: Session, id: string, options: WaitOptions) {
  const call = session.api.POST('/api/v1/operations/{id}/retry', { ...withId(id), body: {} });
  await report(session, await bodyOf(call), options);
}

export async function cancel(session: Session, id: string, options: WaitOptions) {
  const { api } = session;
  const call = api.POST('/api/v1/operations/{id}/cancel', { ...withId(id), body: {} });
  const cancelling = await bodyOf(call);
  if (!options.wait) return print(session, cancelling);
  const owner = { kind: 'database', name: cancelling.database } as const;
  const waitUntilFinished = () => api.waitForOperation(id, { deadlineMs: options.timeout });
  const last = await waitWithProgress(session, owner, waitUntilFinished, async () => '');
  if (last.endedAt === null) throw timedOut(session, owner, options);
  if (last.status === 'cancelled') return print(session, last);
  throw new Failure('conflict', `The ${last.type} has already finished (${last.status}).`);
}
