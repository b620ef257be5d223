/**
 * Receives wake-ups for databases, and calls `advanceDatabase` for each. The API sends one for a
 * new or cancelled operation, and the watcher for a change in the cluster. Two loops send the rest:
 * for operations that are due for a check, and for changes that the watcher has missed.
 *
 * Read next: advance-database.ts.
 */
import { labelNames, managerName, newUuid, pause, systemClock } from '@windlass/base';
import { drivers, toResourceKey } from '@windlass/database-model';
import type { DatabaseStore, KnownResource } from '@windlass/database-store';
import type { SecretUserStore } from '@windlass/deployment-store';
import { isDenied, type KubeClient, KubeError } from '@windlass/kube';
import { type Lifetime, superviseLoop } from '@windlass/lifecycle';
import {
  type Bus,
  type Consumption,
  consume,
  encodeMessage,
  fetchLastOnSubject,
  publishOrThrow,
  type ReceivedMessage,
  StreamKind,
  streamName,
  subjects,
  typedHandler,
} from '@windlass/nats';
import { DatabaseWakeSchema } from '@windlass/proto/database/v1';
import type { Log } from '@windlass/telemetry';
import { createBulkhead, slowAfterMs } from '../bulkhead.ts';
import type { WorkerSettings } from '../config.ts';
import type { DeadLetterWriter } from '../dead-letters.ts';
import { getReadingValidMs } from '../sync/cluster-reading.ts';
import { advanceDatabase, leaseMs } from './advance-database.ts';

export type ConsumerDeps = {
  readonly settings: Pick<
    WorkerSettings,
    | 'natsSubjectPrefix'
    | 'operationWorkers'
    | 'statusSyncIntervalSeconds'
    | 'backupEncryptionSecret'
    | 'otherInstallations'
  >;
  readonly store: DatabaseStore;
  readonly secretUsers: SecretUserStore;
  readonly bus: Bus;
  readonly kube: KubeClient;
  readonly log: Log;
  readonly lifetime: Lifetime;
  readonly deadLetterWriter: DeadLetterWriter;
  readonly wakeActivity: (name: string) => void;
};

/** Durable name, shared by all workers of an installation. */
const consumerName = 'worker-databases';

/** Limits messages that always fail. The sweep and the next change send a new wake-up. */
const deliveriesMax = 50;
const redeliveryBackoff = { initialMs: 200, maxMs: 30_000 };

/** Longest delay for operations that are due, or whose wake-up was lost. */
const sweepMs = 2_000;
/** Databases per sweep. The next sweep finds the rest. */
const sweepBatchMax = 200;
/** Rows per query of the status sync. */
const syncPageMax = 1_000;
const loopBackoff = { initialMs: 500, maxMs: 30_000 };

/** The caller stops this consumer, together with the worker's other consumers. */
export function startDatabaseConsumer(deps: ConsumerDeps): Consumption {
  const { settings, store, bus, log, lifetime } = deps;
  const { natsSubjectPrefix: prefix, backupEncryptionSecret } = settings;
  const [namespace = '', name = ''] = backupEncryptionSecret?.split('/') ?? [];
  const backupSecret = name === '' ? null : { namespace, name };
  const hasOtherInstallations = settings.otherInstallations.length > 0;
  const concurrency = settings.operationWorkers;
  const { findNamespace } = store;
  const bulkhead = createBulkhead({ concurrency, findNamespace, clock: systemClock });
  const consumption = consume(bus, {
    stream: streamName(prefix, StreamKind.Databases),
    consumer: consumerName,
    concurrency,
    slowAfterMs,
    ackWaitMs: leaseMs,
    deliveriesMax,
    backoff: redeliveryBackoff,
    handle: typedHandler(DatabaseWakeSchema, ({ resourceName }, message, { signal }) => {
      const wakeIfReplaced = () => wakeAgainIfReplaced(deps, resourceName, message);
      const wake = (keys: readonly string[]) => wakeAll(deps, keys);
      const check = { ...deps, signal, wake, wakeIfReplaced, backupSecret, hasOtherInstallations };
      return bulkhead(resourceName, message.deliveries, (attempting) =>
        advanceDatabase(check, resourceName, attempting),
      );
    }),
    onDeadLetter: deps.deadLetterWriter.message,
  });
  log.info('operation_workers_started', { count: settings.operationWorkers });

  const wakeRegularly = (loop: string, pauseMs: number, find: () => Promise<readonly string[]>) =>
    superviseLoop(
      loop,
      async (signal) => {
        while (!signal.aborted) {
          await wakeAll(deps, await find());
          await pause(pauseMs, signal);
        }
      },
      { signal: lifetime.signal, log, backoff: loopBackoff },
    );
  const syncMs = settings.statusSyncIntervalSeconds * 1_000;
  const loops = [
    wakeRegularly('database-sweep', sweepMs, () => store.findDue(sweepBatchMax)),
    wakeRegularly('status-sync', syncMs, () => findChanged(deps, lifetime.signal)),
  ];
  lifetime.onStop('database loops', () => Promise.all(loops).then(() => undefined));
  return consumption;
}

export async function wakeChangedDatabases(deps: ConsumerDeps): Promise<void> {
  await wakeAll(deps, await findChanged(deps, deps.lifetime.signal));
}

/**
 * Finds databases whose resource has changed since the last check, in case the watcher missed it.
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
    changed.push(...differing.map(({ resourceName }) => resourceName));
  } while (page.length === syncPageMax);
  return changed;
}

/**
 * A newer wake-up replaces the message whose check is running, so a retry of that message is never
 * delivered. The worker that got the newer one found the database leased, and only retries when the
 * lease would expire. A new message replaces that one too, and is delivered immediately.
 */
async function wakeAgainIfReplaced(
  deps: ConsumerDeps,
  resourceName: string,
  { stream, subject, sequence }: ReceivedMessage,
): Promise<void> {
  const last = await fetchLastOnSubject(deps.bus, stream, subject);
  if (last.ok && last.value !== null && last.value.sequence > sequence) {
    await wakeAll(deps, [resourceName]);
  }
}

async function wakeAll(
  { bus, settings }: ConsumerDeps,
  resourceNames: readonly string[],
): Promise<void> {
  for (const resourceName of resourceNames) {
    await publishOrThrow(bus, {
      subject: subjects.database(settings.natsSubjectPrefix, resourceName),
      id: newUuid(),
      ...encodeMessage(DatabaseWakeSchema, { resourceName }),
    });
  }
}
