/** `delete -f`: deletes what the files describe, in the opposite order of `apply`. */
import { bodyOf } from '@windlass/api-client';
import { formatIdentifier, routeRoles } from '@windlass/base';
import { Failure } from '../failure.ts';
import type { Session } from '../session.ts';
import { type Document, formatDocument } from '../text/documents.ts';
import { commandLine } from '../text/next-steps.ts';
import {
  deleteDatabase,
  finishOperation,
  warnOfDependents,
  warnOfUnarchivedWrites,
} from './databases.ts';
import {
  assertValid,
  type DeleteOptions,
  deleteDeployment,
  getDeletionRole,
} from './deployments.ts';
import { checkFirst } from './dry-run.ts';
import {
  changeDocuments,
  type FileOptions,
  readFiles,
  resolveDocuments,
  withPlace,
} from './files.ts';
import { withoutKeptClaims } from './interim-warnings.ts';
import { fetchDatabase, fetchRequest } from './names.ts';
import { mayHaveKeptData, noteVolumeClaims } from './volume-claims.ts';
import { confirm } from './wait.ts';

/** What happens to a document. The notes say what stays. */
type Step = { readonly document: Document; readonly deletes: boolean; readonly notes: string[] };

export async function deleteAll(
  session: Session,
  options: DeleteOptions & FileOptions,
): Promise<void> {
  const read = await readFiles(session, options, 'delete');
  const documents = await resolveDocuments(session, read, {
    database: routeRoles.deleteDatabase,
    deployment: getDeletionRole(session, options.deleteData),
  });
  const steps: Step[] = [];
  const plan = withPlace(session, (each) => planDeletion(session, each, options));
  for (const each of documents.toReversed()) steps.push(await plan(each));
  const found = steps.flatMap(({ document, deletes }) => (deletes ? document : []));
  await checkFirst(session, found, options, (each) => dryRunDeletion(session, each));
  const databases = found.filter(({ kind }) => kind === 'database');
  const deployments = documents.flatMap(({ kind, name }) => (kind === 'deployment' ? name : []));
  for (const { name } of databases) {
    const database = await warnOfDependents(session, name, deployments);
    if (options.deleteData) await warnOfUnarchivedWrites(session, database);
  }
  const claims = await noteVolumeClaims(session, deployments, options.deleteData);
  const data = options.deleteData ? ', and the data permanently' : ', and keep the data';
  const action = `delete ${found.map(formatDocument).join(', ')}${databases.length > 0 || options.deleteData ? data : ''}`;
  if (found.length > 0) await confirm(session, action, options.yes);
  // Even with --no-wait, a deployment whose deletion fails must keep its database.
  const wait = options.wait || databases.length > 0;
  const deleteDocument = ({ kind, name }: Document) => {
    if (kind === 'database') return deleteDatabase(session, name, options);
    const later = deployments.slice(0, deployments.indexOf(name));
    const quiet = withoutKeptClaims(session, claims.get(name) ?? [], later);
    return deleteDeployment(quiet, name, { ...options, wait });
  };
  await session.out.printEach(changeDocuments(session, found, 'deleted', deleteDocument));
  for (const note of steps.flatMap(({ notes }) => notes)) session.out.note(note);
}

/** @throws Failure if a database is protected, so that its deployments stay too */
async function planDeletion(
  session: Session,
  document: Document,
  options: DeleteOptions,
): Promise<Step> {
  const { kind, name } = document;
  const absent = { document, deletes: false, notes: [`${formatDocument(document)} doesn't exist`] };
  const deletion = { document, deletes: true, notes: [] };
  if (kind === 'deployment') {
    if (await fetchRequest(session, name)) return deletion;
    return options.deleteData && (await mayHaveKeptData(session, name)) ? deletion : absent;
  }
  const database = await fetchAfterDeletion(session, name, options);
  if (database === null) return absent;
  const suggest = (verb: string, option?: string) =>
    commandLine(session.endpoint, 'db', verb, { name }, option);
  if (database.deletionProtection) {
    const notes = [`next: ${suggest('unprotect')}`];
    throw new Failure('conflict', 'The database is protected. Nothing was deleted.', { notes });
  }
  if (options.deleteData) return deletion;
  const kept = `The data of database ${formatIdentifier(name)} is kept. To delete it, run: ${suggest('delete', '--delete-data')}`;
  if (database.canKeepData || database.status !== 'present')
    return { document, deletes: database.status === 'present', notes: [kept] };
  const left = `Database ${formatIdentifier(name)} was not deleted, because ${database.operator} would delete its data too.`;
  const halt = database.spec.halted ? '' : ` To stop its pods, run: ${suggest('halt')}`;
  return { document, deletes: false, notes: [left + halt, kept] };
}

/** Waits for the deletion of an earlier run, because the API would reject a second one. */
async function fetchAfterDeletion(session: Session, id: string, options: DeleteOptions) {
  const database = await fetchDatabase(session, id);
  if (database === null) return null;
  const params = { path: { id: database.id }, query: { limit: 1 } };
  const { items } = await bodyOf(session.api.GET('/api/v1/databases/{id}/operations', { params }));
  if (items[0]?.type !== 'delete' || items[0].endedAt !== null) return database;
  await finishOperation(session, items[0], { ...options, wait: true });
  return fetchDatabase(session, id);
}

/** The API has none for databases. */
async function dryRunDeletion(session: Session, { kind, name }: Document) {
  if (kind === 'database') return;
  const params = { path: { id: name }, query: { dryRun: 'server' } } as const;
  const dryRun = await bodyOf(session.api.DELETE('/api/v1/deployments/{id}', { params }));
  if ('valid' in dryRun) assertValid(session, dryRun);
}
