/** `db restore`, and `db verify`, which restores into a temporary database. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import {
  formatIdentifier,
  qualifyName,
  routeRoles,
  shortName,
  splitIdentifier,
  toNameArguments,
} from '@windlass/base';
import { Failure, isProblem } from '../failure.ts';
import type { Session } from '../session.ts';
import { addContext } from '../text/next-steps.ts';
import { create, deleteDatabase, describeStaleArchive, finishOperation } from './databases.ts';
import { defined, fetchDatabase, inNamespace, resolveName, withId } from './names.ts';
import type { WaitOptions } from './wait.ts';

export type RestoreFields = Omit<Schemas['CreateDatabase'], 'name' | 'engine' | 'restore'> & {
  readonly time?: string;
  readonly store?: string;
  readonly archive?: string;
};

/** With `-verify`, a name has at most 35 characters. */
const PREFIX_LENGTH_MAX = 28;

/** @param names the original, its backup and the new name. Only the last one is always there */
export async function restore(
  session: Session,
  names: readonly string[],
  { time, store, archive, ...fields }: RestoreFields,
  options: WaitOptions,
): Promise<void> {
  const [from, backup] = names.slice(0, -1);
  const name = names.at(-1) ?? '';
  if ((from ?? store ?? archive) === undefined) {
    const detail = 'Name the original and the new database, or use --store and --archive.';
    throw new Failure('usage', detail);
  }
  const database = from && (await resolveName(session, 'database', from, 'reader'));
  // A database that was deleted with its data isn't found by name here, but its backups are.
  const source = database ? await fetchDatabase(session, database) : null;
  const { namespace } = splitIdentifier(source?.name ?? database ?? '');
  const target =
    namespace === null || session.hasNamespaceOption ? session : inNamespace(session, namespace);
  // By ID, because a plain name could be that of another database in the copy's namespace.
  const request = defined({ database: source?.id ?? database, backup, time, store, archive });
  // Only PostgreSQL has stores.
  const { engine } = database
    ? (source ??
      (await bodyOf(session.api.GET('/api/v1/databases/{id}/backups', withId(database)))))
    : ({ engine: 'postgres' } as const);
  await create(target, { ...fields, name, engine, restore: request }, options);
}

export async function verify(
  session: Session,
  text: string,
  { timeout }: WaitOptions,
): Promise<void> {
  const { api, io, out, endpoint } = session;
  const options = { wait: true, timeout };
  // A deployer could create the copy, but would leave it behind.
  const id = await resolveName(session, 'database', text, routeRoles.deleteDatabase);
  const source = await bodyOf(api.GET('/api/v1/databases/{id}', withId(id)));
  const short = `${shortName(source.name).slice(0, PREFIX_LENGTH_MAX)}-verify`;
  const name = qualifyName(short, source.namespace);
  const command = `\`windlass db delete ${toNameArguments(name)} --delete-data\``;
  const list = await bodyOf(api.GET('/api/v1/databases/{id}/backups', withId(source.id)));
  const newest = list.items.find(({ status }) => status === 'done')?.name;
  if (newest === undefined) {
    const notes = [adviseFirstBackup(source, list)];
    throw new Failure(
      'conflict',
      `Database ${formatIdentifier(source.name)} has no completed backup.`,
      { notes },
    );
  }
  if (list.archive && !list.isArchiving) {
    const detail = `Database ${formatIdentifier(source.name)} can't be verified. ${describeStaleArchive(list)}`;
    throw new Failure('conflict', detail);
  }
  const backup = list.archive ? undefined : newest;
  const body = {
    name,
    engine: source.engine,
    replicas: 1,
    backupSchedule: null,
    restore: defined({ database: source.id, backup }),
  };
  // A POST never returns a database that existed before.
  const { database, operation } = await bodyOf(api.POST('/api/v1/databases', { body })).catch(
    (error: unknown) => {
      if (!isProblem(error, 'identifier-taken')) throw error;
      const notes = [`If an interrupted \`db verify\` has left it behind, run ${command}.`];
      throw new Failure(error.code, `The name ${formatIdentifier(name)} is taken.`, { notes });
    },
  );
  const hint = addContext(`The copy still exists. To delete it, run ${command}.`, endpoint);
  const forget = io.onInterrupt(async () => hint);
  const [restored] = await Promise.allSettled([
    finishProven(session, database.id, operation, options),
  ]);
  // By ID, because the name may belong to another database by now.
  const [deleted] = await Promise.allSettled([
    deleteDatabase(session, database.id, { ...options, deleteData: true }),
  ]);
  forget();
  out.note(deleted.status === 'fulfilled' ? `Deleted ${formatIdentifier(name)}.` : hint);
  if (restored.status === 'rejected') {
    const { reason } = restored;
    // Its notes are about the copy.
    throw reason instanceof Failure ? new Failure(reason.code, reason.message) : reason;
  }
  if (deleted.status === 'rejected') throw deleted.reason;
  const line = `database ${formatIdentifier(source.name)} verified: ${backup ?? 'its archive'} can be restored`;
  out.print({ data: restored.value, names: [`database/${source.name}`], lines: [line] });
}

async function finishProven(
  session: Session,
  id: string,
  operation: Schemas['DatabaseOperation'],
  options: WaitOptions,
) {
  const done = await finishOperation(session, operation, options);
  const { spec } = await bodyOf(session.api.GET('/api/v1/databases/{id}', withId(id)));
  const { archive, provenUntil, database = '' } = spec.restoredFrom ?? {};
  if (archive === undefined || provenUntil !== undefined) return done;
  throw new Failure(
    'change-failed',
    `Database ${formatIdentifier(database)} is not verified: the copy may lack data. Run \`windlass db backup ${toNameArguments(database)}\`, and try again.`,
  );
}

function adviseFirstBackup(
  { name, operator, spec }: Schemas['Database'],
  list: Schemas['BackupList'],
) {
  if (list.items.some(({ status }) => status === 'running'))
    return 'Wait for the one that is running.';
  if (spec.halted)
    return `It is halted. Before you back it up, run \`windlass db resume ${toNameArguments(name)}\`.`;
  return operator === 'cloudnative-pg' && spec.backupSchedule === null
    ? 'Its backups are off. To turn them on, see `windlass db schedule-backups --help`.'
    : `To create one, run \`windlass db backup ${toNameArguments(name)}\`.`;
}
