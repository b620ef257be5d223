/**
 * A Kubernetes API server in memory, for tests that repeat a scenario hundreds of times.
 * memory-cluster.slow.test.ts compares it with the real server.
 *
 * It has no defaults, validation, admission or controllers, and every namespace accepts objects.
 * The test plays the controllers, and sets a status with `jsonPatch` and the subresource `status`.
 */
import { assert, type Clock, required } from '@windlass/base';
import { applyMergePatch } from '@windlass/deployment-model';
import type { KubeClient, KubeInput, Resource } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { removeOmittedFields } from './memory-fields.ts';
import { applyJsonPatch, isSelected, type Selection } from './memory-requests.ts';
import { createMemoryStore, type Key, type MemoryStore, toError, toKey } from './memory-store.ts';

export type MemoryCluster = {
  readonly kube: KubeClient;
  /** All objects, sorted by kind, namespace and name. */
  readonly listObjects: () => readonly KubeObject[];
  /** Deletes the objects whose owners are all gone, like the garbage collector of Kubernetes. */
  readonly collectGarbage: () => Promise<void>;
  readonly setPodLog: (pod: Key, text: string) => void;
};

type Options = {
  readonly clock: Clock;
  /** What `kube.serves` returns. Default: true for every kind. */
  readonly isServed?: (resource: Resource) => boolean;
};

export function createMemoryCluster({ clock, isServed = () => true }: Options): MemoryCluster {
  const store = createMemoryStore(clock);
  const podLogs = new Map<string, string>();
  const notModelled = (): never => {
    throw new Error('the cluster in memory does not have this method');
  };
  const kube: KubeClient = {
    ...createReadMethods(store),
    ...createWriteMethods(store),
    serves: async (resource) => isServed(resource),
    podLogs: async ({ namespace, name }) => ({
      text: podLogs.get(`${namespace}/${name}`) ?? '',
      cutLines: 0,
    }),
    followPodLogs: notModelled,
    openSocket: notModelled,
    getDocument: notModelled,
    version: notModelled,
    close: () => {},
    // Only watches use them.
    internals: {} as KubeClient['internals'],
  };
  return {
    kube,
    listObjects: () => store.list().map(({ object }) => structuredClone(object)),
    collectGarbage: async () => collectGarbage(store),
    setPodLog: ({ namespace, name }, text) => podLogs.set(`${namespace}/${name}`, text),
  };
}

function createReadMethods(
  store: MemoryStore,
): Pick<KubeClient, 'get' | 'list' | 'listAll' | 'listMetadata'> {
  /** There is only one page, whatever the limit. */
  const list = async <Kind extends KubeObject>(resource: Resource<Kind>, selection: Selection) => {
    const items = store
      .list()
      .filter((entry) => entry.resource.group === resource.group)
      .filter(({ object }) => object.kind === resource.kind && isSelected(object, selection))
      .map(({ object }) => copyAs(resource, object));
    return { items, resourceVersion: store.getVersion(), continue: null };
  };
  return {
    get: async (resource, key) => copyAs(resource, store.get(resource, key)),
    list,
    listAll: list,
    listMetadata: async (resource, selection) => {
      const { items } = await list(resource, selection);
      return items.map(({ metadata }) => ({ metadata }));
    },
  };
}

function createWriteMethods(
  store: MemoryStore,
): Pick<KubeClient, 'create' | 'apply' | 'mergePatch' | 'jsonPatch' | 'delete'> {
  return {
    create: async (resource, object, options) => {
      const key = toKey(object);
      if (store.find(resource, key) !== null) throw toError(resource, key, 'AlreadyExists');
      return copyAs(resource, store.create(resource, toJson(object), options));
    },
    apply: async (resource, object, options) => {
      assert(options.force === true, 'conflicts between field managers are not modelled');
      const key = toKey(object);
      const applied = toJson(object);
      const write = { ...options, applied };
      const live = store.find(resource, key);
      if (live === null) {
        if (object.metadata.uid) throw toError(resource, key, 'Conflict');
        return copyAs(resource, store.create(resource, applied, write));
      }
      if (options.mustNotExist) throw toError(resource, key, 'Conflict');
      const merged = applyMergePatch(removeOmittedFields(live, write), applied) as KubeInput;
      return copyAs(resource, store.update(resource, live, merged, write));
    },
    mergePatch: async (resource, key, patch, options) => {
      const live = store.get(resource, key);
      const merged = applyMergePatch(live, toJson(patch)) as KubeInput;
      return copyAs(resource, store.update(resource, live, merged, options));
    },
    jsonPatch: async (resource, key, operations, options) => {
      const live = store.get(resource, key);
      const patched = applyJsonPatch(live, toJson(operations));
      if (patched === null) throw toError(resource, key, 'Invalid');
      return copyAs(resource, store.update(resource, live, patched, options));
    },
    delete: async (resource, key, { preconditions = {}, propagationPolicy, dryRun } = {}) => {
      assert(propagationPolicy === undefined, 'only the default propagation is modelled');
      const live = store.get(resource, key);
      const { uid = live.metadata.uid, resourceVersion = live.metadata.resourceVersion } =
        preconditions;
      const isSame = uid === live.metadata.uid && resourceVersion === live.metadata.resourceVersion;
      if (!isSame) throw toError(resource, key, 'Conflict');
      return structuredClone(store.delete(resource, live, dryRun === true));
    },
  };
}

function collectGarbage(store: MemoryStore): void {
  const entries = store.list();
  const uids = new Set(entries.map(({ object }) => required(object.metadata.uid, 'the uid')));
  const garbage = entries.filter(({ object }) => {
    const { ownerReferences: owners = [], deletionTimestamp } = object.metadata;
    const isOrphan = owners.length > 0 && !owners.some(({ uid }) => uids.has(uid));
    return isOrphan && deletionTimestamp === undefined;
  });
  for (const { resource, object } of garbage) store.delete(resource, object, false);
  // The deleted objects may own others.
  if (garbage.length > 0) collectGarbage(store);
}

function copyAs<Kind extends KubeObject>(_resource: Resource<Kind>, object: KubeObject): Kind {
  return structuredClone(object) as Kind;
}

/** The value as it arrives at a server: without undefined members, and with dates as text. */
function toJson<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value));
}
