/**
 * The files of `apply` and `export`. A document's first field has its kind and name, and the rest
 * is the body of a PUT.
 */
import type { Schemas } from '@windlass/api-client';
import { isObject } from '@windlass/base';
import { formatIdentifier, shortName } from '@windlass/team-model';
import { parseAllDocuments } from 'yaml';
import { Failure, getRootMessage, throwIfAny } from '../failure.ts';
import { suggestDocuments } from './mistakes.ts';
import { type DocumentItems, type GetValue, readDocuments } from './yaml-values.ts';

export type Document = {
  readonly kind: 'deployment' | 'database';
  readonly name: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** Such as `shop.yaml, document 2`. */
  readonly location: string;
  /** The path, as the user has written it. */
  readonly file?: string;
  /** The placeholders in the names of that file's deployments. */
  readonly nameKeys?: readonly string[];
};

export function parseDocuments(
  file: string,
  text: string,
  getValue: GetValue = () => undefined,
): Document[] {
  const all = parseAllDocuments(text, { merge: true, logLevel: 'error' });
  const results = all.flatMap((parsed, index) => {
    const location = `${file}, document ${index + 1}`;
    let found: DocumentItems;
    try {
      if (parsed.errors[0] !== undefined) throw parsed.errors[0];
      found = readDocuments(parsed, getValue);
    } catch (error) {
      const cause = getRootMessage(error);
      const notes = /flow.*\$\{/s.test(cause) ? [`Put quotes around a value with \${NAME}.`] : [];
      return new Failure('usage', `${location}: ${cause.replace(/:?\n.*/s, '')}`, { notes });
    }
    return found.items.map((item, place) =>
      toDocument(item, found.isList ? `${location}, item ${place + 1}` : location),
    );
  });
  throwIfAny(results.filter((each) => each instanceof Failure));
  return results.filter((each) => 'kind' in each);
}

function toDocument(value: unknown, location: string): Document | Failure {
  const fields = isObject(value) ? Object.entries(value) : [];
  // A merge key can put other fields first.
  const first = fields.find(([key]) => key === 'deployment' || key === 'database') ?? fields[0];
  const [kind, name] = first ?? [];
  if (kind !== 'deployment' && kind !== 'database') {
    const found = kind === undefined ? '' : `, not "${kind}"`;
    const expected = '"deployment: NAME" or "database: NAME"';
    const detail = `${location}: the first field must be ${expected}${found}.`;
    return new Failure('usage', detail, { notes: suggestDocuments(value) });
  }
  if (typeof name !== 'string' || name === '') {
    return new Failure('usage', `${location}: ${kind} must be a non-empty string.`);
  }
  return {
    kind,
    name,
    body: Object.fromEntries(fields.filter((each) => each !== first)),
    location,
  };
}

/** Only changes the type. The API checks the fields, and reports each invalid one. */
export function deploymentBody(body: object): Schemas['PutDeploymentRequest'] {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the API checks it
  return body as Schemas['PutDeploymentRequest'];
}

/** Like `deploymentBody`, for a database. */
export function databaseBody(body: object): Schemas['PutDatabase'] {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the API checks it
  return body as Schemas['PutDatabase'];
}

export function formatDocument({ kind, name }: Document): string {
  return `${kind} ${formatIdentifier(name)}`;
}

/** Those of the host and the aliases, such as `shop.example.com/api`. */
function listAddresses(ingress: unknown): string[] {
  const { host, aliases = [], path = '/' } = isObject(ingress) ? ingress : {};
  const hosts = [host, aliases].flat().filter((each) => typeof each === 'string');
  return hosts.map((each) => each + String(path).replace(/(?<=.)\/$/, ''));
}

const listObjects = (...lists: unknown[]) => lists.flat().filter(isObject);

/** Such as `ENV`, for `deployment: web-${ENV}`. */
export function listNameKeys(text: string): string[] {
  const names = text.match(/\bdeployment["']?: *["']?[\w.${}-]+/g) ?? [];
  return names.flatMap((name) =>
    [...name.matchAll(/\$\{([\w.-]+)\}/g)].flatMap(([, key]) => key ?? []),
  );
}

/** Files and commands are left out, because a shell may replace their `${NAME}`. */
export function findPlaceholders(body: Document['body']): { message: string }[] {
  const containers = listObjects(body, body['containers'], body['initContainers']);
  const values = containers.flatMap(({ image, env, ingress }) => [
    ['An image', image],
    ['A host', listAddresses(ingress)],
    ...listObjects(env).map(({ name, value }) => [`The variable ${String(name)}`, value]),
  ]);
  return values.flatMap(([place, value]) =>
    [...JSON.stringify(value ?? '').matchAll(/\$\{([\w.-]+)(:[^}]*)?\}/g)].map(
      ([all, key, rest]) => ({
        message: `${String(place)} still contains ${all}. To replace it, ${rest ? `write \${${key}} and ` : ''}add --set ${key}=VALUE.`,
      }),
    ),
  );
}

/** Unlike the API, this can name both places. @throws Failure for a repeated name or address */
export function assertUnique(documents: readonly Document[]): void {
  if (documents.length === 0) throw new Failure('usage', 'The files contain no documents.');
  const locations = new Map<string, string>();
  for (const document of documents) {
    const { location, body } = document;
    // The API reports a host that one document repeats.
    const addresses = listAddresses(body['ingress']).map((address) => `the address ${address}`);
    for (const subject of new Set([formatDocument(document), ...addresses])) {
      const first = locations.get(subject);
      if (first)
        throw new Failure('usage', `${location}: ${subject} is already defined in ${first}.`);
      locations.set(subject, location);
    }
  }
}

export function databaseDocument(database: Schemas['Database']): object {
  const { name, namespace, engine, deletionProtection, verifyEveryDays, spec } = database;
  const { replicas, cpu, memory, storage, storageClass, config, backupSchedule } = spec;
  // Without a catalogue, the version is the image that the operator chose. It can't be requested.
  const version = /[:/]/.test(spec.version ?? '') ? null : spec.version;
  const fields = { version, replicas, cpu, memory, storage, storageClass, config, backupSchedule };
  // An adopted database may have no CPU or memory request.
  const set = Object.entries(fields).filter(([, value]) => value !== null && value !== '');
  const hasDeclinedBackups = backupSchedule === null && spec.backupsDeclined;
  return {
    database: shortName(name),
    namespace,
    engine,
    ...Object.fromEntries(set),
    ...((spec.synchronous || spec.synchronousDeclined) && { synchronous: spec.synchronous }),
    ...(spec.readOnlyLogin && { readOnlyLogin: true }),
    ...(spec.extensions.length > 0 && { extensions: spec.extensions }),
    ...(hasDeclinedBackups && { backupSchedule }),
    ...(verifyEveryDays !== null && !hasDeclinedBackups && { verifyEveryDays }),
    deletionProtection,
  };
}
