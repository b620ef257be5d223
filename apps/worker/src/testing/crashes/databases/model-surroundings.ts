/** A new cluster in memory for each run, with the model of an operator. */

import { cloudNativePgKinds, getDriver, isLarger, type Operator } from '@windlass/database-model';
import { type KubeClient, namespaces, persistentVolumeClaims, type Resource } from '@windlass/kube';
import type { KubeObject, PersistentVolumeClaim } from '@windlass/kube-model';
import { createMemoryCluster } from '../memory-cluster.ts';
import { type Key, toError } from '../memory-store.ts';
import type { VirtualTime } from '../virtual-time.ts';
import { type Cluster, stepCloudNativePg, toImage } from './cloudnative-pg-model.ts';
import { createController, getRequestedSize, stepStorage } from './controller.ts';
import { stepKubeDb } from './kubedb-model.ts';
import { type Surroundings, versions } from './world.ts';

/** Less than a lease, so that the worker after a crash first finds the database leased. */
const tickMs = 10_000;
export const storeName = 'windlass-backups';
const write = { fieldManager: 'admin', force: true };
const steps = { kubedb: stepKubeDb, 'cloudnative-pg': stepCloudNativePg };

export async function createModelSurroundings(
  time: VirtualTime,
  operator: Operator,
): Promise<Surroundings> {
  await time.advanceToMidnight();
  const { postgres, clock } = time;
  // All runs share one PostgreSQL, and each of them has its own day.
  const namespace = `run-${clock.nowMs()}`;
  const cluster = createMemoryCluster({ clock });
  const kube = withAdmission(cluster.kube);
  await kube.create(namespaces, { metadata: { name: namespace } }, write);
  await (operator === 'kubedb' ? installKubeDb(kube) : installCloudNativePg(kube, namespace));
  const isOfDatabase = ({ kind, metadata }: KubeObject) =>
    metadata.namespace === namespace && kind !== cloudNativePgKinds.stores.kind;
  return {
    postgres,
    clock,
    kube,
    namespace,
    listObjects: async () => cluster.listObjects().filter(isOfDatabase),
    tick: async () => {
      await cluster.collectGarbage();
      const api = createController(cluster, namespace);
      await steps[operator](api);
      await stepStorage(api);
      await cluster.collectGarbage();
      await time.advance(tickMs);
    },
  };
}

async function installKubeDb(kube: KubeClient): Promise<void> {
  const { catalogue } = getDriver('postgres', 'kubedb');
  for (const version of Object.values(versions.kubedb))
    await kube.apply(catalogue, { metadata: { name: version }, spec: { version } }, write);
}

/** What an administrator adds: the catalogue of versions, and a store for backups. */
export async function installCloudNativePg(kube: KubeClient, namespace: string): Promise<void> {
  const { catalogue } = getDriver('postgres', 'cloudnative-pg');
  const images = [16, 17].map((major) => ({ major, image: toImage(major) }));
  await kube.apply(catalogue, { metadata: { name: 'postgresql' }, spec: { images } }, write);
  const store = {
    metadata: { namespace, name: storeName },
    spec: { configuration: { destinationPath: 's3://backups' } },
  };
  await kube.apply(cloudNativePgKinds.stores, store, write);
}

/** Adds a rule of a real cluster: a volume can't shrink. */
function withAdmission(kube: KubeClient): KubeClient {
  async function admit(kind: Resource, key: Key, tryPatch: () => Promise<KubeObject>) {
    const canShrink = kind.kind === persistentVolumeClaims.kind || kind.kind === 'Cluster';
    if (!canShrink || !isShrinking(await kube.get(kind, key), await tryPatch())) return;
    throw toError(kind, key, 'Invalid');
  }
  return {
    ...kube,
    jsonPatch: async (kind, key, patch, options) => {
      await admit(kind, key, () => kube.jsonPatch(kind, key, patch, { ...options, dryRun: true }));
      return kube.jsonPatch(kind, key, patch, options);
    },
    mergePatch: async (kind, key, patch, options) => {
      await admit(kind, key, () => kube.mergePatch(kind, key, patch, { ...options, dryRun: true }));
      return kube.mergePatch(kind, key, patch, options);
    },
  };
}

function isShrinking(before: KubeObject, after: KubeObject): boolean {
  if (after.kind === 'Cluster') {
    const getSize = (cluster: KubeObject) => (cluster as Cluster).spec.storage.size;
    const isValidated = after.metadata.annotations?.['cnpg.io/validation'] !== 'disabled';
    return isValidated && isLarger(getSize(before), getSize(after));
  }
  // A request can be lowered while it stays above the capacity.
  const requested = getRequestedSize(after);
  const { status }: PersistentVolumeClaim = before;
  const isLowered = isLarger(getRequestedSize(before), requested);
  return isLowered && !isLarger(requested, status?.capacity?.storage ?? '0');
}
