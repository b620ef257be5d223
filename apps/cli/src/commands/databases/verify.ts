/** `db verify` and `db schedule-verify`. The server runs the test, and deletes its copy. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { formatIdentifier, routeRoles } from '@windlass/team-model';
import { Failure } from '../../failure.ts';
import type { Session } from '../../session.ts';
import { resolveName, withId } from '../names.ts';
import { timedOut, type WaitOptions, waitWithProgress } from '../wait.ts';
import { toFailureCode } from './databases.ts';

export async function verify(session: Session, text: string, options: WaitOptions): Promise<void> {
  const { api, out } = session;
  const id = await resolveName(session, 'database', text, routeRoles.verifyDatabase);
  const call = api.POST('/api/v1/databases/{id}/verify', { ...withId(id), body: {} });
  const { database: copy, operation } = await bodyOf(call);
  const { database: name = id, name: backup = 'its archive' } = copy.spec.restoredFrom ?? {};
  const title = formatIdentifier(name);
  const print = (data: object, line: string) =>
    out.print({ data, names: [`database/${name}`], lines: [line] });
  if (!options.wait) return print(operation, `database ${title}: restore test started`);

  out.note(`Restoring ${title} into ${formatIdentifier(copy.name)}…`);
  const owner = { kind: 'database', name } as const;
  const ended = await waitWithProgress(
    session,
    owner,
    () => waitForTest(session, copy, operation.id, options.timeout),
    async (signal) =>
      (await bodyOf(api.GET('/api/v1/databases/{id}', { ...withId(copy.id), signal })))
        .healthMessage,
  );
  if (ended.endedAt === null) throw timedOut(session, owner, options);
  if (ended.status !== 'done')
    throw new Failure(toFailureCode(ended), `Database ${title} is not verified. ${ended.reason}`);
  if (ended.reason !== '') out.note(ended.reason);
  print(ended, `database ${title} verified: ${backup} can be restored`);
}

/** Returns the copy's creation. Also waits for its deletion, because the next test needs that. */
async function waitForTest(
  { api, out }: Session,
  copy: Schemas['Database'],
  creationId: string,
  timeoutMs: number,
): Promise<Schemas['DatabaseOperation']> {
  const creation = await api.waitForOperation(creationId, { deadlineMs: timeoutMs });
  const params = { path: { id: copy.id }, query: { type: 'delete', limit: 1 } } as const;
  const [deletion] = (await bodyOf(api.GET('/api/v1/databases/{id}/operations', { params }))).items;
  if (deletion === undefined) return creation;
  const { status } = await api.waitForOperation(deletion.id, { deadlineMs: timeoutMs });
  const name = formatIdentifier(copy.name);
  out.note(status === 'done' ? `Deleted ${name}.` : `Windlass is still deleting ${name}.`);
  return creation;
}

export async function schedule(
  session: Session,
  text: string,
  verifyEveryDays: number | null,
): Promise<void> {
  const id = await resolveName(session, 'database', text, routeRoles.changeDatabase);
  const init = { ...withId(id), body: { verifyEveryDays } };
  const data = await bodyOf(session.api.PATCH('/api/v1/databases/{id}', init));
  const interval =
    verifyEveryDays === null ? 'off' : `every ${formatCount(verifyEveryDays, 'day')}`;
  const line = `database ${formatIdentifier(data.name)}: restore tests ${interval}`;
  session.out.print({ data, names: [`database/${data.name}`], lines: [line] });
}
