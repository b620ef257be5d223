/** Reads and records the usage of the databases in one namespace, with three lists of Kubernetes. */
import { mapConcurrently } from '@windlass/base';
import {
  Engine,
  getDriver,
  type InstanceMetrics,
  type InstanceReading,
  listMetricsSources,
  type MetricsSource,
  Operator,
  parseInstanceMetrics,
  updateUsage,
} from '@windlass/database-model';
import type { DatabaseStore } from '@windlass/database-store';
import { KubeError, persistentVolumeClaims, pods, type Resource } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import type { Cluster } from '../cluster.ts';
import { fetchMetrics } from './fetch-metrics.ts';

type UsageDeps = Cluster & { readonly store: Pick<DatabaseStore, 'listMeasured' | 'recordUsage'> };

/** The exporter opens a connection for each of its queries, which is slow on a busy database. */
const responseMsMax = 10_000;

/** So that a few slow pods don't delay the other databases of their namespace. */
const databasesAtOnceMax = 4;

/**
 * A pod that can't be read is no error: the usage says so.
 *
 * @param validMs how long the readings count as current
 * @throws if Kubernetes or PostgreSQL fails
 */
export async function readUsage(
  { kube, store, signal }: UsageDeps,
  namespace: string,
  validMs: number,
): Promise<void> {
  // Before the claims, so that a reading never has a new `storage` with an old capacity.
  const databases = await store.listMeasured(namespace);
  const { resource, instances } = getDriver(Engine.Postgres, Operator.CloudNativePg);
  const clusters = await listIfServed({ kube, signal }, resource, namespace);
  const options = { namespace, labelSelector: instances.nameLabel, signal };
  const claimList = await kube.listAll(persistentVolumeClaims, options);
  const podList = await kube.listAll(pods, options);

  await mapConcurrently(databases, databasesAtOnceMax, async (database) => {
    const { resourceName, spec } = database;
    const cluster = clusters.find(({ metadata }) => metadata.name === resourceName);
    if (cluster === undefined) return;
    const readings: InstanceReading[] = [];
    for (const source of listMetricsSources(cluster, podList.items, claimList.items)) {
      readings.push({ ...source, metrics: await readMetrics(source, resourceName, signal) });
    }
    // Otherwise, a shutdown would be recorded as pods that don't respond.
    signal.throwIfAborted();
    const attempt = { checkedAt: new Date().toISOString(), validMs, storage: spec.storage };
    await store.recordUsage(database, updateUsage(database.usage, readings, attempt));
  });
}

async function listIfServed(
  { kube, signal }: Cluster,
  kind: Resource,
  namespace: string,
): Promise<readonly KubeObject[]> {
  try {
    return (await kube.listAll(kind, { namespace, signal })).items;
  } catch (error) {
    if (error instanceof KubeError && error.status === 404) return [];
    throw error;
  }
}

async function readMetrics(
  { endpoint }: MetricsSource,
  clusterName: string,
  signal: AbortSignal,
): Promise<InstanceMetrics> {
  if (endpoint === null) return { outcome: 'not-running' };
  const text = await fetchMetrics(endpoint, responseMsMax, signal);
  return text.ok ? parseInstanceMetrics(text.value, clusterName) : { outcome: text.error };
}
