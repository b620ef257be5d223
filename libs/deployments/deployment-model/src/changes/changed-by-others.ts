/**
 * Detects spec fields that were changed outside of Windlass, for example with kubectl.
 *
 * A field counts as changed if another field manager owns it and its value differs. Both are
 * required, or every PUT would add a revision: webhooks change values without owning them, and the
 * tool that created an adopted Deployment still co-owns its unchanged fields.
 *
 * A removed field has no manager. So a field also counts if it has changed since the last revision
 * was applied. Changes that a webhook made during that write don't count.
 */
import { canonicalJson, isObject } from '@windlass/base';
import { type Fields, getMember, toFields } from '../pod/fields.ts';
import { readPod, toPod } from '../pod/index.ts';
import { findFilesName, listFilesMounts } from '../spec/files.ts';
import {
  annotationNames,
  readRolloutFields,
  specDefaults,
  toDeploymentSpec,
} from '../spec/index.ts';
import { reapply } from './plan-deployment.ts';

/** The state of a Deployment when a worker last read it. */
export type ObservedState = {
  readonly isMissing: boolean;
  /** Name of the main container. */
  readonly container: string;
  /** See `readPod`. Empty if it is unknown. */
  readonly running: object;
  /** `running` right after the last revision. Empty if it hasn't changed since. */
  readonly beforeEdits: object;
  /** The Deployment's own labels. Empty if it is adopted, because its spec only has pod labels. */
  readonly labels: Readonly<Record<string, string>>;
  /** Fields of other managers, such as `spec.template.spec.containers[name=web].image`. */
  readonly outsideFields: readonly string[];
};

/** Whether the Deployment was deleted or rolled back outside of Windlass. */
export function wasDeletedOrReverted({ isMissing, outsideFields }: ObservedState): boolean {
  return isMissing || outsideFields.includes(`metadata.annotations.${annotationNames.revision}`);
}

/** Whether one of these fields was changed or removed in the cluster since the last revision. */
export function wasEdited(fields: Fields, seen: ObservedState): boolean {
  if (Object.keys(seen.beforeEdits).length === 0) return false;
  if ('files' in fields && toFilesKey(seen.running) !== toFilesKey(seen.beforeEdits)) return true;
  const [now, next] = predict(fields, seen).map((spec) => ({
    ...readPod(toFields(spec['template']), seen.container),
    ...readRolloutFields(spec),
  }));
  return differsFromBoth(next, seen.beforeEdits, now);
}

function toFilesKey(running: object): string {
  const pod = toPod({ ...running }, '');
  return canonicalJson([findFilesName(pod) ?? null, listFilesMounts(pod, '')]);
}

/** Whether the live value differs from both others. Compares objects by field, and lists whole. */
function differsFromBoth(desired: unknown, before: unknown, now: unknown): boolean {
  if (!isObject(desired)) {
    return [desired, before].every((value) => canonicalJson(value) !== canonicalJson(now));
  }
  return Object.keys({ ...desired, ...toFields(now) }).some((name) =>
    differsFromBoth(getMember(desired, name), getMember(before, name), getMember(now, name)),
  );
}

/** Whether setting these fields would overwrite a value that another manager owns. */
export function isChangedByOthers(fields: Fields, seen: ObservedState): boolean {
  const { labels, outsideFields } = seen;
  if (outsideFields.length === 0) return false;
  const [now, next] = predict(fields, seen);
  const nextLabels = Object.entries(labels).map(([name, old]) => [
    name,
    getMember(fields['labels'], name) ?? old,
  ]);
  const before = { metadata: { labels }, spec: now };
  const after = { metadata: { labels: Object.fromEntries(nextLabels) }, spec: next };
  return outsideFields.some(
    (path) =>
      canonicalJson(getValueAt(before, `.${path}`)) !==
      canonicalJson(getValueAt(after, `.${path}`)),
  );
}

/** Returns the Deployment's current `spec`, and its `spec` after applying the fields. */
function predict(fields: Fields, { container, running }: ObservedState) {
  const now = toDeploymentSpec({ ...specDefaults, ...running }, container);
  return [now, reapply(now, fields, container)];
}

/** @param path such as `.ports[containerPort=80,protocol=TCP].name` */
function getValueAt(value: unknown, path: string): unknown {
  if (path === '') return value;
  if (Array.isArray(value)) {
    const [selector, keys] = /^\[(.*?)\](?=\.|$)/.exec(path) ?? [];
    if (selector === undefined || keys === undefined) return undefined;
    const item: unknown = value.find((each) => hasKeys(each, keys.split(',')));
    return getValueAt(item, path.slice(selector.length));
  }
  if (!isObject(value)) return undefined;
  // Label keys can contain dots, so take the longest key that matches.
  const [name] = Object.keys(value)
    .filter(
      (each) => path.startsWith(`.${each}`) && /^(?:[.[]|$)/.test(path.slice(each.length + 1)),
    )
    .toSorted((left, right) => right.length - left.length);
  return name === undefined ? undefined : getValueAt(value[name], path.slice(name.length + 1));
}

function hasKeys(item: unknown, keys: readonly string[]): boolean {
  const members = isObject(item) ? Object.entries(item) : [];
  return keys.every((key) => members.some(([name, value]) => `${name}=${String(value)}` === key));
}
