/** `db restore` */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { splitIdentifier } from '@windlass/team-model';
import { Failure } from '../../failure.ts';
import type { Session } from '../../session.ts';
import { defined, fetchDatabase, inNamespace, resolveName, withId } from '../names.ts';
import type { WaitOptions } from '../wait.ts';
import { create } from './databases.ts';

export type RestoreFields = Omit<Schemas['CreateDatabase'], 'name' | 'engine' | 'restore'> & {
  readonly time?: string;
  readonly store?: string;
  readonly archive?: string;
};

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
