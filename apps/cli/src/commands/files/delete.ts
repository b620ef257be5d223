/** `delete -f`: deletes the deployments of the files together, and then their databases. */
import { bodyOf } from '@windlass/api-client';
import { formatNames, mapConcurrently } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { formatIdentifier, routeRoles, shortName, splitIdentifier } from '@windlass/team-model';
import { Failure, throwIfAny, toFailure } from '../../failure.ts';
import type { View } from '../../output.ts';
import type { Session } from '../../session.ts';
import { type Document, formatDocument } from '../../text/documents.ts';
import { commandLine } from '../../text/next-steps.ts';
import {
  deleteDatabase,
  finishOperation,
  warnOfDependents,
  warnOfUnarchivedWrites,
} from '../databases/databases.ts';
import {
  assertValid,
  type DeleteOptions,
  deleteDeployment,
  getDeletionRole,
} from '../deployments/deployments.ts';
import { type Claim, mayHaveKeptData, noteVolumeClaims } from '../deployments/volume-claims.ts';
import { fetchDatabase, fetchRequest, REQUESTS_AT_ONCE_MAX } from '../names.ts';
import { confirm, withInterruptText } from '../wait.ts';
import { type FileOptions, readFiles, resolveDocuments, tryEach, withPlace } from './files.ts';
import { sharesClaim, withoutKeptClaims } from './kept-claims.ts';

/** What happens to a document. The notes say what stays. */
type Step = { readonly document: Document; readonly deletes: boolean; readonly notes: string[] };

/** Far below the API's limit on waits. */
const DELETIONS_AT_ONCE_MAX = 50;

export async function deleteAll(
  session: Session,
  options: DeleteOptions & FileOptions,
): Promise<void> {
  const read = await readFiles(session, options, 'delete');
  const documents = await resolveDocuments(session, read, {
    database: routeRoles.deleteDatabase,
    deployment: getDeletionRole(session, options.deleteData),
  });
  const plan = withPlace(session, (each) => planDeletion(session, each, options));
  const steps = await tryEach(documents.toReversed(), REQUESTS_AT_ONCE_MAX, plan);
  const deleted = steps.flatMap(({ document, deletes }) => (deletes ? document : []));
  const found = deleted.toSorted(
    (left, right) => Number(left.kind === 'database') - Number(right.kind === 'database'),
  );
  const callEachOther = await checkFirst(session, found, options);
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
  const risk = callEachOther ? ({ acceptRisk: 'broken-caller' } as const) : session.risk;
  await session.out.printEach(deleteDocuments({ ...session, risk }, found, claims, options));
  for (const note of steps.flatMap(({ notes }) => notes)) session.out.note(note);
}

/** A failure ends it after the deletions that have started, and names those that are left. */
async function* deleteDocuments(
  given: Session,
  documents: readonly Document[],
  claims: ReadonlyMap<string, readonly Claim[]>,
  options: DeleteOptions,
): AsyncIterable<View> {
  const left = new Set(documents);
  const listLeft = () => formatNames([...left].map(formatDocument));
  using waiting = withInterruptText(
    given,
    async () => `Stopped waiting. Not deleted yet: ${listLeft()}. To finish, repeat this command.`,
  );
  const { session } = waiting;
  const groups = groupDeletions(documents, claims);
  for (const [position, group] of groups.entries()) {
    const later = groups.slice(position + 1).flat();
    // Even with --no-wait, a deployment whose deletion fails must keep its database.
    const wait = options.wait || later.some(({ kind }) => kind === 'database');
    const deleteOne = withPlace(session, async (document) => {
      const { kind, name } = document;
      const quiet = withoutKeptClaims(
        session,
        claims.get(name) ?? [],
        later.map((each) => each.name),
      );
      const view = await (kind === 'database'
        ? deleteDatabase(session, name, options)
        : deleteDeployment(quiet, name, { ...options, wait }));
      left.delete(document);
      return view;
    });
    const results = await mapConcurrently(group, DELETIONS_AT_ONCE_MAX, (each) =>
      deleteOne(each).catch((error: unknown) => toFailure(error, session.advice)),
    );
    for (const each of results) if (!(each instanceof Failure)) yield each;
    const failures = results.filter((each) => each instanceof Failure);
    if (failures.length > 0 && later.length > 0)
      session.out.note(`Not deleted: ${formatNames(later.map(formatDocument))}.`);
    throwIfAny(failures);
  }
}

/** The groups take turns. So do the users of a shared claim, because only the last one deletes it. */
function groupDeletions(
  documents: readonly Document[],
  claims: ReadonlyMap<string, readonly Claim[]>,
): Document[][] {
  const deployments = documents.filter(({ kind }) => kind === 'deployment');
  const sharing = deployments.filter(({ name }) => {
    const others = deployments.map((each) => each.name).filter((each) => each !== name);
    return sharesClaim(claims.get(name) ?? [], others);
  });
  const independent = deployments.filter((each) => !sharing.includes(each));
  const databases = documents.filter(({ kind }) => kind === 'database');
  return [independent, ...sharing.map((each) => [each]), databases];
}

/** Finds the problems of all documents before the first one is deleted. True if one calls another. */
async function checkFirst(
  session: Session,
  documents: readonly Document[],
  { wait }: DeleteOptions,
): Promise<boolean> {
  try {
    const check = withPlace(session, (each) => dryRunDeletion(session, each, documents));
    return (await tryEach(documents, REQUESTS_AT_ONCE_MAX, check)).includes(true);
  } catch (error) {
    if (!(error instanceof Failure) || error.exitCode !== ExitCode.TryAgain) throw error;
    // Dry runs need the cluster, but deletions are accepted without it.
    if (documents.length === 1) return false;
    const notes = ['Nothing was changed. To continue without checking the files, add --no-wait.'];
    if (wait) throw new Failure(error.code, error.message, { notes });
    session.out.note(`warning: The files were not checked first. ${error.message}`);
    return false;
  }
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

/** The API has none for databases. True if the deployment has callers, and may be deleted anyway. */
async function dryRunDeletion(session: Session, document: Document, all: readonly Document[]) {
  if (document.kind === 'database') return false;
  const query = { dryRun: 'server', ...session.risk } as const;
  const params = { path: { id: document.name }, query };
  const dryRun = await bodyOf(session.api.DELETE('/api/v1/deployments/{id}', { params }));
  if (!('valid' in dryRun)) return false;
  const calls = dryRun.warnings?.filter(({ code }) => code === 'service-in-use') ?? [];
  const { namespace } = splitIdentifier(document.name);
  const deletedNames = all
    .filter(
      ({ kind, name }) => kind === 'deployment' && splitIdentifier(name).namespace === namespace,
    )
    .map(({ name }) => shortName(name));
  const harmless = calls.filter(({ parameters }) =>
    deletedNames.includes(parameters?.caller ?? ''),
  );
  const problems = dryRun.problems
    // With `rbac.dryRun: false`, the cluster denies the API what it allows the workers.
    .filter(({ code }) => code !== 'permission-missing')
    .filter(({ message }) => !harmless.some((call) => message.startsWith(call.message)));
  assertValid(session, { problems });
  return calls.length > 0;
}
