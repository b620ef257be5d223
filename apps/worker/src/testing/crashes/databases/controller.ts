/** What the models of the operators share: plain access to one namespace, and its storage. */
import { isDeepStrictEqual } from 'node:util';
import { type ClusterObject, isLarger, type ObjectKind } from '@windlass/database-model';
import { persistentVolumeClaims, type Resource } from '@windlass/kube';
import type { KubeObject, PersistentVolumeClaim } from '@windlass/kube-model';
import type { MemoryCluster } from '../memory-cluster.ts';

const write = { fieldManager: 'controller' };
/** The storage provider accepts requests for more, but never delivers them. */
const capacityMax = '50Gi';

export type Controller = ReturnType<typeof createController>;

/** For one step. It reads the objects at the start, and after each of its own writes. */
export function createController(cluster: MemoryCluster, namespace: string) {
  const { kube } = cluster;
  const toKey = (object: KubeObject) => ({ namespace, name: getName(object) });
  let objects = cluster.listObjects();
  async function awaitWrite(sent: Promise<unknown>): Promise<void> {
    await sent;
    objects = cluster.listObjects();
  }
  function list<Kind extends KubeObject>({ kind }: Resource<Kind>): readonly Kind[] {
    return objects.filter((object): object is Kind => object.kind === kind);
  }
  function find<Kind extends KubeObject>(kind: Resource<Kind>, name: string): Kind | undefined {
    return list<Kind>(kind).find((object) => getName(object) === name);
  }
  return {
    list,
    find,
    /** Creates the object, unless it exists. */
    ensure: async (kind: ObjectKind, metadata: KubeObject['metadata'], fields: object = {}) => {
      if (find(kind, metadata.name ?? '') !== undefined) return;
      await awaitWrite(
        kube.create(kind, { ...fields, metadata: { ...metadata, namespace } }, write),
      );
    },
    patch: (kind: ObjectKind, object: KubeObject, patch: object) =>
      awaitWrite(kube.mergePatch(kind, toKey(object), patch, write)),
    setStatus: async (kind: ObjectKind, object: ClusterObject, value: object) => {
      if (isDeepStrictEqual(object.status, value)) return;
      const patch = [{ op: 'add', path: '/status', value }] as const;
      await awaitWrite(
        kube.jsonPatch(kind, toKey(object), patch, { ...write, subresource: 'status' }),
      );
    },
    remove: (kind: ObjectKind, object: KubeObject) => awaitWrite(kube.delete(kind, toKey(object))),
    setLog: (pod: string, log: string) => cluster.setPodLog({ namespace, name: pod }, log),
  };
}

export function getName({ metadata }: KubeObject): string {
  return metadata.name ?? '';
}

export function toOwners({ apiVersion = '', kind = '', metadata }: KubeObject) {
  return [{ apiVersion, kind, name: metadata.name ?? '', uid: metadata.uid ?? '' }];
}

export function toClaimSpec(storage: string): object {
  return { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } } };
}

export function getRequestedSize({ spec }: PersistentVolumeClaim): string {
  return spec?.resources?.requests?.storage ?? '0';
}

/** As both operators do, this only ever raises a request. */
export async function raiseClaims(api: Controller, storage: string): Promise<void> {
  for (const claim of api.list<PersistentVolumeClaim>(persistentVolumeClaims)) {
    if (isLarger(storage, getRequestedSize(claim)))
      await api.patch(persistentVolumeClaims, claim, toClaimSpec(storage));
  }
}

/** Binds and expands the volumes. */
export async function stepStorage(api: Controller): Promise<void> {
  for (const claim of api.list<PersistentVolumeClaim>(persistentVolumeClaims)) {
    const storage = getRequestedSize(claim);
    const isDue = isLarger(storage, claim.status?.capacity?.storage ?? '0');
    if (isDue && !isLarger(storage, capacityMax))
      await api.setStatus(persistentVolumeClaims, claim, { phase: 'Bound', capacity: { storage } });
  }
}

export function toPasswordData(): object {
  return { data: { password: btoa(crypto.randomUUID()) } };
}
