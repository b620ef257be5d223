/**
 * Describes what a revision changes, using the spec's field names. `diffManifests` does this for
 * Kubernetes objects.
 */
import { canonicalJson, compareText, formatCount, isObject } from '@windlass/base';
import type { ChangeSummary } from '@windlass/diagnosis';
import { getMember, split } from '../pod/fields.ts';
import type { EnvironmentVariable } from '../pod/index.ts';
import { sortFiles } from './files.ts';
import type { RestartCause } from './operation-change.ts';
import { isSameJson, sameIfEmpty } from './same-spec.ts';
import type { DeploymentSpec } from './types.ts';

export type SpecDifference = {
  /** Such as `image`, `env.DB_URL` or `resources.limits.memory`. */
  readonly field: string;
  /** Null if the field isn't set. For a file, it only describes the contents. */
  readonly before: string | null;
  readonly after: string | null;
};

/** A summary lists at most this many fields. */
const fieldsListedMax = 3;
/** Longer values would hide the rest of a summary. */
const valueLengthMax = 40;

/**
 * Sorted by how likely a field is to break a rollout, then by name.
 *
 * @param before null for a new deployment
 */
export function diffSpecs(
  before: DeploymentSpec | null,
  after: DeploymentSpec,
): readonly SpecDifference[] {
  // A page of the history compares many specs, and most of their fields are the same.
  const same = new Set(
    Object.keys(after).filter((name) =>
      isSameJson(getMember(before, name), getMember(after, name)),
    ),
  );
  const flattenChanged = (spec: DeploymentSpec | null) =>
    new Map(Object.entries(split(spec, same)[1]).flatMap(([name, value]) => flatten(value, name)));
  const old = flattenChanged(before);
  const next = flattenChanged(after);
  return [...new Set([...old.keys(), ...next.keys()])]
    .filter((field) => old.get(field) !== next.get(field))
    .sort((left, right) => rankField(left) - rankField(right) || compareText(left, right))
    .map((field) => ({ field, before: old.get(field) ?? null, after: next.get(field) ?? null }))
    .map((each) => (each.field.startsWith('files.') ? shortenFile(each) : each));
}

function rankField(field: string): number {
  if (field === 'image') return 0;
  if (field === 'release.command') return 1;
  return field.startsWith('jobs.') ? 3 : 2;
}

/** Only the first line that differs, such as `line 3: "port = 80"`, or the size of an added or removed file. */
function shortenFile({ field, before, after }: SpecDifference): SpecDifference {
  const [old = [], next = []] = [before, after].map((text) => text?.split(/(?<=\n)/));
  const at = [...old, null].findIndex((line, index) => line !== next[index]);
  const describe = (lines: readonly string[]) =>
    before === null || after === null
      ? formatCount(lines.length, 'line')
      : `line ${at + 1}: ${JSON.stringify((lines[at] ?? '').replace(/(?<=^.{80}).+/s, '…'))}`;
  return { field, before: before && describe(old), after: after && describe(next) };
}

/** Such as `image 1.9.2 -> 1.9.3, env DB_URL removed`. */
export function describeRevision(...revision: Parameters<typeof summarizeRevision>): string {
  const { action, fields, fieldsOmitted } = summarizeRevision(...revision);
  const more = fieldsOmitted > 0 ? ` and ${fieldsOmitted} more` : '';
  return [action, fields.map(toPhrase).join(', ') + more].filter(Boolean).join(': ');
}

const only = (action: string) => ({ action, fields: [], fieldsOmitted: 0 });

/**
 * Never includes the value of a variable.
 *
 * @param before the previously applied spec; null if there is none
 */
export function summarizeRevision(
  operation: string,
  before: DeploymentSpec | null,
  after: DeploymentSpec,
  restartCause: RestartCause | null = null,
): ChangeSummary {
  if (restartCause !== null)
    return only(`restarted, because ${describeRestartCause(restartCause)} changed`);
  const word = operationSummaries[operation];
  if (word !== undefined) return only(word);
  if (before === null) {
    return only(`${operation === 'ADOPT' ? 'adopted' : 'created'} with ${after.image}`);
  }
  const all = diffSpecs(before, after).filter(({ field }) => field !== 'restartedAt');
  const action = { ADOPT: 'adopted the live state', ROLLBACK: 'rolled back' }[operation] ?? null;
  if (all.length === 0) return only(`${action === null ? '' : `${action}: `}no spec changes`);
  const fields = all.slice(0, fieldsListedMax).map(summarizeField);
  return { action, fields, fieldsOmitted: all.length - fields.length };
}

const operationSummaries: Readonly<Record<string, string>> = {
  RESTART: 'restarted',
  PAUSE: 'paused',
  RESUME: 'resumed',
  DELETE: 'deleted',
  UNADOPT: 'unadopted and left running',
};

type FieldSummary = ChangeSummary['fields'][number];

function summarizeField({ field, before, after }: SpecDifference): FieldSummary {
  const name = field
    .replace(/(?<=^|^(?:initC|c)ontainers\.[^.]+\.)env\./, 'env ')
    .replace(/^files\./, 'file ');
  const type = getChangeType(before, after);
  if (field === 'image' && before !== null && after !== null) {
    const [old = before, next = after] = shortenImages(before, after);
    return { field, type, before: old, after: next };
  }
  const isShort = [before, after].every((value) => (value?.length ?? 0) <= valueLengthMax);
  if (name === field && isShort) return { field, type, before, after };
  return { field: name, type, before: null, after: null };
}

function getChangeType(before: string | null, after: string | null): FieldSummary['type'] {
  if (after === null) return 'removed';
  return before === null ? 'added' : 'changed';
}

function toPhrase({ field, type, before, after }: FieldSummary): string {
  if (after === null) return `${field} ${type}`;
  return before === null ? `${field} set to ${after}` : `${field} ${before} -> ${after}`;
}

/** Only the tags, if the rest is the same. Digests are cut to 12 digits, as Docker shows them. */
function shortenImages(before: string, after: string): readonly string[] {
  const images = [before, after].map((image) => image.replace(/(:[\da-f]{12})[\da-f]{52}$/, '$1'));
  const [name, otherName] = images.map((image) => /^(.*?[:@])[^/]*$/.exec(image)?.[1]);
  if (name === undefined || name !== otherName) return images;
  const tags = images.map((image) => image.slice(name.length));
  // Plain numbers would look like revisions.
  return tags.every((tag) => /^\d+$/.test(tag)) ? images : tags;
}

type Field = readonly [name: string, value: string];

/**
 * Flattens a spec to paths and values. Variables, jobs and sidecars are keyed by name. Init
 * containers keep their index, because they run in order.
 */
function flatten(value: unknown, path: string): readonly Field[] {
  const name = path.slice(path.lastIndexOf('.') + 1);
  if (name === 'env' && Array.isArray(value)) {
    return value.map((variable: EnvironmentVariable) => [
      `${path}.${variable.name}`,
      formatSource(variable),
    ]);
  }
  if (['jobs', 'containers', 'volumeClaims'].includes(path) && Array.isArray(value))
    return value.flatMap(({ name: key, ...rest }) => flatten(rest, `${path}.${key}`));
  if (path === 'files' && Array.isArray(value))
    return sortFiles(value).map((file) => [`files.${file.path}`, file.content]);
  if (typeof value === 'string') return [[path, value]];
  const isListOfObjects = Array.isArray(value) && value.some(isObject);
  if (!isListOfObjects && !isObject(value)) return [[path, JSON.stringify(value)]];
  const members = Object.entries(value);
  if (members.length === 0 && !sameIfEmpty.test(name)) return [[path, '{}']];
  return members.flatMap(([key, member]) => flatten(member, `${path}.${key}`));
}

function formatSource({ value = '', valueFrom, ...shorthand }: EnvironmentVariable): string {
  const { secretKeyRef, configMapKeyRef } = valueFrom ?? shorthand;
  if (secretKeyRef) return `secret ${secretKeyRef.name}/${secretKeyRef.key}`;
  if (configMapKeyRef) return `config map ${configMapKeyRef.name}/${configMapKeyRef.key}`;
  return valueFrom === undefined ? value : canonicalJson(valueFrom);
}

/** Such as `the secret shop`. */
export function describeRestartCause({ kind, name }: RestartCause): string {
  return kind === 'secret' ? `the secret ${name}` : `the password of database ${name}`;
}
