/** The reads of the preflight check. Each is made once, and gives undefined without the permission. */
import {
  type ClaimUsers,
  formatGateway,
  type IngressClasses,
  listStoreSecrets,
  type ObjectName,
  parseReservations,
  type Referenced,
  type Reservations,
  type StorageClasses,
  toClaimUsers,
} from '@windlass/deployment-model';
import {
  deployments,
  findNamespace,
  formatSelector,
  gateways,
  ingressClasses,
  isDenied,
  type KubeClient,
  KubeError,
  persistentVolumes,
  pods,
  type Resource,
  resourceQuotas,
  storageClasses,
} from '@windlass/kube';
import {
  findDefaultStorageClass,
  type Gateway,
  type GatewayName,
  type KubeObject,
  type LabelSelector,
  type Pod,
  type ResourceQuota,
} from '@windlass/kube-model';
import { createIssuanceReader, type IssuanceReader } from './read-issuance.ts';
import { createReferenceReader, type ReferenceCache } from './read-references.ts';
import { ignoreUnusedKind, type NamespaceScope } from './resources.ts';

/** By `KIND/NAME`. Null: it doesn't exist. */
type Objects = Map<string, Referenced | null | undefined>;

/** By `NAMESPACE/NAME`. Null: it doesn't exist. */
type Gateways = Map<string, Gateway | null | undefined>;

type BackupStore = KubeObject & { readonly spec?: unknown };

const backupStores: readonly Resource<BackupStore>[] = [
  {
    group: 'barmancloud.cnpg.io',
    version: 'v1',
    plural: 'objectstores',
    kind: 'ObjectStore',
    namespaced: true,
  },
  {
    group: 'storage.kubestash.com',
    version: 'v1alpha1',
    plural: 'backupstorages',
    kind: 'BackupStorage',
    namespaced: true,
  },
];

const databaseClusters: Resource = {
  group: 'postgresql.cnpg.io',
  version: 'v1',
  plural: 'clusters',
  kind: 'Cluster',
  namespaced: true,
};

export type ClusterReader = {
  readonly readObjects: (names: readonly ObjectName[]) => Promise<Objects>;
  /** Unlike the others, this throws without the permission, so that nothing reserved gets through. */
  readonly readReservations: () => Promise<Reservations>;
  /** The Secrets that the namespace's backup stores name. */
  readonly listStoreSecrets: () => Promise<readonly string[] | undefined>;
  /** The names of the namespace's Clusters of CloudNativePG, also of those that Windlass doesn't manage. */
  readonly listDatabaseClusters: () => Promise<readonly string[] | undefined>;
  readonly readIssuance: IssuanceReader;
  readonly readGateways: (names: readonly GatewayName[]) => Promise<Gateways>;
  readonly readIngressClasses: () => Promise<IngressClasses | undefined>;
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
  const knownGateways: Gateways = new Map();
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
    listStoreSecrets: readOnce(async () => {
      const lists = backupStores.map((kind) => kube.listAll(kind, scope).catch(ignoreUnusedKind));
      const stores = (await Promise.all(lists)).flatMap((list) => list?.items ?? []);
      return stores.flatMap(({ spec }) => listStoreSecrets(spec));
    }),
    listDatabaseClusters: readOnce(async () => {
      const found = await kube.listMetadata(databaseClusters, scope).catch(ignoreUnusedKind);
      return found?.map(({ metadata }) => metadata.name ?? '');
    }),
    readIssuance: createIssuanceReader(kube, scope, cache ? 'namespace' : 'deployment'),
    readGateways: async (names) => {
      for (const each of names) {
        const key = formatGateway(each);
        if (!knownGateways.has(key))
          knownGateways.set(key, await readGateway(kube, { ...scope, ...each }));
      }
      return knownGateways;
    },
    readIngressClasses: readOnce(async () =>
      toIngressClasses(await kube.listMetadata(ingressClasses, clusterScope)),
    ),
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

/** @throws KubeError */
async function readReservations(
  kube: Pick<KubeClient, 'listMetadata'>,
  scope: NamespaceScope,
): Promise<Reservations> {
  const found = await findNamespace(kube, scope);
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

/** Null also in a cluster without Gateway API. */
function readGateway(kube: Pick<KubeClient, 'get'>, key: NamespaceScope & GatewayName) {
  return kube
    .get(gateways, key)
    .catch((error: unknown) =>
      error instanceof KubeError && error.status === 404 ? null : ignoreDenial(error),
    );
}

function toIngressClasses(objects: readonly KubeObject[]): IngressClasses {
  const hasDefault = objects.some(
    ({ metadata }) =>
      metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true',
  );
  const names = objects.map(({ metadata }) => metadata.name ?? '');
  return { names, hasDefault };
}

function toStorageClasses(objects: readonly KubeObject[]): StorageClasses {
  const names = objects.map(({ metadata }) => metadata.name ?? '');
  return { names, defaultName: findDefaultStorageClass(objects) ?? '' };
}
