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
import { canonicalJson, isObject } from '@windlass/base';
import { type Fields, getMember, toFields } from '../pod/fields.ts';
import { readPod } from '../pod/index.ts';
import {
  annotationNames,
  type DeploymentSpec,
  readRolloutFields,
  specDefaults,
  toDeploymentSpec,
} from '../spec/index.ts';
import { reapply } from './plan-deployment.ts';

/** A Deployment as a worker has last read it. */
export type SeenDeployment = {
  readonly isMissing: boolean;
  /** Name of our container. */
  readonly container: string;
  /** See `readRunningFields`. Empty if it is unknown. */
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

/**
 * Whether somebody has changed or removed one of these fields since the last revision.
 *
 * @param last stands in for the fields that an earlier version hasn't read
 */
export function wasEdited(fields: Fields, last: DeploymentSpec, seen: SeenDeployment): boolean {
  if (Object.keys(seen.beforeEdits).length === 0) return false;
  const [now, next] = predict(fields, last, seen).map((spec) => ({
    ...readPod(toFields(spec['template']), seen.container),
    ...readRolloutFields(spec),
  }));
  return hasMovedAway(next, seen.beforeEdits, now);
}

/** As in a merge patch, objects count member by member, and lists as a whole. */
function hasMovedAway(desired: unknown, before: unknown, now: unknown): boolean {
  if (!isObject(desired)) {
    return [desired, before].every((value) => canonicalJson(value) !== canonicalJson(now));
  }
  return Object.keys({ ...desired, ...toFields(now) }).some((name) =>
    hasMovedAway(getMember(desired, name), getMember(before, name), getMember(now, name)),
  );
}

/** Whether setting these fields would overwrite a value that another manager owns. */
export function isChangedByOthers(
  fields: Fields,
  last: DeploymentSpec,
  seen: SeenDeployment,
): boolean {
  const { labels, outsideFields } = seen;
  if (outsideFields.length === 0) return false;
  const [now, next] = predict(fields, last, seen);
  const nextLabels = Object.entries(labels).map(([name, old]) => [
    name,
    getMember(fields['labels'], name) ?? old,
  ]);
  const before = { metadata: { labels }, spec: now };
  const after = { metadata: { labels: Object.fromEntries(nextLabels) }, spec: next };
  return outsideFields.some(
    (path) =>
      canonicalJson(valueAt(before, `.${path}`)) !== canonicalJson(valueAt(after, `.${path}`)),
  );
}

/** The `spec` of the Deployment as it is, and as the planner would leave it. */
function predict(fields: Fields, last: DeploymentSpec, { container, running }: SeenDeployment) {
  const all = 'containers' in running ? running : { ...last, ...running };
  const known = Object.entries(all).filter(([, value]) => value !== null);
  const now = toDeploymentSpec({ ...specDefaults, ...Object.fromEntries(known) }, container);
  return [now, reapply(now, fields, container)];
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
