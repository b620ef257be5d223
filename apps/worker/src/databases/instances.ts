/** Reads the pods of databases, because an operator's status may be out of date. See `checkInstances`. */
import { checkInstances, type Driver, getDriver, isServing } from '@windlass/database-model';
import type {
  DatabaseRecord,
  DatabaseStore,
  DatabaseUpdate,
  KnownResource,
} from '@windlass/database-store';
import { KubeError, pods } from '@windlass/kube';
import type { Log } from '@windlass/telemetry';
import type { Cluster } from './observe.ts';

/** Rows per query. */
export const syncPageMax = 1_000;

export async function addInstances(
  { kube, signal }: Cluster,
  { namespace, resourceName, engine }: DatabaseRecord,
  update: DatabaseUpdate,
): Promise<DatabaseUpdate> {
  const { reading, operator } = update;
  if (!reading || !operator || ['missing', 'halted'].includes(reading.health)) return update;
  const { selector, nameLabel } = getDriver(engine, operator).instances;
  const labelSelector = `${selector},${nameLabel}=${resourceName}`;
  const { items } = await kube.listAll(pods, { namespace, labelSelector, signal });
  return { ...update, reading: { ...reading, ...checkInstances(reading, items, Date.now()) } };
}

/**
 * Requests a check of each database whose pods may have changed its health, although its resource is
 * the same. Lists once per namespace and driver, because the worker may not watch pods.
 */
export async function requestInstanceChecks({
  store,
  log,
  ...cluster
}: Cluster & { readonly store: DatabaseStore; readonly log: Log }): Promise<void> {
  const unready = new Map<string, ReadonlySet<string | undefined>>();
  let page: readonly KnownResource[] = [];
  do {
    page = await store.listKnownResources(page.at(-1)?.id ?? null, syncPageMax);
    const due: string[] = [];
    for (const { id, namespace, resourceName, engine, operator, health } of page) {
      if (operator === null || ['missing', 'halted'].includes(health)) continue;
      const key = `${namespace} ${engine} ${operator}`;
      const names =
        unready.get(key) ??
        (await listUnready(cluster, log, getDriver(engine, operator), namespace));
      unready.set(key, names);
      if (names.has(resourceName) || ['degraded', 'unhealthy'].includes(health)) due.push(id);
    }
    await store.requestChecks(due);
  } while (page.length === syncPageMax);
}

/** The names of the resources with a pod that isn't ready. A namespace that fails has none. */
async function listUnready(
  { kube, signal }: Cluster,
  log: Log,
  { instances: { selector, nameLabel } }: Driver,
  namespace: string,
) {
  try {
    const { items } = await kube.listAll(pods, { namespace, labelSelector: selector, signal });
    return new Set(
      items.filter((pod) => !isServing(pod)).map((pod) => pod.metadata.labels?.[nameLabel]),
    );
  } catch (error) {
    if (signal.aborted || !(error instanceof KubeError)) throw error;
    log.warn('databases_unseen', { namespace, error });
    return new Set<string>();
  }
}
