/** Three-way merge: applies a change to an object that others change too. */
import { isObject } from '@windlass/base';
import { applyMergePatch } from './spec.ts';

/** If a probe changes its kind, it is replaced as a whole: Kubernetes rejects a mix of two kinds. */
const probes: ReadonlySet<string> = new Set(['livenessProbe', 'readinessProbe', 'startupProbe']);
const probeKinds = ['httpGet', 'tcpSocket', 'exec', 'grpc'] as const;

/** Others can add items to these lists. The items are identified by their names. */
const listsByName: ReadonlySet<string> = new Set(['containers', 'volumes', 'imagePullSecrets']);

/**
 * The JSON Merge Patch (RFC 7396) that applies the differences between `before` and `after` to a live value, and
 * changes nothing else. Undefined: nothing to change.
 */
export function mergePatch(live: unknown, before: unknown, after: unknown, name = ''): unknown {
  if (isEqual(before, after)) return undefined;
  if (listsByName.has(name) && Array.isArray(live)) {
    const changed = changedList(live, itemsOf(before), itemsOf(after));
    return isEqual(live, changed) ? undefined : changed;
  }
  if (isObject(live) && isMap(before) && isMap(after) && isMergeable(name, [live, before, after])) {
    const names = new Set([...Object.keys(before ?? {}), ...Object.keys(after ?? {})]);
    const members = [...names].flatMap((member) => {
      const patch = mergePatch(live[member], before?.[member], after?.[member], member);
      return patch === undefined ? [] : [[member, patch] as const];
    });
    return members.length === 0 ? undefined : Object.fromEntries(members);
  }
  if (after === undefined) return live === undefined ? undefined : null;
  return exactPatch(live, after);
}

/** Whether the parts of the value can be changed one by one. */
function isMergeable(name: string, values: readonly (object | undefined)[]): boolean {
  // The parts of these depend on each other, so they are always set as a whole.
  if (name === 'strategy' || name === 'seccompProfile') return false;
  return !probes.has(name) || new Set(values.map(kindsOf)).size === 1;
}

function kindsOf(value: object = {}): string {
  return probeKinds.filter((kind) => kind in value).join();
}

type Named = { readonly [field: string]: unknown };

/** The live list with our changes. The items of others stay as they are. */
function changedList(
  live: readonly unknown[],
  before: readonly Named[],
  after: readonly Named[],
): readonly unknown[] {
  const find = (items: readonly Named[], item: unknown) =>
    items.find(({ name }) => isObject(item) && item['name'] === name);
  const kept = live.flatMap((item) => {
    const wanted = find(after, item);
    if (wanted === undefined) return find(before, item) === undefined ? [item] : [];
    const known = find(before, item);
    // The change sets the whole list, so it replaces the whole item.
    if (known === undefined) return [wanted];
    const patch = mergePatch(item, known, wanted);
    return [patch === undefined ? item : applyMergePatch(item, patch)];
  });
  return [...kept, ...after.filter((item) => find(live.filter(isObject), item) === undefined)];
}

/** The patch that turns the live value into exactly the wanted one. Undefined: nothing to change. */
export function exactPatch(live: unknown, wanted: unknown): unknown {
  if (isEqual(live, wanted)) return undefined;
  if (!isObject(live) || !isObject(wanted)) return wanted;
  const names = new Set([...Object.keys(live), ...Object.keys(wanted)]);
  const members = [...names].flatMap((name) => {
    const patch = name in wanted ? exactPatch(live[name], wanted[name]) : null;
    return patch === undefined ? [] : [[name, patch] as const];
  });
  return Object.fromEntries(members);
}

export function itemsOf(list: unknown): readonly Named[] {
  return Array.isArray(list) ? list.filter(isObject) : [];
}

function isMap(value: unknown): value is Record<string, unknown> | undefined {
  return value === undefined || isObject(value);
}

/** Compares as JSON: an undefined member counts as missing. */
function isEqual(left: unknown, right: unknown): boolean {
  if (Array.isArray(left) && Array.isArray(right)) {
    return left.length === right.length && left.every((item, at) => isEqual(item, right[at]));
  }
  if (!isObject(left) || !isObject(right)) return left === right;
  const names = new Set([...Object.keys(left), ...Object.keys(right)]);
  return [...names].every((name) => isEqual(left[name], right[name]));
}
