/** What the Barman Cloud plugin and its sidecar do to Kubernetes objects. No data is copied. */
import { required } from '@windlass/base';
import {
  findObject,
  type JsonPatchOperation,
  type KubeClient,
  pods,
  type Resource,
} from '@windlass/kube';
import type { KubeObject, Pod } from '@windlass/kube-model';
import { type Cluster, clusters, fieldManager, isBucketUnreachable, timestamp } from './cluster.ts';
import { asContainers } from './pod-status.ts';

export const pluginName = 'barman-cloud.cloudnative-pg.io';
const sidecarName = 'plugin-barman-cloud';

const backups: Resource = { ...clusters, plural: 'backups', kind: 'Backup' };
const stores: Resource = {
  group: 'barmancloud.cnpg.io',
  version: 'v1',
  plural: 'objectstores',
  kind: 'ObjectStore',
  namespaced: true,
};

/** With this store, new databases in the namespace `default` are backed up. */
export async function createStore(kube: KubeClient): Promise<void> {
  const store = {
    metadata: { namespace: 'default', name: 'windlass-backups' },
    spec: { retentionPolicy: '14d', configuration: { destinationPath: 's3://stand-in/default' } },
  };
  await kube.apply(stores, store, { fieldManager, force: true });
}

/** While a store is missing, the plugin stops the operator from reconciling the cluster. */
export async function hasStores(kube: KubeClient, { metadata, spec }: Cluster): Promise<boolean> {
  const namespace = required(metadata.namespace, "the cluster's namespace");
  const sources = (spec?.externalClusters ?? []).map(({ plugin }) => plugin);
  for (const plugin of [...(spec?.plugins ?? []), ...sources]) {
    const name = plugin?.parameters?.barmanObjectName;
    if (name && (await findObject(kube, stores, { namespace, name })) === null) return false;
  }
  return true;
}

/** The patch for a pod of this cluster. The operator replaces pods that differ from the result. */
export function addSidecar({ spec }: Cluster, pod: Pod): readonly JsonPatchOperation[] {
  // The operator asks twice: when it plans the pod, and when it creates it.
  const hasSidecar = asContainers(pod.spec?.['initContainers']).some(
    ({ name }) => name === sidecarName,
  );
  if (!spec?.plugins?.length || hasSidecar) return [];
  const value = { name: sidecarName, image: sidecarName, restartPolicy: 'Always' };
  return [{ op: 'add', path: '/spec/initContainers/-', value }];
}

/** Writes the result of a backup. Returns false if the backup must wait for the primary. */
export async function completeBackup(
  kube: KubeClient,
  cluster: Cluster,
  backup: KubeObject,
): Promise<boolean> {
  const namespace = required(backup.metadata.namespace, "the backup's namespace");
  const name = required(backup.metadata.name, "the backup's name");
  const primary = cluster.status?.currentPrimary;
  const pod = primary ? await findObject(kube, pods, { namespace, name: primary }) : null;
  if (pod?.status?.phase !== 'Running') return false;
  const hasSidecar = pod.status.initContainerStatuses?.some((each) => each.name === sidecarName);
  const value = hasSidecar
    ? buildResult(cluster)
    : { phase: 'failed', error: `requested plugin is not available: ${pluginName}` };
  const write = { fieldManager, subresource: 'status' } as const;
  await kube.jsonPatch(
    backups,
    { namespace, name },
    [{ op: 'add', path: '/status', value }],
    write,
  );
  return true;
}

function buildResult(cluster: Cluster): object {
  if (isBucketUnreachable(cluster)) return { phase: 'failed', error: 'exit status 4' };
  const now = timestamp();
  return {
    phase: 'completed',
    method: 'plugin',
    backupId: now.replaceAll(/[-:Z]/g, ''),
    startedAt: now,
    stoppedAt: now,
    majorVersion: cluster.status?.pgDataImageInfo?.majorVersion,
    pluginMetadata: { clusterUID: cluster.metadata.uid, pluginName },
  };
}
