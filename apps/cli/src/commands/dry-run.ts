/** The dry runs of `apply`. The API checks one document at a time, against the current state. */

import { isDeepStrictEqual } from 'node:util';
import { bodyOf, mapDatabaseVariables, type Schemas } from '@windlass/api-client';
import { isObject, qualifyName, shortName, splitIdentifier } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { Failure, toFailure } from '../failure.ts';
import type { View } from '../output.ts';
import type { Session } from '../session.ts';
import {
  type Document,
  databaseBody,
  deploymentBody,
  formatDocument,
  listAddresses,
} from '../text/documents.ts';
import { formatFields } from '../text/lines.ts';
import { warnIfArchiveEnds } from './databases.ts';
import { assertValid, dryRunView } from './deployments.ts';
import { tryEach, withPlace } from './files.ts';
import { fetchDatabase, fetchRequest } from './names.ts';
import type { WaitOptions } from './wait.ts';

type Problem = Schemas['DryRun']['problems'][number];

/** What the documents so far would change. */
type Earlier = {
  readonly newDatabases: Set<string>;
  /** The new values of `readOnlyLogin`, by `name.namespace`. */
  readonly readOnlyLogins: Map<string, boolean>;
  /** The addresses that their deployments have now. No two documents use the same one. */
  readonly addresses: Set<string>;
  /** The volume claims and accounts that they create, as `KIND/NAME`. */
  readonly objects: Set<string>;
  scalesDown: boolean;
};

const DRY_RUN = { dryRun: 'server' } as const;

/** Finds the problems of all documents before the first one is changed. */
export async function checkFirst(
  session: Session,
  documents: readonly Document[],
  { wait }: WaitOptions,
  dryRun: (document: Document) => Promise<unknown>,
): Promise<void> {
  const check = (document: Document) =>
    dryRun(document).catch((error: unknown) => {
      // With `rbac.dryRun: false`, the cluster denies the API what it allows the workers.
      if (toFailure(error, null).code !== 'permission-missing') throw error;
    });
  try {
    for await (const _result of tryEach(documents, withPlace(session, check)));
  } catch (error) {
    if (!(error instanceof Failure) || error.exitCode !== ExitCode.TryAgain) throw error;
    // Dry runs need the cluster, but changes are accepted without it.
    if (documents.length === 1) return;
    const notes = ['Nothing was changed. To continue without checking the files, add --no-wait.'];
    if (wait) throw new Failure(error.code, error.message, { notes });
    session.out.note(`warning: The files were not checked first. ${error.message}`);
  }
}

/** Call the result once for each document, in order. */
export function createDryRun(session: Session): (document: Document) => Promise<View> {
  const earlier: Earlier = {
    newDatabases: new Set(),
    readOnlyLogins: new Map(),
    addresses: new Set(),
    objects: new Set(),
    scalesDown: false,
  };
  return (document) =>
    (document.kind === 'database' ? dryRunDatabase : dryRunDeployment)(session, document, earlier);
}

async function dryRunDatabase(session: Session, document: Document, earlier: Earlier) {
  const { name } = document;
  // If it is rejected, its deployments must not also report that it is missing.
  earlier.newDatabases.add(name);
  const init = {
    params: { path: { id: name }, query: DRY_RUN },
    body: databaseBody(document.body),
  };
  const dryRun = await bodyOf(session.api.PUT('/api/v1/databases/{id}', init));
  if (!('valid' in dryRun)) throw new Error('the API ignored the dry run');
  assertValid(session, dryRun);
  await warnIfArchiveEnds(session, name, init.body);
  const isNew = dryRun.operations.some(({ type }) => type === 'create' || type === 'recreate');
  if (!isNew) earlier.newDatabases.delete(name);
  const startsEmpty = dryRun.operations[0]?.type === 'create' && init.body.restore === undefined;
  if (startsEmpty) {
    // Its namespace is certain, and deployments in others won't find it by its plain name.
    const namespace = init.body.namespace ?? (await findNewNamespace(session, name));
    earlier.newDatabases.delete(name);
    const id = qualifyName(shortName(name), namespace);
    earlier.newDatabases.add(id);
    earlier.readOnlyLogins.set(id, init.body.readOnlyLogin ?? false);
  }
  await noteLoginChange(session, name, init.body, earlier);
  const changes = [
    ...dryRun.operations.map(
      ({ type, change }) => `${type}: ${formatFields(type === 'create' ? document.body : change)}`,
    ),
    formatFields(dryRun.settings),
  ].filter(Boolean);
  const result = changes.length === 0 ? 'unchanged' : `would be ${isNew ? 'created' : 'updated'}`;
  const lines = [
    `${formatDocument(document)} ${result}`,
    ...changes.map((change) => `  ${change}`),
  ];
  return { data: { database: name, ...dryRun }, names: [`database/${name}`], lines };
}

/** Compares with the applied spec, because an operation that is already queued isn't planned again. */
async function noteLoginChange(
  session: Session,
  name: string,
  { readOnlyLogin }: Schemas['PutDatabase'],
  earlier: Earlier,
): Promise<void> {
  if (readOnlyLogin === undefined) return;
  const database = await fetchDatabase(session, name);
  if (database === null || database.spec.readOnlyLogin === readOnlyLogin) return;
  earlier.readOnlyLogins.set(qualifyName(shortName(name), database.namespace), readOnlyLogin);
}

async function dryRunDeployment(session: Session, { name, body }: Document, earlier: Earlier) {
  const send = async (fields: object) => {
    const query = { ...DRY_RUN, ...session.risk };
    const init = { params: { path: { id: name }, query }, body: deploymentBody(fields) };
    const response = await bodyOf(session.api.PUT('/api/v1/deployments/{id}', init));
    if (!('valid' in response)) throw new Error('the API ignored the dry run');
    return response;
  };
  const request = await fetchRequest(session, name);
  let dryRun = await send(body);
  const mayUseNewDatabase = (!dryRun.valid || dryRun.warnings) && earlier.newDatabases.size > 0;
  if (mayUseNewDatabase || earlier.readOnlyLogins.size > 0) {
    const namespace = request?.namespace ?? (await findNewNamespace(session, name));
    const { known, usesNewLogin } = replaceNewVariables(session, body, namespace, earlier);
    if (!isDeepStrictEqual(known, body)) dryRun = await send(known);
    if (usesNewLogin) dryRun = hideChanges(dryRun);
  }
  const problems = dryRun.problems.filter((each) => !isSolved(each, body, earlier));
  const warnings = (dryRun.warnings ?? []).filter(({ field }) => !earlier.objects.has(field));
  if (problems.length === 0) {
    const spec = deploymentBody(body);
    session.warn(name, [...warnings, ...suggestProbe(spec)]);
    const creates = (kind: string) => dryRun.diff.some(({ object }) => object === kind);
    for (const claim of creates('PersistentVolumeClaim') ? (spec.volumeClaims ?? []) : [])
      earlier.objects.add(`PersistentVolumeClaim/${claim.name}`);
    if (creates('ServiceAccount')) earlier.objects.add(`ServiceAccount/${spec.serviceAccountName}`);
  }
  for (const address of listAddresses(request?.spec.ingress)) earlier.addresses.add(address);
  earlier.scalesDown ||= dryRun.changes.some(
    ({ field, before, after }) => countsReplicas(field) && Number(after) < Number(before),
  );
  const verb = chooseVerb(request === null, dryRun);
  return dryRunView(session, name, verb, {
    ...dryRun,
    problems,
    warnings,
    valid: problems.length === 0,
  });
}

/**
 * The API can't fill in variables from a database or a login that the dry run hasn't created. For a
 * login, the owner's stands in, so that the other checks still see the same database.
 *
 * @throws Failure if a variable needs a read-only login that the earlier documents leave off
 */
function replaceNewVariables(
  session: Session,
  body: Document['body'],
  namespace: string,
  earlier: Earlier,
) {
  const problems: Problem[] = [];
  let usesNewLogin = false;
  const known = mapDatabaseVariables(body, (variable, database) => {
    const ids = [database, `${database}.${namespace}`];
    const { readOnly, ...reference } = isObject(variable['database']) ? variable['database'] : {};
    const logins = readOnly === true ? ids.map((id) => earlier.readOnlyLogins.get(id)) : [];
    if (logins.includes(false)) {
      const message = `has ${String(variable['name'])} with readOnly, which needs readOnlyLogin: true in the database ${database}`;
      problems.push({ code: 'validation-failed', field: 'env', message });
    }
    if (ids.some((id) => earlier.newDatabases.has(id)))
      return { name: variable['name'], value: `(from the new database ${shortName(database)})` };
    if (!logins.includes(true)) return variable;
    usesNewLogin = true;
    return { ...variable, database: reference };
  });
  assertValid(session, { problems });
  return { known, usesNewLogin };
}

/** They would show the owner's Secret, which the deployment never gets. Later documents need the new objects. */
function hideChanges(dryRun: Schemas['DryRun']): Schemas['DryRun'] {
  const diff = dryRun.diff.filter(
    ({ object }) => object === 'PersistentVolumeClaim' || object === 'ServiceAccount',
  );
  return { ...dryRun, valid: false, changes: [], diff };
}

/** Where the API creates a resource with this identifier. */
async function findNewNamespace({ api }: Session, identifier: string): Promise<string> {
  return splitIdentifier(identifier).namespace ?? (await api.me()).defaultNamespace;
}

function chooseVerb(isNew: boolean, dryRun: Schemas['DryRun']): 'created' | 'updated' | 'changed' {
  if (isNew) return 'created';
  // The API lists no changes for a document that it rejects, so `updated` would read as unchanged.
  return dryRun.valid ? 'updated' : 'changed';
}

/** Only for `apply`, because the other commands can't add a probe. */
function suggestProbe(spec: Schemas['PutDeploymentRequest']) {
  const port = spec.service?.ports.find(({ protocol = 'TCP' }) => protocol === 'TCP');
  if (!port || [spec, ...(spec.containers ?? [])].some((each) => each.readinessProbe)) return [];
  const line = `readinessProbe: { tcpSocket: { port: ${port.targetPort ?? port.port} } }`;
  const message = `Without a readiness probe, pods that crash can replace all healthy ones. Add this line: ${line}`;
  return [{ message }];
}

function countsReplicas(field: string | null): boolean {
  return field === 'replicas' || field === 'autoscale.max';
}

/** An earlier deployment can create an object, or give up its address or a part of the quota. */
function isSolved({ code, field }: Problem, body: Document['body'], earlier: Earlier): boolean {
  if (code === 'unsafe-change') return earlier.objects.has(field ?? '');
  if (code === 'quota-exceeded') return countsReplicas(field) && earlier.scalesDown;
  const index =
    field === 'ingress.host' ? -1 : /^ingress\.aliases\[(\d+)\]$/.exec(field ?? '')?.[1];
  const address = listAddresses(body['ingress'])[Number(index) + 1] ?? '';
  return code === 'conflict' && earlier.addresses.has(address);
}
