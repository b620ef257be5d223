/**
 * Receives wake-ups for databases, and calls `advanceDatabase` for each. The API sends one for a
 * new or cancelled operation, the watcher for a change in the cluster, and the sweeper for a check
 * that is due. `requestMissedChecks` finds the changes that the watcher has missed.
 *
 * Read next: advance-database.ts.
 */
import { systemClock } from '@windlass/base';
import { drivers, parseResourceKey, toResourceKey } from '@windlass/database-model';
import type { DatabaseStore, KnownResource } from '@windlass/database-store';
import type { SecretUserStore } from '@windlass/deployment-store';
import { isDenied, type KubeClient, KubeError } from '@windlass/kube';
import { labelNames, managerName } from '@windlass/kube-model';
import type { Consumption, WorkQueue } from '@windlass/nats';
import type { Log } from '@windlass/telemetry';
import { createBulkhead, slowAfterMs } from '../bulkhead.ts';
import type { WorkerSettings } from '../config.ts';
import { getReadingValidMs } from '../sync/cluster-reading.ts';
import { advanceDatabase } from './advance-database.ts';
import { syncPageMax } from './instances.ts';

export type ConsumerDeps = {
  readonly settings: Pick<
    WorkerSettings,
    | 'operationWorkers'
    | 'statusSyncIntervalSeconds'
    | 'backupEncryptionSecret'
    | 'otherInstallations'
  >;
  readonly store: DatabaseStore;
  readonly secretUsers: SecretUserStore;
  readonly queue: WorkQueue;
  readonly kube: KubeClient;
  readonly log: Log;
  readonly wakeActivity: (name: string) => void;
};

/** The caller stops this consumer, together with the worker's other consumers. */
export function startDatabaseConsumer(deps: ConsumerDeps): Consumption {
  const { settings, store, queue, log } = deps;
  const [namespace = '', name = ''] = settings.backupEncryptionSecret?.split('/') ?? [];
  const backupSecret = name === '' ? null : { namespace, name };
  const hasOtherInstallations = settings.otherInstallations.length > 0;
  const concurrency = settings.operationWorkers;
  const bulkhead = createBulkhead({
    concurrency,
    findNamespace: async (key) => parseResourceKey(key).namespace,
    postpone: store.postpone,
    clock: systemClock,
  });
  log.info('operation_workers_started', { count: concurrency });
  return queue.consume({ concurrency, slowAfterMs }, (key, signal) => {
    const check = { ...deps, signal, wake: queue.wake, backupSecret, hasOtherInstallations };
    return bulkhead(key, (attempting) => advanceDatabase(check, key, attempting));
  });
}

/** For changes that the watcher has missed. The sweeper then wakes a worker for each. */
export async function requestMissedChecks(deps: ConsumerDeps, signal: AbortSignal): Promise<void> {
  await deps.store.requestChecks(await findChanged(deps, signal));
}

/**
 * The IDs of databases whose resource has changed since the last check.
 * Lists each installed kind once, and records the time: if that gets too old, the API shows that
 * the health is unknown.
 */
async function findChanged(
  { settings, store, kube, log }: ConsumerDeps,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const versions = new Map<string, string>();
  const unknown = new Set<string>();
  const denied = new Map<string, KubeError>();
  const labelSelector = `${labelNames.managedBy}=${managerName}`;
  const validMs = getReadingValidMs(settings);
  // In parallel, so that a kind that times out doesn't delay the rest.
  const readings = drivers.map(async (driver) => {
    const kind = `${driver.engine} ${driver.operator}`;
    try {
      if (await kube.serves(driver.resource, { signal })) {
        const options = { namespace: null, labelSelector, signal };
        for (const { metadata } of await kube.listMetadata(driver.resource, options)) {
          versions.set(toResourceKey(metadata), metadata.resourceVersion ?? '0');
        }
        await store.recordReading(driver.engine, driver.operator, validMs);
      } else unknown.add(kind);
    } catch (error) {
      // One API service that is down must not hide the changes of other databases.
      if (signal.aborted || !(error instanceof KubeError)) throw error;
      unknown.add(kind);
      if (isDenied(error)) denied.set(kind, error);
      else log.warn('databases_unseen', { kind, error });
    }
  });
  await Promise.all(readings);
  const changed: string[] = [];
  let page: readonly KnownResource[] = [];
  do {
    page = await store.listKnownResources(page.at(-1)?.id ?? null, syncPageMax);
    // An installation without databases doesn't need the permission.
    for (const [kind, error] of denied) {
      if (!page.some(({ engine, operator }) => `${engine} ${operator}` === kind)) continue;
      log.warn('databases_unseen', { kind, error });
      denied.delete(kind);
    }
    const differing = page.filter(
      ({ resourceName: name, namespace, resourceVersion, engine, operator }) =>
        !unknown.has(`${engine} ${operator}`) &&
        (versions.get(toResourceKey({ name, namespace })) ?? '0') !== resourceVersion,
    );
    changed.push(...differing.map(({ id }) => id));
  } while (page.length === syncPageMax);
  return changed;
}
