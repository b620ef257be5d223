/** Finds the differences between two states of a Kubernetes object, for a dry run. */
import { isObject } from '@windlass/base';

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
]);

/**
 * The differences, sorted by path. An object that is added or removed as a whole is one difference;
 * null stands for an absent object.
 */
export function diffManifests(before: unknown, after: unknown): readonly ManifestDifference[] {
  const differences: ManifestDifference[] = [];
  compare('', before ?? null, after ?? null, differences);
  return differences.sort((left, right) => (left.path < right.path ? -1 : 1));
}

function compare(
  path: string,
  before: unknown,
  after: unknown,
  differences: ManifestDifference[],
): void {
  if (ignoredPaths.has(path)) return;
  const pairs = memberPairs(before, after);
  if (pairs === null) {
    const [left, right] = [withoutIgnored(path, before), withoutIgnored(path, after)];
    if (left !== right) differences.push({ path, before: left, after: right });
    return;
  }
  for (const [segment, left, right] of pairs) {
    compare(join(path, segment), left, right, differences);
  }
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

type Pair = readonly [segment: string, before: unknown, after: unknown];

/** The members of both sides by segment; null if the two can't be compared member by member. */
function memberPairs(before: unknown, after: unknown): readonly Pair[] | null {
  if (Array.isArray(before) && Array.isArray(after)) {
    const byName = haveNames(before) && haveNames(after);
    return toPairs(listMembers(before, byName), listMembers(after, byName));
  }
  if (isObject(before) && isObject(after)) {
    return toPairs(objectMembers(before), objectMembers(after));
  }
  return null;
}

function toPairs(left: Map<string, unknown>, right: Map<string, unknown>): readonly Pair[] {
  const segments = new Set([...left.keys(), ...right.keys()]);
  return Array.from(segments, (segment) => [
    segment,
    left.get(segment) ?? null,
    right.get(segment) ?? null,
  ]);
}

function objectMembers(value: Record<string, unknown>): Map<string, unknown> {
  return new Map(Object.entries(value).map(([name, member]) => [toSegment(name), member]));
}

function toSegment(name: string): string {
  return /^[A-Za-z0-9_-]+$/.test(name) ? name : `[${JSON.stringify(name)}]`;
}

function listMembers(items: readonly unknown[], byName: boolean): Map<string, unknown> {
  return new Map(
    items.map((item, index) => [byName ? `[name=${getName(item) ?? ''}]` : `[${index}]`, item]),
  );
}

function haveNames(items: readonly unknown[]): boolean {
  const names = items.map(getName);
  return names.every((name) => name !== null) && new Set(names).size === names.length;
}

function getName(item: unknown): string | null {
  return isObject(item) && typeof item['name'] === 'string' ? item['name'] : null;
}

function join(path: string, segment: string): string {
  return path === '' || segment.startsWith('[') ? `${path}${segment}` : `${path}.${segment}`;
}
