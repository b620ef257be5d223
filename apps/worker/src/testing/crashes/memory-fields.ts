/**
 * Tracks who owns which field (`metadata.managedFields`) in the cluster in memory. A list counts as
 * one field, although the real server tracks the items of some lists. The status has no owners.
 */
import { isDeepStrictEqual } from 'node:util';
import { isObject } from '@windlass/base';
import { applyMergePatch } from '@windlass/deployment-model';
import type { KubeInput } from '@windlass/kube';
import type { FieldSet } from '@windlass/kube-model';

export type Write = {
  readonly fieldManager: string;
  readonly dryRun?: boolean;
  readonly subresource?: 'status';
  /** The body of a server-side apply. */
  readonly applied?: KubeInput;
};

type Path = readonly string[];

/**
 * A writer takes the fields that it changes from their owners. After an apply, it owns exactly the
 * applied fields. The same manager has one entry for its applies, and one for its other writes.
 */
export function withManagedFields(
  live: KubeInput | null,
  object: KubeInput,
  write: Write,
  time: string,
): KubeInput {
  const isChanged = (path: Path) => !isDeepStrictEqual(read(live, path), read(object, path));
  const entries = live?.metadata.managedFields ?? [];
  const operation = write.applied === undefined ? 'Update' : 'Apply';
  const own = findEntry(live, write.fieldManager, operation);
  const ownedBefore = toPaths(own?.fieldsV1 ?? {});
  const owned =
    write.applied === undefined
      ? listFields(object).filter((path) => isChanged(path) || includes(ownedBefore, path))
      : listFields(write.applied);
  const fieldsV1 = toFieldSet(owned);
  const isSame = !owned.some(isChanged) && isDeepStrictEqual(fieldsV1, own?.fieldsV1 ?? {});
  const newOwn = { manager: write.fieldManager, operation, time, fieldsV1 };

  const others = entries
    .filter((entry) => entry !== own)
    .map((entry) => {
      const kept = toPaths(entry.fieldsV1 ?? {}).filter((path) => !isChanged(path));
      return { ...entry, fieldsV1: toFieldSet(kept) };
    });
  const managedFields = [...others, isSame && own !== undefined ? own : newOwn]
    .filter((entry) => Object.keys(entry.fieldsV1 ?? {}).length > 0)
    .sort((a, b) => `${a.operation} ${a.manager}`.localeCompare(`${b.operation} ${b.manager}`));
  return { ...object, metadata: { ...object.metadata, managedFields } };
}

/** An apply removes the fields that its manager has applied before, unless others own them too. */
export function removeOmittedFields(live: KubeInput, { fieldManager, applied }: Write): unknown {
  const own = findEntry(live, fieldManager, 'Apply');
  const shared = (live.metadata.managedFields ?? [])
    .filter((entry) => entry !== own)
    .flatMap(({ fieldsV1 = {} }) => toPaths(fieldsV1));
  return toPaths(own?.fieldsV1 ?? {})
    .filter((path) => read(applied, path) === undefined && !includes(shared, path))
    .reduce<unknown>((object, path) => applyMergePatch(object, nest(path, null)), live);
}

function findEntry(object: KubeInput | null, manager: string, operation: string) {
  const entries = object?.metadata.managedFields ?? [];
  return entries.find((entry) => entry.manager === manager && entry.operation === operation);
}

/** The paths of the values that can have an owner. */
function listFields(object: KubeInput): readonly Path[] {
  const { apiVersion: _apiVersion, kind: _kind, status: _status, metadata, ...fields } = object;
  const { labels, annotations, finalizers, ownerReferences } = metadata;
  return listLeaves({ ...fields, metadata: { labels, annotations, finalizers, ownerReferences } });
}

function listLeaves(value: unknown): readonly Path[] {
  if (value === undefined) return [];
  if (!isObject(value)) return [[]];
  return Object.entries(value).flatMap(([name, member]) =>
    listLeaves(member).map((path) => [name, ...path]),
  );
}

function toFieldSet(paths: readonly Path[]): FieldSet {
  const branches = paths.map((path) => path.map((name) => `f:${name}`));
  return branches.reduce<unknown>(
    (set, path) => applyMergePatch(set, nest(path, {})),
    {},
  ) as FieldSet;
}

function toPaths(set: FieldSet): readonly Path[] {
  return Object.entries(set).flatMap(([key, members]) => {
    const name = key.slice('f:'.length);
    const isLeaf = Object.keys(members).length === 0;
    return isLeaf ? [[name]] : toPaths(members).map((path) => [name, ...path]);
  });
}

function includes(paths: readonly Path[], path: Path): boolean {
  return paths.some((other) => isDeepStrictEqual(other, path));
}

function nest(path: Path, leaf: unknown): unknown {
  return path.reduceRight((value, name) => ({ [name]: value }), leaf);
}

export function read(root: unknown, path: Path): unknown {
  return path.reduce((value, name) => (value as Record<string, unknown> | null)?.[name], root);
}
