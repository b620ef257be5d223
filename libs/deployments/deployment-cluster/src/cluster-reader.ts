/** The reads of the preflight check. Each is made once, and gives undefined without the permission. */
import {
  type ClaimUsers,
  type ObjectName,
  parseReservations,
  type Referenced,
  type Reservations,
  type StorageClasses,
  toClaimUsers,
} from '@windlass/deployment-model';
import {
  deployments,
  formatSelector,
  isDenied,
  type KubeClient,
  namespaces,
  persistentVolumes,
  pods,
  resourceQuotas,
  storageClasses,
} from '@windlass/kube';
import {
  findDefaultStorageClass,
  type KubeObject,
  type LabelSelector,
  type Pod,
  type ResourceQuota,
} from '@windlass/kube-model';
import { createIssuanceReader, type IssuanceReader } from './read-issuance.ts';
import { createReferenceReader, type ReferenceCache } from './read-references.ts';
import type { NamespaceScope } from './resources.ts';

/** By `KIND/NAME`. Null: it doesn't exist. */
type Objects = Map<string, Referenced | null | undefined>;

export type ClusterReader = {
  readonly readObjects: (names: readonly ObjectName[]) => Promise<Objects>;
  /** Unlike the others, this throws without the permission, so that nothing reserved gets through. */
  readonly readReservations: () => Promise<Reservations>;
  readonly readIssuance: IssuanceReader;
  readonly readClaimUsers: () => Promise<ClaimUsers | undefined>;
  readonly readStorageClasses: () => Promise<StorageClasses | undefined>;
  /** The class of each PersistentVolume. Empty if it has none. */
  readonly listVolumeClasses: () => Promise<readonly string[] | undefined>;
  readonly listQuotas: () => Promise<readonly ResourceQuota[] | undefined>;
  /** Without a selector, all pods of the namespace. */
  readonly listPods: (selector?: LabelSelector) => Promise<readonly Pod[] | undefined>;
};

export function createClusterReader(
  kube: Pick<KubeClient, 'get' | 'listAll' | 'listMetadata'>,
  scope: NamespaceScope,
  cache?: ReferenceCache,
): ClusterReader {
  const readReference = createReferenceReader(kube, scope, cache);
  const objects: Objects = new Map();
  const clusterScope = { ...scope, namespace: null };
  let reservations: Promise<Reservations> | undefined;
  return {
    readReservations: () => (reservations ??= readReservations(kube, scope)),
    readObjects: async (names) => {
      for (const each of names) {
        const key = `${each.kind}/${each.name}`;
        if (!objects.has(key)) objects.set(key, await readReference(each).catch(ignoreDenial));
      }
      return objects;
    },
    readIssuance: createIssuanceReader(kube, scope, cache ? 'namespace' : 'deployment'),
    readClaimUsers: readOnce(async () =>
      toClaimUsers((await kube.listAll(deployments, scope)).items),
    ),
    readStorageClasses: readOnce(async () =>
      toStorageClasses(await kube.listMetadata(storageClasses, clusterScope)),
    ),
    listVolumeClasses: readOnce(async () => {
      const { items } = await kube.listAll(persistentVolumes, clusterScope);
      return items.map(({ spec }) => spec?.storageClassName ?? '');
    }),
    listQuotas: readOnce(async () => (await kube.listAll(resourceQuotas, scope)).items),
    listPods: (selector) =>
      kube
        .listAll(pods, { ...scope, ...(selector && { labelSelector: formatSelector(selector) }) })
        .then(({ items }) => items, ignoreDenial),
  };
}

/** Windlass may list namespaces, but not get them. @throws KubeError */
export async function readReservations(
  kube: Pick<KubeClient, 'listMetadata'>,
  scope: NamespaceScope,
): Promise<Reservations> {
  const fieldSelector = `metadata.name=${scope.namespace}`;
  const [found] = await kube.listMetadata(namespaces, { ...scope, namespace: null, fieldSelector });
  return parseReservations(found?.metadata ?? {});
}

function readOnce<Value>(read: () => Promise<Value>): () => Promise<Value | undefined> {
  let result: Promise<Value | undefined> | undefined;
  return () => {
    result ??= read().catch(ignoreDenial);
    return result;
  };
}

/** Without the permission, the check continues. Other errors end the attempt, which is then repeated. */
function ignoreDenial(error: unknown): undefined {
  if (!isDenied(error)) throw error;
}

function toStorageClasses(objects: readonly KubeObject[]): StorageClasses {
  const names = objects.map(({ metadata }) => metadata.name ?? '');
  return { names, defaultName: findDefaultStorageClass(objects) ?? '' };
}
