/** Finds the differences between two states of a Kubernetes object, for a dry run. */
import { isObject } from '@windlass/base';
import { isSameJson } from './same-spec.ts';

export type ManifestDifference = {
  /**
   * Such as `spec.template.spec.containers[name=web].image` or `metadata.labels["a.b/c"]`. List items
   * are identified by `name` if all of them have a unique one, otherwise by position.
   */
  readonly path: string;
  /** Null if absent. */
  readonly before: unknown;
  /** Null if absent. */
  readonly after: unknown;
};

/** Fields that change with every write, or that the cluster sets itself. */
const ignoredPaths: ReadonlySet<string> = new Set([
  'status',
  'metadata.managedFields',
  'metadata.resourceVersion',
  'metadata.generation',
  'metadata.uid',
  'metadata.creationTimestamp',
  'metadata.selfLink',
  'metadata.annotations["deployment.kubernetes.io/revision"]',
  'metadata.annotations["windlass.dev/revision"]',
  'metadata.annotations["windlass.dev/request"]',
  'metadata.annotations["windlass.dev/installation"]',
  'metadata.annotations["windlass.dev/min-ready-seconds"]',
]);

/**
 * The differences, sorted by path. An object that is added or removed as a whole is one difference;
 * null stands for an absent object.
 */
export function diffManifests(before: unknown, after: unknown): readonly ManifestDifference[] {
  const differences = compare('', before ?? null, after ?? null);
  return differences.sort((left, right) => (left.path < right.path ? -1 : 1));
}

function compare(path: string, before: unknown, after: unknown): ManifestDifference[] {
  // An object that was read from a list lacks its type.
  if (ignoredPaths.has(path) || path === 'apiVersion' || path === 'kind') return [];
  if (isSameJson(before, after)) return [];
  const byName = haveNames(before) && haveNames(after);
  const [old, next] = [listMembers(before, byName), listMembers(after, byName)];
  if (old === null || next === null || Array.isArray(before) !== Array.isArray(after)) {
    const [left, right] = [withoutIgnored(path, before), withoutIgnored(path, after)];
    return left === right ? [] : [{ path, before: left, after: right }];
  }
  return [...new Set([...old.keys(), ...next.keys()])].flatMap((segment) =>
    compare(join(path, segment), old.get(segment) ?? null, next.get(segment) ?? null),
  );
}

/** Removes the ignored fields from a value that exists on one side only. Null if nothing is left of it. */
function withoutIgnored(path: string, value: unknown): unknown {
  if (ignoredPaths.has(path)) return null;
  if (Array.isArray(value)) {
    return value.map((item, index) => withoutIgnored(`${path}[${index}]`, item));
  }
  if (!isObject(value)) return value;
  const kept = Object.entries(value)
    .map(([name, member]) => [name, withoutIgnored(join(path, toSegment(name)), member)] as const)
    .filter(([, member]) => member !== null);
  const emptied = kept.length === 0 && Object.keys(value).length > 0;
  return emptied ? null : Object.fromEntries(kept);
}

function toSegment(name: string): string {
  return /^[A-Za-z0-9_-]+$/.test(name) ? name : `[${JSON.stringify(name)}]`;
}

/** By path segment. Null if the value is neither an object nor a list. */
function listMembers(value: unknown, byName: boolean): Map<string, unknown> | null {
  if (Array.isArray(value)) {
    return new Map(
      value.map((item, index) => [byName ? `[name=${getName(item) ?? ''}]` : `[${index}]`, item]),
    );
  }
  if (!isObject(value)) return null;
  return new Map(Object.entries(value).map(([name, member]) => [toSegment(name), member]));
}

function haveNames(items: unknown): boolean {
  if (!Array.isArray(items)) return false;
  const names = items.map(getName);
  return names.every((name) => name !== null) && new Set(names).size === names.length;
}

function getName(item: unknown): string | null {
  return isObject(item) && typeof item['name'] === 'string' ? item['name'] : null;
}

function join(path: string, segment: string): string {
  return path === '' || segment.startsWith('[') ? `${path}${segment}` : `${path}.${segment}`;
}
