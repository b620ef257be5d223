/**
 * Reads the pods of databases, because an operator's status may be out of date: for example, if the
 * operator ran on a lost node itself. `checkInstances` decides what the pods mean for the health.
 */
import {
  checkInstances,
  DatabaseHealth,
  expectsPods,
  getDriver,
  type Operator,
  shouldBeRunning,
} from '@windlass/database-model';
import type { DatabaseStore, KnownResource } from '@windlass/database-store';
import { KubeError, pods } from '@windlass/kube';
import type { Pod } from '@windlass/kube-model';
import type { Log } from '@windlass/telemetry';
import type { Cluster } from '../cluster.ts';
import { readKnownResources } from './known-resources.ts';

type InstanceCheckDeps = Cluster & { readonly store: DatabaseStore; readonly log: Log };

/** The pods of one namespace and driver, by the name of their database's resource. */
type PodsByResource = ReadonlyMap<string | undefined, readonly Pod[]>;

/**
 * Requests a check of each database whose pods may have changed its health, although its resource
 * is the same. Lists the pods once per namespace and driver, because the worker has no permission
 * to watch pods.
 *
 * @returns false if a namespace can't be read
 */
export async function requestInstanceChecks(deps: InstanceCheckDeps): Promise<boolean> {
  /** By namespace and driver. Null if the list has failed. */
  const lists = new Map<string, PodsByResource | null>();

  async function listPodsOnce(database: KnownResource, operator: Operator) {
    const key = `${database.namespace} ${database.engine} ${operator}`;
    if (!lists.has(key)) lists.set(key, await listPods(deps, database, operator));
    return lists.get(key) ?? null;
  }

  for await (const page of readKnownResources(deps.store)) {
    const dueIds: string[] = [];
    for (const database of page) {
      const { operator } = database;
      if (operator === null || !shouldBeRunning(database.health)) continue;
      const list = await listPodsOnce(database, operator);
      if (hasProblem(estimateHealth(database, operator, list))) dueIds.push(database.id);
    }
    await deps.store.requestChecks(dueIds);
  }
  return [...lists.values()].every((list) => list !== null);
}

/** Such a database gets a check: its problem may be new, or the database may have recovered. */
function hasProblem(health: DatabaseHealth): boolean {
  return health === DatabaseHealth.Degraded || health === DatabaseHealth.Unhealthy;
}

/** The stored health of the database, or a worse one if its pods show that. */
function estimateHealth(
  { resourceName, health }: KnownResource,
  operator: Operator,
  list: PodsByResource | null,
): DatabaseHealth {
  if (list === null) return health;
  const ownPods = list.get(resourceName) ?? [];
  if (ownPods.length === 0 && !expectsPods(operator)) return health;
  return checkInstances({ health, reason: '', message: '' }, ownPods, Date.now()).health;
}

/** The pods of all databases with the same namespace and driver. Null if they can't be read. */
async function listPods(
  { kube, signal, log }: InstanceCheckDeps,
  { namespace, engine }: KnownResource,
  operator: Operator,
): Promise<PodsByResource | null> {
  const { selector, nameLabel } = getDriver(engine, operator).instances;
  try {
    const { items } = await kube.listAll(pods, { namespace, labelSelector: selector, signal });
    return Map.groupBy(items, (pod) => pod.metadata.labels?.[nameLabel]);
  } catch (error) {
    if (signal.aborted || !(error instanceof KubeError)) throw error;
    log.warn('databases_unseen', { namespace, error });
    return null;
  }
}
