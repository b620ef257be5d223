/** `delete -f`: deletes what the files describe, in the opposite order of `apply`. */
import { formatIdentifier } from '@windlass/base';
import { Failure } from '../failure.ts';
import type { View } from '../output.ts';
import type { Session } from '../session.ts';
import type { Document } from '../text/documents.ts';
import { commandLine } from '../text/next-steps.ts';
import { type DeleteOptions, deleteDatabase, warnOfDependents } from './databases.ts';
import { deleteDeployment } from './deployments.ts';
import { atDocument, type FileOptions, readFiles, resolveDocuments } from './files.ts';
import { fetchDatabase, fetchRequest } from './names.ts';
import { confirm } from './wait.ts';

export async function deleteAll(session: Session, options: DeleteOptions & FileOptions) {
  const documents = await resolveDocuments(session, await readFiles(session, options));
  const found: Document[] = [];
  for (const each of documents.toReversed()) {
    if (await atDocument(session, each, () => isLeft(session, each, options))) found.push(each);
    else session.out.note(`${describe(each)} doesn't exist, or is already deleted`);
  }
  const databases = found.filter(({ kind }) => kind === 'database');
  const deployments = found.flatMap(({ kind, name }) => (kind === 'deployment' ? name : []));
  for (const { name } of databases) await warnOfDependents(session, name, deployments);
  const data = options.deleteData ? ', and the data permanently' : ', and keep the data';
  const action = `delete ${found.map(describe).join(', ')}${databases.length > 0 ? data : ''}`;
  if (found.length > 0) await confirm(session, action, options.yes);
  await session.out.printEach(
    (async function* (): AsyncIterable<View> {
      for (const each of found) {
        const remove = each.kind === 'database' ? deleteDatabase : deleteDeployment;
        yield await atDocument(session, each, () => remove(session, each.name, options));
      }
    })(),
  );
}

function describe({ kind, name }: Document): string {
  return `${kind} ${formatIdentifier(name)}`;
}

/** @throws Failure if the database is protected, so that its deployments stay too */
async function isLeft(session: Session, { kind, name }: Document, { deleteData }: DeleteOptions) {
  if (kind === 'deployment') return (await fetchRequest(session, name)) !== null;
  const database = await fetchDatabase(session, name);
  if (database?.deletionProtection) {
    const notes = [`next: ${commandLine(session.endpoint, 'db', 'unprotect', { name })}`];
    throw new Failure('conflict', 'The database is protected. Nothing was deleted.', { notes });
  }
  return database !== null && (database.status !== 'deleted' || deleteData === true);
}
