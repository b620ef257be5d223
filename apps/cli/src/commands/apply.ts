/** `apply` and `export`. Read next: ../text/documents.ts. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { decodeText } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { Failure, getRootMessage, orNull, toFailure } from '../failure.ts';
import { toYaml, type View } from '../output.ts';
import type { Session } from '../session.ts';
import {
  type Document,
  databaseDocument,
  deploymentDocument,
  mapDatabaseVariables,
  orderDocuments,
  parseDocuments,
} from '../text/documents.ts';
import { formatFields } from '../text/lines.ts';
import { finishOperation } from './databases.ts';
import { assertValid, dryRunView } from './deployments.ts';
import { fetchDatabase, fetchRequest, notFound, splitName, withId } from './names.ts';
import { finish } from './rollout.ts';
import { timedOut, type WaitOptions } from './wait.ts';

export type ApplyOptions = WaitOptions & {
  readonly file: readonly string[];
  readonly dryRun?: true;
};

const READY_INTERVAL_MS = 1_000;
const DRY_RUN = { dryRun: 'server' } as const;

export async function apply(session: Session, options: ApplyOptions): Promise<void> {
  const read: Document[] = [];
  const files = (await Promise.all(options.file.map(listFiles))).flat();
  for (const file of files) {
    const text = await readText(session, file).catch((error: unknown) => {
      throw new Failure('usage', `Cannot read ${file}: ${getRootMessage(error)}`);
    });
    const source = file === '-' ? 'stdin' : file;
    const found = parseDocuments(source, text);
    if (found.length === 0 && files.length > 1)
      session.out.note(`warning: ${source} contains no documents.`);
    read.push(...found);
  }
  const documents = orderDocuments(read);
  if (!options.dryRun && documents.length > 1) await checkFields(session, documents);
  await session.out.printEach(applyEach(session, documents, options));
}

/** As in kubectl, a directory expands to its YAML and JSON files. */
async function listFiles(path: string): Promise<readonly string[]> {
  const names = path === '-' ? null : await readdir(path).catch(() => null);
  if (names === null) return [path];
  return names
    .filter((name) => /\.(?:ya?ml|json)$/.test(name))
    .toSorted()
    .map((name) => join(path, name));
}

async function readText({ io }: Session, file: string): Promise<string> {
  const bytes = await (file === '-' ? io.readStdin() : readFile(file));
  try {
    return decodeText(bytes, { fatal: true });
  } catch {
    throw new Error('save it as UTF-8 or UTF-16.');
  }
}

/**
 * Finds a misspelt field in the last document before the first one is applied. All other problems
 * are left to the real change, because an earlier document may solve them.
 */
async function checkFields({ api, advice }: Session, documents: readonly Document[]) {
  for (const { kind, name, body, location } of documents) {
    const params = { path: { id: name }, query: DRY_RUN };
    const call =
      kind === 'database'
        ? api.PUT('/api/v1/databases/{id}', { params, body: databaseBody(body) })
        : api.PUT('/api/v1/deployments/{id}', { params, body: deploymentBody(body) });
    const error = await call.then(
      () => null,
      (thrown: unknown) => toFailure(thrown, advice),
    );
    if (error?.exitCode === ExitCode.Usage) throw error.at(`${location} (${kind} ${name})`);
    // Dry runs need the cluster, but changes are accepted without it.
    if (error?.exitCode === ExitCode.TryAgain) return;
  }
}

async function* applyEach(session: Session, documents: Document[], options: ApplyOptions) {
  const hasDeployments = documents.some(({ kind }) => kind === 'deployment');
  const newDatabases = new Set<unknown>();
  for (const document of documents) {
    const { kind, name, location } = document;
    try {
      if (options.dryRun && kind === 'database') {
        yield await dryRunDatabase(session, document, newDatabases);
      } else if (options.dryRun) {
        yield await dryRunDeployment(session, document, newDatabases);
      } else if (kind === 'database') {
        const wait = options.wait || hasDeployments;
        yield await putDatabase(session, document, { ...options, wait });
        if (wait && (await waitUntilSettled(session, name, options)) === 'halted') {
          if (hasDeployments)
            throw new Failure('conflict', 'The database is halted. Resume it first.');
          session.out.note(`warning: database ${name} is halted.`);
        }
      } else {
        const change = await session.api.putDeployment(name, deploymentBody(document.body));
        yield await finish(session, change, options);
      }
    } catch (error) {
      throw toFailure(error, session.advice).at(`${location} (${kind} ${name})`);
    }
  }
}

// The API checks the fields, and reports each invalid one.
// oxlint-disable-next-line typescript/no-unsafe-type-assertion
const deploymentBody = (body: object) => body as Schemas['PutDeploymentRequest'];
// oxlint-disable-next-line typescript/no-unsafe-type-assertion
const databaseBody = (body: object) => body as Schemas['PutDatabase'];

async function putDatabase(session: Session, { name, body }: Document, options: WaitOptions) {
  const put = await session.api.putDatabase(name, databaseBody(body));
  const operations: Schemas['DatabaseOperation'][] = [];
  for (const each of put.operations) operations.push(await finishOperation(session, each, options));
  const steps = operations.map(({ type, status }) => `${type} ${status}`).join(', ');
  const result = steps === '' ? ` ${put.changed ? 'updated' : 'unchanged'}` : `: ${steps}`;
  const lines = [`database ${name}${result}`];
  return { data: { ...put, operations }, names: [`database/${name}`], lines };
}

/** An unchanged database may still not be ready. A degraded one counts as ready. */
async function waitUntilSettled(session: Session, name: string, options: WaitOptions) {
  const deadlineAtMs = performance.now() + options.timeout;
  for (let reported = ''; performance.now() < deadlineAtMs; await sleep(READY_INTERVAL_MS)) {
    const database = await fetchDatabase(session, name).catch((error: unknown) => {
      if (toFailure(error, session.advice).exitCode === ExitCode.TryAgain) return null;
      throw error;
    });
    const health = database?.healthStatus ?? 'unknown';
    if (health === 'healthy' || health === 'degraded' || health === 'halted') return health;
    if (health !== reported) session.out.note(`Waiting for database ${name} (${health})…`);
    reported = health;
  }
  throw timedOut(session, { kind: 'database', name }, options);
}

async function dryRunDatabase(session: Session, document: Document, created: Set<unknown>) {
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
  const lines = [`database ${name} ${result}`, ...changes.map((change) => `  ${change}`)];
  return { data: { database: name, ...dryRun }, names: [`database/${name}`], lines };
}

async function dryRunDeployment(
  session: Session,
  { name, body }: Document,
  newDatabases: ReadonlySet<unknown>,
): Promise<View> {
  // The API can't fill in variables from a database that the dry run hasn't created.
  const known = mapDatabaseVariables(body, (variable, database) =>
    newDatabases.has(database)
      ? { name: variable['name'], value: `(from the new database ${String(database)})` }
      : variable,
  );
  const init = { params: { path: { id: name }, query: DRY_RUN }, body: deploymentBody(known) };
  const dryRun = await bodyOf(session.api.PUT('/api/v1/deployments/{id}', init));
  if (!('valid' in dryRun)) throw new Error('the API ignored the dry run');
  const isNew = (await fetchRequest(session, name)) === null;
  return dryRunView(name, isNew ? 'created' : 'updated', dryRun);
}

async function fetchLiveSpec(session: Session, { identifier, spec }: Schemas['DeploymentRequest']) {
  const path = '/api/v1/deployments/{id}/export';
  const message = "is the stored one, because this version of the API can't export what runs";
  const found = await orNull(bodyOf(session.api.GET(path, withId(identifier))));
  for (const each of found?.warnings ?? [{ field: 'spec', message }])
    session.out.note(`warning: ${identifier}: ${each.field} ${each.message}.`);
  return found?.spec ?? spec;
}

/** A name without a kind exports both the database and the deployment, if both exist. */
export async function exportAll(session: Session, texts: readonly string[]): Promise<void> {
  const documents = new Map<string, object>();
  for (const text of texts) {
    const { kind, name } = splitName(text);
    const matches = (each: string) => kind === null || kind === each;
    const database = matches('database') ? await fetchDatabase(session, name) : null;
    const request = matches('deployment') ? await fetchRequest(session, name) : null;
    // Applying a deleted database would bring it back.
    const exists = database !== null && database.status !== 'deleted';
    if (!exists && request === null) throw notFound(kind ?? 'deployment or database', name);
    if (exists) documents.set(`database/${name}`, databaseDocument(database));
    if (request !== null) {
      const spec = await fetchLiveSpec(session, request);
      documents.set(`deployment/${name}`, deploymentDocument({ ...request, spec }));
    }
  }
  const items = [...documents.values()];
  const { io, out } = session;
  if (out.format === undefined || out.format === 'yaml') io.stdout(items.map(toYaml).join('---\n'));
  else out.print({ data: { items }, names: [...documents.keys()], lines: [] });
}
