/** The dry runs of `apply`. The API checks one document at a time, against the current state. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatIdentifier, shortName, splitIdentifier } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { Failure } from '../failure.ts';
import type { View } from '../output.ts';
import type { Session } from '../session.ts';
import {
  type Document,
  databaseBody,
  deploymentBody,
  mapDatabaseVariables,
} from '../text/documents.ts';
import { formatFields } from '../text/lines.ts';
import { assertValid, dryRunView } from './deployments.ts';
import { atDocument } from './files.ts';
import { fetchRequest } from './names.ts';
import type { WaitOptions } from './wait.ts';

type Problem = Schemas['DryRun']['problems'][number];

/** What the documents so far would change. */
type Earlier = {
  readonly newDatabases: Set<string>;
  readonly changes: Map<string, Schemas['DryRun']['changes']>;
};

const DRY_RUN = { dryRun: 'server' } as const;

/** Finds a problem in the last document before the first one is applied. */
export async function checkDocuments(
  session: Session,
  documents: readonly Document[],
  { wait }: WaitOptions,
) {
  try {
    for await (const _view of dryRunEach(session, documents, isAboutPermissions));
  } catch (error) {
    if (!(error instanceof Failure) || error.exitCode !== ExitCode.TryAgain) throw error;
    // Dry runs need the cluster, but changes are accepted without it.
    if (documents.length === 1) return;
    if (wait)
      throw new Failure(error.code, error.message, {
        notes: [
          'Nothing was changed. To apply the files without checking them first, add --no-wait.',
        ],
      });
    session.out.note(`warning: The files were not checked first. ${error.message}`);
  }
}

/** With `rbac.dryRun: false`, the cluster denies the API what it allows the workers. */
function isAboutPermissions({ code, message }: Problem): boolean {
  return code === 'Forbidden' && /cannot \w+ resource/.test(message);
}

export async function* dryRunEach(
  session: Session,
  documents: readonly Document[],
  isIgnored: (problem: Problem) => boolean = () => false,
) {
  const earlier: Earlier = { newDatabases: new Set(), changes: new Map() };
  for (const each of documents) {
    yield await atDocument(session, each, () =>
      each.kind === 'database'
        ? dryRunDatabase(session, each, earlier.newDatabases)
        : dryRunDeployment(session, each, earlier, isIgnored),
    );
  }
}

async function dryRunDatabase(session: Session, document: Document, created: Set<string>) {
  const { name } = document;
  const init = {
    params: { path: { id: name }, query: DRY_RUN },
    body: databaseBody(document.body),
  };
  const dryRun = await bodyOf(session.api.PUT('/api/v1/databases/{id}', init));
  if (!('valid' in dryRun)) throw new Error('the API ignored the dry run');
  assertValid(dryRun);
  const isNew = dryRun.operations.some(({ type }) => type === 'create' || type === 'recreate');
  if (isNew) created.add(name);
  const changes = [
    ...dryRun.operations.map(
      ({ type, change }) => `${type}: ${formatFields(type === 'create' ? document.body : change)}`,
    ),
    formatFields(dryRun.settings),
  ].filter(Boolean);
  const result = changes.length === 0 ? 'unchanged' : `would be ${isNew ? 'created' : 'updated'}`;
  const lines = [
    `database ${formatIdentifier(name)} ${result}`,
    ...changes.map((change) => `  ${change}`),
  ];
  return { data: { database: name, ...dryRun }, names: [`database/${name}`], lines };
}

async function dryRunDeployment(
  session: Session,
  { name, body }: Document,
  earlier: Earlier,
  isIgnored: (problem: Problem) => boolean,
): Promise<View> {
  const send = async (fields: object) => {
    const init = { params: { path: { id: name }, query: DRY_RUN }, body: deploymentBody(fields) };
    const response = await bodyOf(session.api.PUT('/api/v1/deployments/{id}', init));
    if (!('valid' in response)) throw new Error('the API ignored the dry run');
    return response;
  };
  const request = await fetchRequest(session, name);
  const namespace = request?.namespace ?? splitIdentifier(name).namespace;
  const isNew = (database: unknown) =>
    [String(database), `${String(database)}.${namespace}`].some((each) =>
      earlier.newDatabases.has(each),
    );
  let dryRun = await send(body);
  if (!dryRun.valid && earlier.newDatabases.size > 0) {
    // The API can't fill in variables from a database that the dry run hasn't created.
    const known = mapDatabaseVariables(body, (variable, database) =>
      isNew(database)
        ? {
            name: variable['name'],
            value: `(from the new database ${shortName(String(database))})`,
          }
        : variable,
    );
    dryRun = await send(known);
  }
  const problems = dryRun.problems.filter((each) => !isIgnored(each) && !isSolved(each, earlier));
  earlier.changes.set(name, dryRun.changes);
  // The API lists no changes for a document that it rejects.
  const verb = request === null ? 'created' : dryRun.valid ? 'updated' : 'changed';
  return dryRunView(name, verb, { ...dryRun, problems, valid: problems.length === 0 });
}

/** An earlier deployment can give up its address, or a part of the quota. */
function isSolved({ code, field, message }: Problem, earlier: Earlier): boolean {
  return [...earlier.changes].some(([identifier, changes]) =>
    changes.some(({ field: changed, before, after }) =>
      code === 'quota-exceeded'
        ? field === 'replicas' && changed === field && Number(after) < Number(before)
        : field === 'ingress.host' &&
          changed.startsWith('ingress') &&
          message.endsWith(`deployment ${identifier}`),
    ),
  );
}
