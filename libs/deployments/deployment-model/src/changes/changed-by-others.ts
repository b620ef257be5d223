/**
 * Finds out whether others have changed fields of a spec in the cluster, for example with kubectl.
 *
 * A field counts if another manager owns it, and its value differs. One of the two isn't enough, or
 * every PUT would add a revision: a webhook changes values without owning them, and the tool that
 * created an adopted Deployment still owns the values that we share with it.
 *
 * Nobody owns a removed field. So a field also counts if it has changed since the last revision was
 * written. What a webhook did to that write is no such change.
 */
import { canonicalJson, isObject, parseQuantityNanos } from '@windlass/base';
import {
  annotationNames,
  applyMergePatch,
  type DeploymentSpec,
  nobody,
  readRolloutFields,
  readRunningFields,
  toDeployment,
} from '../spec/index.ts';

/** A Deployment as a worker has last read it. */
export type SeenDeployment = {
  readonly isMissing: boolean;
  /** Name of our container. */
  readonly container: string;
  /** Its fields in the form of a spec. Null: not set. Left out: not known. */
  readonly running: object;
  /** `running` right after the last revision. Empty if it hasn't changed since. */
  readonly beforeEdits: object;
  /** Of the Deployment itself. Empty if it is adopted: its spec only has the labels of the pods. */
  readonly labels: Readonly<Record<string, string>>;
  /** What other managers own, such as `spec.template.spec.containers[name=web].image`. */
  readonly outsideFields: readonly string[];
};

/** Whether somebody has deleted the Deployment, or has restored an older revision of it. */
export function wasLost({ isMissing, outsideFields }: SeenDeployment): boolean {
  return isMissing || outsideFields.includes(`metadata.annotations.${annotationNames.revision}`);
}

/** Whether somebody has changed or removed one of these fields since the last revision. */
export function wasEdited(fields: object, { beforeEdits, running }: SeenDeployment): boolean {
  return Object.entries(fields)
    .filter(([name]) => name in beforeEdits && name in running)
    .some(([name, wanted]) =>
      hasMovedAway(wanted, memberOf(beforeEdits, name), memberOf(running, name)),
    );
}

/** As in a merge patch, objects count member by member, and lists as a whole. */
function hasMovedAway(wanted: unknown, before: unknown, now: unknown): boolean {
  if (!isObject(wanted)) {
    return [wanted, before].every((value) => canonicalJson(value) !== canonicalJson(now));
  }
  return Object.entries(wanted).some(([name, member]) =>
    hasMovedAway(member, memberOf(before, name), memberOf(now, name)),
  );
}

function memberOf(value: unknown, name: string): unknown {
  return isObject(value) ? value[name] : undefined;
}

/**
 * Whether setting these fields would overwrite a change of somebody else.
 *
 * @param last stands in for what isn't known about the cluster
 */
export function isChangedByOthers(
  fields: Partial<DeploymentSpec>,
  last: DeploymentSpec,
  { container, running, labels, outsideFields }: SeenDeployment,
): boolean {
  if (outsideFields.length === 0) return false;
  const now = replaced(last, running);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only compared, never sent
  const next = applyMergePatch(now, fields) as DeploymentSpec;
  const nextLabels = Object.entries(labels).map(([name, old]) => [
    name,
    fields.labels?.[name] ?? old,
  ]);
  const before = { ...manifestOf(now, container), metadata: { labels } };
  const after = {
    ...manifestOf(next, container),
    metadata: { labels: Object.fromEntries(nextLabels) },
  };
  return outsideFields.some((path) => textAt(before, path) !== textAt(after, path));
}

/** Without the defaults of Kubernetes, so that it doesn't matter whether a spec names them. */
function manifestOf(spec: DeploymentSpec, container: string): object {
  const identity = { ...nobody, identifier: container };
  const written = toDeployment(spec, identity).spec;
  const read = { ...readRunningFields(written.template, container), ...readRolloutFields(written) };
  return toDeployment(replaced(spec, read), identity);
}

function replaced(spec: DeploymentSpec, fields: object): DeploymentSpec {
  const members = Object.entries({ ...spec, ...fields }).filter(([, value]) => value !== null);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only compared, never sent
  return Object.fromEntries(members) as DeploymentSpec;
}

/** Kubernetes writes the quantity 0.5 as 500m. */
const quantityPath = /\.resources\.(?:requests|limits)\.|\.sizeLimit$/;

function textAt(manifest: object, path: string): string {
  const value = valueAt(manifest, `.${path}`);
  const isQuantity = typeof value === 'string' && quantityPath.test(path);
  return isQuantity ? String(parseQuantityNanos(value)) : canonicalJson(value);
}

/** @param path of members and list items, such as `.ports[containerPort=80,protocol=TCP].name` */
function valueAt(value: unknown, path: string): unknown {
  if (path === '') return value;
  if (Array.isArray(value)) {
    const [selector, keys] = /^\[(.*?)\](?=\.|$)/.exec(path) ?? [];
    if (selector === undefined || keys === undefined) return undefined;
    const item: unknown = value.find((each) => hasKeys(each, keys.split(',')));
    return valueAt(item, path.slice(selector.length));
  }
  if (!isObject(value)) return undefined;
  // The names of labels can contain dots, so the longest name that fits is the right one.
  const [name] = Object.keys(value)
    .filter(
      (each) => path.startsWith(`.${each}`) && /^(?:[.[]|$)/.test(path.slice(each.length + 1)),
    )
    .toSorted((left, right) => right.length - left.length);
  return name === undefined ? undefined : valueAt(value[name], path.slice(name.length + 1));
}

function hasKeys(item: unknown, keys: readonly string[]): boolean {
  const members = isObject(item) ? Object.entries(item) : [];
  return keys.every((key) => members.some(([name, value]) => `${name}=${String(value)}` === key));
}
