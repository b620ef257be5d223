/** Reads the pods of databases, because an operator's status may be out of date. See `checkInstances`. */
import {
  checkInstances,
  type DatabaseHealth,
  type Driver,
  expectsPods,
  getDriver,
} from '@windlass/database-model';
import type {
  DatabaseRecord,
  DatabaseStore,
  DatabaseUpdate,
  KnownResource,
} from '@windlass/database-store';
import { KubeError, pods } from '@windlass/kube';
import type { Pod } from '@windlass/kube-model';
import type { Log } from '@windlass/telemetry';
import type { Cluster } from './observe.ts';

/** A database with such a health has no instances to check. */
const healthsWithoutPods: readonly DatabaseHealth[] = ['missing', 'halted'];

/** Rows per query. */
export const syncPageMax = 1_000;

export async function addInstances(
  { kube, signal }: Cluster,
  { namespace, resourceName, engine, healthReason }: DatabaseRecord,
  update: DatabaseUpdate,
): Promise<DatabaseUpdate> {
  const { reading, operator } = update;
  if (!reading || !operator || healthsWithoutPods.includes(reading.health)) return update;
  const { selector, nameLabel } = getDriver(engine, operator).instances;
  const labelSelector = `${selector},${nameLabel}=${resourceName}`;
  const { items } = await kube.listAll(pods, { namespace, labelSelector, signal });
  if (items.length === 0 && !expectsPods(operator, healthReason)) return update;
  return { ...update, reading: { ...reading, ...checkInstances(reading, items, Date.now()) } };
}

/**
 * Requests a check of each database whose pods may have changed its health, although its resource is
 * the same. Lists once per namespace and driver, because the worker may not watch pods.
 * False if a namespace can't be read.
 */
export async function requestInstanceChecks({
  store,
  log,
  ...cluster
}: Cluster & { readonly store: DatabaseStore; readonly log: Log }): Promise<boolean> {
  const lists = new Map<string, PodsByResource | null>();
  let page: readonly KnownResource[] = [];
  do {
    page = await store.listKnownResources(page.at(-1)?.id ?? null, syncPageMax);
    const due: string[] = [];
    for (const { id, namespace, resourceName, engine, operator, health } of page) {
      if (operator === null || healthsWithoutPods.includes(health)) continue;
      const key = `${namespace} ${engine} ${operator}`;
      if (!lists.has(key))
        lists.set(key, await listInstances(cluster, log, getDriver(engine, operator), namespace));
      const list = lists.get(key);
      const own = list?.get(resourceName) ?? (list && expectsPods(operator) ? [] : null);
      const checked = own && checkInstances({ health, reason: '', message: '' }, own, Date.now());
      if (['degraded', 'unhealthy'].includes(checked?.health ?? health)) due.push(id);
    }
    await store.requestChecks(due);
  } while (page.length === syncPageMax);
  return ![...lists.values()].includes(null);
}

type PodsByResource = ReadonlyMap<string | undefined, readonly Pod[]>;

/** Null if the namespace can't be read. */
async function listInstances(
  { kube, signal }: Cluster,
  log: Log,
  { instances: { selector, nameLabel } }: Driver,
  namespace: string,
) {
  try {
    const { items } = await kube.listAll(pods, { namespace, labelSelector: selector, signal });
    return Map.groupBy(items, (pod) => pod.metadata.labels?.[nameLabel]);
  } catch (error) {
    if (signal.aborted || !(error instanceof KubeError)) throw error;
    log.warn('databases_unseen', { namespace, error });
    return null;
  }
}
