/** The objects of the cluster in memory, and the metadata that the server sets in each write. */
import { isDeepStrictEqual } from 'node:util';
import { type Clock, compareText, omitUndefined } from '@windlass/base';
import { KubeError, type KubeInput, type Resource } from '@windlass/kube';
import type { KubeObject, ObjectMeta } from '@windlass/kube-model';
import { type Write, withManagedFields } from './memory-fields.ts';

export type Key = { readonly namespace: string | null; readonly name: string };
type Entry = { readonly resource: Resource; readonly object: KubeInput };

/** The methods return the stored objects, which the caller must not change. */
export type MemoryStore = {
  readonly getVersion: () => string;
  readonly list: () => readonly Entry[];
  readonly find: (resource: Resource, key: Key) => KubeInput | null;
  readonly get: (resource: Resource, key: Key) => KubeInput;
  readonly create: (resource: Resource, input: KubeInput, write: Write) => KubeInput;
  readonly update: (
    resource: Resource,
    live: KubeInput,
    input: KubeInput,
    write: Write,
  ) => KubeInput;
  /** Returns the object if a finalizer delays its deletion. */
  readonly delete: (resource: Resource, live: KubeInput, dryRun: boolean) => KubeInput | null;
};

export function createMemoryStore(clock: Clock): MemoryStore {
  const entries = new Map<string, Entry>();
  let version = 1;
  let creations = 0;
  const now = () => new Date(clock.nowMs()).toISOString().replace(/\.\d+Z$/, 'Z');
  const find = (resource: Resource, key: Key) => entries.get(toId(resource, key))?.object ?? null;

  const save = (resource: Resource, input: KubeInput, dryRun = false): KubeInput => {
    if (dryRun) return input;
    version += 1;
    const object = withMetadata(input, { resourceVersion: String(version) });
    const id = toId(resource, toKey(object));
    if (isGone(object)) entries.delete(id);
    else entries.set(id, { resource, object });
    return object;
  };

  return {
    getVersion: () => String(version),
    list: () => [...entries].sort(([a], [b]) => compareText(a, b)).map(([, entry]) => entry),
    find,
    get: (resource, key) => {
      const object = find(resource, key);
      if (object === null) throw toError(resource, key, 'NotFound');
      return object;
    },
    create: (resource, { status: _status, ...input }, write) => {
      creations += 1;
      const apiVersion = [resource.group, resource.version].filter(Boolean).join('/');
      const object = withMetadata(normalize({ ...input, apiVersion, kind: resource.kind }), {
        uid: `00000000-0000-4000-8000-${String(creations).padStart(12, '0')}`,
        creationTimestamp: now(),
        // In the core group, only pods have a generation, which we don't read.
        ...(resource.group === '' ? {} : { generation: 1 }),
      });
      return save(resource, withManagedFields(null, object, write, now()), write.dryRun);
    },
    update: (resource, live, input, write) => {
      checkPreconditions(resource, live, input);
      const object = withManagedFields(live, toUpdated(live, input, write), write, now());
      return isDeepStrictEqual(object, live) ? live : save(resource, object, write.dryRun);
    },
    delete: (resource, live, dryRun) => {
      if (live.metadata.deletionTimestamp !== undefined) return live;
      const deleted = withNextGeneration(withMetadata(live, { deletionTimestamp: now() }));
      const object = save(resource, deleted, dryRun);
      return isGone(object) ? null : object;
    },
  };
}

function checkPreconditions(resource: Resource, live: KubeObject, { metadata }: KubeObject): void {
  const { uid, resourceVersion } = metadata;
  if (resourceVersion && resourceVersion !== live.metadata.resourceVersion)
    throw toError(resource, toKey(live), 'Conflict');
  // Only a deletion treats the uid as a precondition. In a patch, it is an immutable field.
  if (uid && uid !== live.metadata.uid) throw toError(resource, toKey(live), 'Invalid');
}

/** A write changes either the status or the other fields. */
function toUpdated(live: KubeInput, input: KubeInput, { subresource }: Write): KubeInput {
  if (subresource === 'status') return { ...live, status: input['status'] };
  const { uid, resourceVersion } = live.metadata;
  const fields = {
    ...omitUndefined({ ...input, status: live['status'] }),
    metadata: input.metadata,
  };
  const object = withMetadata(normalize(fields), omitUndefined({ uid, resourceVersion }));
  const hasNewSpec = !isDeepStrictEqual(object['spec'], live['spec']);
  const hasNewAnnotations = !isDeepStrictEqual(
    object.metadata.annotations,
    live.metadata.annotations,
  );
  const isNewGeneration = hasNewSpec || (object.kind === 'Deployment' && hasNewAnnotations);
  return isNewGeneration ? withNextGeneration(object) : object;
}

/** Drops the empty maps and lists in the metadata, and moves a Secret's `stringData` to `data`. */
function normalize({ stringData, ...object }: KubeInput): KubeInput {
  const isEmpty = (value: unknown) => Object.keys(value ?? {}).length === 0;
  const metadata = Object.fromEntries(
    Object.entries(object.metadata).filter(
      ([, value]) => typeof value !== 'object' || !isEmpty(value),
    ),
  );
  if (isEmpty(stringData)) return { ...object, metadata };
  const encoded = Object.entries(stringData as Record<string, string>).map(([name, text]) => [
    name,
    Buffer.from(text).toString('base64'),
  ]);
  const data = { ...(object['data'] as object), ...Object.fromEntries(encoded) };
  return { ...object, metadata, data };
}

function withNextGeneration(object: KubeInput): KubeInput {
  const { generation } = object.metadata;
  return generation === undefined ? object : withMetadata(object, { generation: generation + 1 });
}

function withMetadata(object: KubeInput, metadata: ObjectMeta): KubeInput {
  return { ...object, metadata: { ...object.metadata, ...metadata } };
}

function isGone({ metadata: { deletionTimestamp, finalizers = [] } }: KubeObject): boolean {
  return deletionTimestamp !== undefined && finalizers.length === 0;
}

export function toKey({ metadata: { namespace, name = '' } }: KubeObject): Key {
  return { namespace: namespace ?? null, name };
}

function toId({ kind, group }: Resource, { namespace, name }: Key): string {
  return `${kind}.${group} ${namespace}/${name}`;
}

const statuses = { NotFound: 404, AlreadyExists: 409, Conflict: 409, Invalid: 422 } as const;

export function toError(resource: Resource, key: Key, reason: keyof typeof statuses): KubeError {
  const operation = `${resource.plural} ${key.namespace}/${key.name}`;
  const message = `${operation}: ${reason}`;
  return new KubeError({ operation, status: statuses[reason], reason, message, about: 'object' });
}
