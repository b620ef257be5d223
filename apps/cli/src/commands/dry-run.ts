/**
 * The dry runs of `apply`. The API checks one document at a time, so each request says what the
 * earlier documents would have changed. See ADR 0108.
 */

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
  /** What the API has returned last for each namespace. */
  readonly effects: Map<string, Schemas['DryRunEffects']>;
  /** Whether each new database starts empty, by its name. */
  readonly newDatabases: Map<string, boolean>;
  /** The new values of `readOnlyLogin`, by `name.namespace`. */
  readonly readOnlyLogins: Map<string, boolean>;
  /** The addresses that their deployments have now. No two documents use the same one. */
  readonly addresses: Set<string>;
};

/** A deployment, and what the dry run of its deletion has returned. */
export type Removal = {
  readonly request: Schemas['DeploymentRequest'];
  readonly effects: Schemas['DryRunEffects'] | undefined;
};

const DRY_RUN = { dryRun: 'server' } as const;

/** Finds the problems of all documents before the first one is changed. */
export async function checkFirst(
  session: Session,
  documents: readonly Document[],
  { wait, mustCheck }: WaitOptions & { readonly mustCheck?: boolean },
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
    if (mustCheck) throw error;
    // Dry runs need the cluster, but changes are accepted without it.
    if (documents.length === 1) return;
    const notes = ['Nothing was changed. To continue without checking the files, add --no-wait.'];
    if (wait) throw new Failure(error.code, error.message, { notes });
    session.out.note(`warning: The files were not checked first. ${error.message}`);
  }
}

/**
 * Call the result once for each document, in order.
 *
 * @param removals the deletions that come before the first document
 */
export function createDryRun(
  session: Session,
  removals: readonly Removal[] = [],
): (document: Document) => Promise<View> {
  const earlier: Earlier = {
    effects: mergeEffects(removals.flatMap(({ effects }) => effects ?? [])),
    newDatabases: new Map(),
    readOnlyLogins: new Map(),
    addresses: new Set(removals.flatMap(({ request }) => listAddresses(request.spec.ingress))),
  };
  return (document) =>
    (document.kind === 'database' ? dryRunDatabase : dryRunDeployment)(session, document, earlier);
}

/** The dry run of a deletion takes no `earlier`, so its effects are only its own. */
function mergeEffects(all: readonly Schemas['DryRunEffects'][]): Earlier['effects'] {
  const merged: Earlier['effects'] = new Map();
  for (const [namespace, group] of Map.groupBy(all, (each) => each.namespace)) {
    const sums = new Map<string, bigint>();
    for (const { resource, nanos } of group.flatMap((each) => each.quotaIncreases))
      sums.set(resource, (sums.get(resource) ?? 0n) + BigInt(nanos));
    merged.set(namespace, {
      namespace,
      claims: [],
      serviceAccounts: [],
      claimUsers: group.flatMap((each) => each.claimUsers),
      quotaIncreases: [...sums].map(([resource, sum]) => ({ resource, nanos: String(sum) })),
      usageChanges: group.flatMap((each) => each.usageChanges),
    });
  }
  return merged;
}

function toRequestField({ effects, newDatabases }: Earlier): Schemas['EarlierChanges'] {
  return {
    effects: [...effects.values()],
    newDatabases: [...newDatabases].map(([name, isEmpty]) => ({ name, isEmpty })),
  };
}

function keepEffects(earlier: Earlier, effects: Schemas['DryRunEffects'] | undefined): void {
  if (effects !== undefined) earlier.effects.set(effects.namespace, effects);
}

async function dryRunDatabase(session: Session, document: Document, earlier: Earlier) {
  const { name } = document;
  const body = databaseBody(document.body);
  const init = {
    params: { path: { id: name }, query: DRY_RUN },
    body: { earlier: toRequestField(earlier), ...body },
  };
  // If it is rejected, its deployments must not also report that it is missing.
  earlier.newDatabases.set(name, false);
  const response = await bodyOf(session.api.PUT('/api/v1/databases/{id}', init));
  if (!('valid' in response)) throw new Error('the API ignored the dry run');
  const { effects, ...dryRun } = response;
  assertValid(session, dryRun);
  keepEffects(earlier, effects);
  session.warn(name, dryRun.warnings, 'database');
  await warnIfArchiveEnds(session, name, body);
  const isNew = dryRun.operations.some(({ type }) => type === 'create' || type === 'recreate');
  if (!isNew) earlier.newDatabases.delete(name);
  const startsEmpty = dryRun.operations[0]?.type === 'create' && body.restore === undefined;
  if (startsEmpty) {
    // Its namespace is certain, and deployments in others won't find it by its plain name.
    const namespace = body.namespace ?? (await findNewNamespace(session, name));
    earlier.newDatabases.delete(name);
    const id = qualifyName(shortName(name), namespace);
    earlier.newDatabases.set(id, true);
    earlier.readOnlyLogins.set(id, body.readOnlyLogin ?? false);
  }
  await noteLoginChange(session, name, body, earlier);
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
    const init = {
      params: { path: { id: name }, query },
      body: { earlier: toRequestField(earlier), ...deploymentBody(fields) },
    };
    const response = await bodyOf(session.api.PUT('/api/v1/deployments/{id}', init));
    if (!('valid' in response)) throw new Error('the API ignored the dry run');
    return response;
  };
  const request = await fetchRequest(session, name);
  const known =
    earlier.readOnlyLogins.size === 0
      ? body
      : replaceNewLogins(
          session,
          body,
          request?.namespace ?? (await findNewNamespace(session, name)),
          earlier,
        );
  const { effects, ...response } = await send(known);
  const dryRun = isDeepStrictEqual(known, body) ? response : hideChanges(response);
  keepEffects(earlier, effects);
  const problems = dryRun.problems.filter((each) => !isSolved(each, body, earlier));
  const { warnings = [] } = dryRun;
  if (problems.length === 0)
    session.warn(name, [...warnings, ...suggestProbe(deploymentBody(body))]);
  for (const address of listAddresses(request?.spec.ingress)) earlier.addresses.add(address);
  const verb = chooseVerb(request === null, dryRun);
  return dryRunView(session, name, verb, {
    ...dryRun,
    problems,
    warnings,
    valid: problems.length === 0,
  });
}

/**
 * The API can't fill in variables from a read-only login that an existing database doesn't have yet.
 * The owner's login stands in, so that the other checks still see the same database.
 *
 * @throws Failure if a variable needs a read-only login that the earlier documents leave off
 */
function replaceNewLogins(
  session: Session,
  body: Document['body'],
  namespace: string,
  earlier: Earlier,
): Document['body'] {
  const problems: Problem[] = [];
  const known = mapDatabaseVariables(body, (variable, database) => {
    const ids = [database, `${database}.${namespace}`];
    const { readOnly, ...reference } = isObject(variable['database']) ? variable['database'] : {};
    const logins = readOnly === true ? ids.map((id) => earlier.readOnlyLogins.get(id)) : [];
    if (logins.includes(false)) {
      const message = `has ${String(variable['name'])} with readOnly, which needs readOnlyLogin: true in the database ${database}`;
      problems.push({ code: 'validation-failed', field: 'env', message });
    }
    const isNewDatabase = ids.some((id) => earlier.newDatabases.has(id));
    const isNewLogin = logins.includes(true) && !isNewDatabase;
    return isNewLogin ? { ...variable, database: reference } : variable;
  });
  assertValid(session, { problems });
  return known;
}

/** They would show the owner's Secret, which the deployment never gets. */
function hideChanges(dryRun: Schemas['DryRun']): Schemas['DryRun'] {
  return { ...dryRun, valid: false, changes: [], diff: [] };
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

/** An earlier deployment can give up its address. */
function isSolved({ code, field }: Problem, body: Document['body'], earlier: Earlier): boolean {
  const index =
    field === 'ingress.host' ? -1 : /^ingress\.aliases\[(\d+)\]$/.exec(field ?? '')?.[1];
  const address = listAddresses(body['ingress'])[Number(index) + 1] ?? '';
  return code === 'conflict' && earlier.addresses.has(address);
}
