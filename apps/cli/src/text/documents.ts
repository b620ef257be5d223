/** The files of `apply` and `export`: the first field is kind and name, the rest the body of a PUT. */
import type { Schemas } from '@windlass/api-client';
import { isObject } from '@windlass/base';
import { parseAllDocuments } from 'yaml';
import { Failure, getRootMessage } from '../failure.ts';
import { readDocuments } from './yaml-values.ts';

export type Document = {
  readonly kind: 'deployment' | 'database';
  readonly name: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** Such as `shop.yaml, document 2`. */
  readonly location: string;
};

export function parseDocuments(file: string, text: string): Document[] {
  return parseAllDocuments(text, { merge: true, logLevel: 'error' }).flatMap((parsed, index) => {
    const location = `${file}, document ${index + 1}`;
    let items: readonly unknown[];
    try {
      if (parsed.errors[0] !== undefined) throw parsed.errors[0];
      items = readDocuments(parsed);
    } catch (error) {
      throw new Failure('usage', `${location}: ${getRootMessage(error).replace(/:?\n.*/s, '')}`);
    }
    return items.map((item) => toDocument(item, location));
  });
}

function toDocument(value: unknown, location: string): Document {
  const [[kind, name] = [], ...rest] = isObject(value) ? Object.entries(value) : [];
  if (kind !== 'deployment' && kind !== 'database') {
    const found = kind === undefined ? '' : `, not "${kind}"`;
    const expected = '"deployment: NAME" or "database: NAME"';
    throw new Failure('usage', `${location}: the first field must be ${expected}${found}.`);
  }
  if (typeof name !== 'string' || name === '') {
    throw new Failure('usage', `${location}: ${kind} must be a non-empty string.`);
  }
  return { kind, name, body: Object.fromEntries(rest), location };
}

/** Databases first. Rejects duplicates, which would overwrite each other in every run. */
export function orderDocuments(documents: readonly Document[]): Document[] {
  if (documents.length === 0) throw new Failure('usage', 'The files contain no documents.');
  const locations = new Map<string, string>();
  for (const { kind, name, location } of documents) {
    const first = locations.get(`${kind}/${name}`);
    if (first)
      throw new Failure('usage', `${location}: ${kind} ${name} is already defined in ${first}.`);
    locations.set(`${kind}/${name}`, location);
  }
  return ['database', 'deployment'].flatMap((each) =>
    documents.filter(({ kind }) => kind === each),
  );
}

/** Replaces each variable that names a database, in all containers. */
export function mapDatabaseVariables(
  container: object,
  change: (variable: Readonly<Record<string, unknown>>, database: unknown) => object,
): Record<string, unknown> {
  const changed: Record<string, unknown> = { ...container };
  const { env } = changed;
  if (Array.isArray(env)) {
    changed['env'] = env.map((variable: unknown) =>
      isObject(variable) && isObject(variable['database'])
        ? change(variable, variable['database']['name'])
        : variable,
    );
  }
  for (const name of ['containers', 'initContainers']) {
    const list = changed[name];
    if (!Array.isArray(list)) continue;
    changed[name] = list.map((each: unknown) =>
      isObject(each) ? mapDatabaseVariables(each, change) : each,
    );
  }
  return changed;
}

/** Omits the fields that operations set, and the hosts and Secrets of this region's databases. */
export function deploymentDocument(
  request: Pick<Schemas['DeploymentRequest'], 'identifier' | 'namespace' | 'spec'>,
): object {
  const { paused: _paused, restartedAt: _restartedAt, ...spec } = request.spec;
  const portable = mapDatabaseVariables(spec, ({ name, database }) => ({ name, database }));
  return { deployment: request.identifier, namespace: request.namespace, ...sortFields(portable) };
}

/** PostgreSQL sorts fields by their length. People look for the name first. */
function sortFields(fields: Readonly<Record<string, unknown>>): object {
  const first = ['name', 'image', 'replicas'].filter((name) => name in fields);
  const names = new Set([...first, ...Object.keys(fields).toSorted()]);
  return Object.fromEntries([...names].map((name) => [name, sortValue(fields[name])]));
}

function sortValue(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortValue);
  return isObject(value) ? sortFields(value) : value;
}

export function databaseDocument(database: Schemas['Database']): object {
  const { name, namespace, engine, deletionProtection, spec } = database;
  const { version, replicas, cpu, memory, storage, storageClass, config, backupSchedule } = spec;
  const fields = { version, replicas, cpu, memory, storage, storageClass, config, backupSchedule };
  const set = Object.entries(fields).filter(([, value]) => value !== null);
  return { database: name, namespace, engine, ...Object.fromEntries(set), deletionProtection };
}
