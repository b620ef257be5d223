/**
 * The files of `apply` and `export`. A document's first field has its kind and name, and the rest
 * is the body of a PUT.
 */
import type { GetValue, Schemas } from '@windlass/api-client';
import { isObject } from '@windlass/base';
import { formatIdentifier, shortName } from '@windlass/team-model';
import type { Document as YamlDocument } from 'yaml';
import { FAILURES_MAX, Failure, getRootMessage, throwIfAny } from '../failure.ts';
import { suggestDocuments } from './mistakes.ts';
import { addUsage, parseYaml, YamlProblem, type YamlUsage } from './yaml-limits.ts';
import { type Item, readDocuments, type Unset } from './yaml-values.ts';

export type Document = {
  readonly kind: 'deployment' | 'database';
  readonly name: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** Such as `shop.yaml, document 2`. */
  readonly location: string;
  readonly unset?: readonly Unset[];
  /** The path, as the user has written it. */
  readonly file?: string;
  /** The placeholders in the names of that file's deployments. */
  readonly nameKeys?: readonly string[];
};

/** @param usage that of the command's earlier files */
export function parseDocuments(
  file: string,
  text: string,
  getValue: GetValue = () => undefined,
  usage: YamlUsage = { nodes: 0, length: 0 },
): Document[] {
  const results: (Document | Failure)[][] = [];
  let failed = 0;
  try {
    for (const parsed of parseYaml(text)) {
      addUsage(usage, parsed, getValue);
      const location = `${file}, document ${results.length + 1}`;
      const found = toDocuments(parsed, location, text, getValue);
      results.push(found);
      failed += found.filter((each) => each instanceof Failure).length;
      if (failed > FAILURES_MAX) break;
    }
  } catch (error) {
    if (!(error instanceof YamlProblem)) throw error;
    results.push([
      new Failure('usage', `${file}: ${error.message}, ${describePlace(text, error.offset)}.`),
    ]);
  }
  throwIfAny(results.flat().filter((each) => each instanceof Failure));
  return results.flat().filter((each) => 'kind' in each);
}

function toDocuments(parsed: YamlDocument, location: string, text: string, getValue: GetValue) {
  const [error] = parsed.errors;
  if (error !== undefined) {
    const isNearPlaceholder = text
      .slice(Math.max(0, error.pos[0] - 40), error.pos[1] + 40)
      .includes('${');
    const needsQuotes = isNearPlaceholder && error.message.includes('flow');
    const notes = needsQuotes ? [`Put quotes around a value with \${NAME}.`] : [];
    const detail = `${location}: ${error.message} ${describePlace(text, error.pos[0])}`;
    return [new Failure('usage', detail, { notes })];
  }
  try {
    const { items, isList } = readDocuments(parsed, getValue);
    return items.map((item, place) =>
      toDocument(item, isList ? `${location}, item ${place + 1}` : location),
    );
  } catch (thrown) {
    return [new Failure('usage', `${location}: ${getRootMessage(thrown)}`)];
  }
}

function describePlace(text: string, offset: number): string {
  const before = text.slice(0, offset);
  const line = before.matchAll(/\n/g).reduce((count) => count + 1, 1);
  return `at line ${line}, column ${offset - before.lastIndexOf('\n')}`;
}

function toDocument({ value, unset }: Item, location: string): Document | Failure {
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
    ...(unset.length > 0 && { unset }),
  };
}

/** Only changes the type. The API checks the fields, and reports each invalid one. */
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

/** @param later the keys that get their values afterwards. @throws Failure if a --set was forgotten */
export function assertAllSet(documents: readonly Document[], later: readonly string[] = []): void {
  const failures = documents.flatMap(({ location, unset = [] }) => {
    const errors = unset
      .filter(({ placeholder }) => !later.some((key) => placeholder === `\${${key}}`))
      .slice(0, FAILURES_MAX)
      .map(({ field, placeholder }) => ({
        field,
        message: `contains ${placeholder}. ${adviseOnPlaceholder(placeholder)} To keep the text, write $${placeholder}.`,
      }));
    return errors.length > 0
      ? new Failure('usage', `${location}: A placeholder has no value.`, { errors })
      : [];
  });
  throwIfAny(failures);
}

function adviseOnPlaceholder(placeholder: string): string {
  const [key = '', fallback] = placeholder.slice(2, -1).split(':');
  const withoutDefault = fallback === undefined ? '' : `write \${${key}} and `;
  return `To replace it, ${withoutDefault}add --set ${key}=VALUE.`;
}

/** Warnings about the others. In a variable, a name with a dot is for the program, such as Spring. */
export function findPlaceholders(body: Document['body']): { message: string }[] {
  const containers = listObjects(body, body['containers'], body['initContainers']);
  const anyName = /\$\{[\w.-]+(?::[^}]{0,200})?\}/g;
  const lowerCaseName = /\$\{[a-z][\w-]*\}/g;
  const values = containers.flatMap(({ image, env, ingress }) => [
    ['An image', image, anyName] as const,
    ['A host', listAddresses(ingress), anyName] as const,
    ...listObjects(env).map(
      ({ name, value }) => [`The variable ${String(name)}`, value, lowerCaseName] as const,
    ),
  ]);
  return values.flatMap(([place, value, pattern]) =>
    [...new Set(JSON.stringify(value ?? '').match(pattern))].map((placeholder) => ({
      message: `${place} still contains ${placeholder}. ${adviseOnPlaceholder(placeholder)}`,
    })),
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
  const hasChosenReplication =
    (spec.synchronous && !spec.synchronousByDefault) || spec.synchronousDeclined;
  const hasDeclinedBackups = backupSchedule === null && spec.backupsDeclined;
  return {
    database: shortName(name),
    namespace,
    engine,
    ...Object.fromEntries(set),
    ...(hasChosenReplication && { synchronous: spec.synchronous }),
    ...(spec.readOnlyLogin && { readOnlyLogin: true }),
    ...(spec.extensions.length > 0 && { extensions: spec.extensions }),
    ...(hasDeclinedBackups && { backupSchedule }),
    ...(verifyEveryDays !== null && !hasDeclinedBackups && { verifyEveryDays }),
    deletionProtection,
  };
}
