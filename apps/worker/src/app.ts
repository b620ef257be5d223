/**
 * The worker: three consumers and their background loops, with one PostgreSQL and one cluster.
 *
 *     revisions stream → handleWake → Kubernetes, PostgreSQL
 *     sync stream      → handleSync, compareWithCluster → PostgreSQL
 *     databases stream → advanceDatabase → Kubernetes, PostgreSQL
 *     work that is due → sweeper → revisions stream, databases stream
 *     other objects    → checkDrift → PostgreSQL
 *     namespaces       → copyTeams → PostgreSQL
 *     a restore        → runRecoveryLoop → PostgreSQL
 *
 * You can run any number of workers: leases in PostgreSQL keep them from doing the same work twice.
 * Read next: revisions/handle-wake.ts, revisions/attempt-revision.ts, sync/handle-sync.ts,
 * databases/advance-database.ts.
 */

import { timestampMs } from '@bufbuild/protobuf/wkt';
import { type BackoffPolicy, newUuid, pause, systemClock } from '@windlass/base';
import { type DatabaseStore, readConnections } from '@windlass/database-store';
import type { PreflightSources } from '@windlass/deployment-cluster';
import type { DeploymentStores } from '@windlass/deployment-store';
import { classifyKubeError, type KubeClient, KubeError } from '@windlass/kube';
import { type Lifetime, superviseLoop } from '@windlass/lifecycle';
import {
  type Bus,
  type Consumption,
  checkSubject,
  consume,
  createActivityPublisher,
  createWorkQueues,
  decodeMessage,
  ping,
  type ReceivedMessage,
  respondToPings,
  StreamKind,
  streamName,
  subjects,
  type Verdict,
  type WorkQueue,
} from '@windlass/nats';
import type { RecoveryStore, TeamStore } from '@windlass/postgres';
import { DeploymentWakeSchema, RelistWakeSchema } from '@windlass/proto/deployment/v1';
import type { Log, Metrics } from '@windlass/telemetry';
import { createBulkhead, slowAfterMs } from './bulkhead.ts';
import type { WorkerSettings } from './config.ts';
import { startDatabaseConsumer } from './databases/consumer.ts';
import { requestInstanceChecks } from './databases/instances.ts';
import { requestMissedChecks } from './databases/status-sync.ts';
import { withDeletedNamespaces } from './deleted-namespaces.ts';
import { createWorkerMetrics } from './metrics.ts';
import { runRecoveryLoop } from './recovery/check-loop.ts';
import { type AttemptDeps, attemptRevision } from './revisions/attempt-revision.ts';
import { handleWake } from './revisions/handle-wake.ts';
import { checkDrift, saveDrift } from './sync/check-drift.ts';
import { getReadingValidMs, readDeployments } from './sync/cluster-reading.ts';
import { compareWithCluster } from './sync/compare.ts';
import {
  catchUp,
  compareWithRecords,
  handleSync,
  recheckDue,
  recordFound,
  recordWritten,
  type SyncDeps,
} from './sync/handle-sync.ts';
import { createRecordedVersions } from './sync/recorded-versions.ts';
import { getCheckTimes, shareChecks } from './sync/share-checks.ts';
import { runTeamSyncLoop } from './teams/copy-teams.ts';

export type WorkerDeps = Omit<DeploymentStores, 'requests'> & {
  readonly settings: Pick<
    WorkerSettings,
    | 'natsSubjectPrefix'
    | 'revisionConcurrency'
    | 'attemptsMax'
    | 'leaseMs'
    | 'shutdownGraceMs'
    | 'operationWorkers'
    | 'statusSyncIntervalSeconds'
    | 'backupEncryptionSecret'
    | 'otherInstallations'
    | 'ingressClass'
    | 'certificateIssuer'
    | 'ignoreMissingMetrics'
  >;
  /** Tests pass shorter times. */
  readonly timing?: typeof defaultTiming;
  readonly databases: DatabaseStore;
  readonly teams: TeamStore;
  readonly recovery: RecoveryStore;
  readonly bus: Bus;
  readonly kube: KubeClient;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly lifetime: Lifetime;
};

/** Durable name, shared by all workers of an installation. */
const syncConsumer = 'worker-sync';

/** A sync has no row in PostgreSQL, so its message is delivered until a worker has handled it. */
const syncRedelivery = { ackWaitMs: 15_000, backoff: { initialMs: 200, maxMs: 60_000 } };

/** How often unsettled rollouts are checked. */
const recheckIntervalMs = 500;

/** Share of the grace period that handlers get to finish. Unfinished messages are redelivered. */
const stopShare = 0.5;

/** `backoff` delays the retries of a revision. */
const defaultTiming: { readonly backoff: BackoffPolicy; readonly sweepIntervalMs: number } = {
  backoff: { initialMs: 1_000, maxMs: 60_000 },
  sweepIntervalMs: 1_000,
};

/** Short, so that work resumes within seconds after an outage of NATS or PostgreSQL. */
const sweepBackoffMaxMs = 2_000;

export function startWorker(givenDeps: WorkerDeps): void {
  const deps = { timing: defaultTiming, ...givenDeps, kube: withDeletedNamespaces(givenDeps.kube) };
  const { settings, bus, observed, kube, log, lifetime } = deps;
  const prefix = settings.natsSubjectPrefix;
  const metrics = createWorkerMetrics(deps.metrics);
  const activity = createActivityPublisher(bus, prefix);
  lifetime.onStop('activity publisher', activity.stop);

  const recorded = createRecordedVersions();
  const wakeActivity = activity.wake;
  const sync: Omit<SyncDeps, 'signal'> = {
    kube,
    store: observed,
    log,
    metrics,
    recorded,
    wakeActivity,
  };
  const queues = createWorkQueues(bus, prefix);
  const databaseDeps = { ...deps, store: deps.databases, queue: queues.databases, wakeActivity };
  const consumptions = [
    consumeRevisions(deps, queues.revisions, sync),
    consumeSyncs(deps, sync),
    startDatabaseConsumer(databaseDeps),
  ];
  lifetime.onStop('consumers', async () => {
    const stopDeadlineMs = settings.shutdownGraceMs * stopShare;
    await Promise.all(consumptions.map((consumption) => consumption.stop(stopDeadlineMs)));
  });
  lifetime.onStop('pings', respondToPings(bus, subjects.workerPing(prefix)).stop);

  const runEvery = (
    name: string,
    { intervalMs, backoffMaxMs = 30_000 }: { intervalMs: number; backoffMaxMs?: number },
    run: (signal: AbortSignal) => Promise<unknown>,
  ) => {
    const loop = superviseLoop(
      name,
      async (signal) => {
        for (; !signal.aborted; await pause(intervalMs, signal)) await run(signal);
      },
      { signal: lifetime.signal, log, backoff: { initialMs: 500, maxMs: backoffMaxMs } },
    );
    lifetime.onStop(name, () => loop);
  };
  const sweeps = { intervalMs: deps.timing.sweepIntervalMs, backoffMaxMs: sweepBackoffMaxMs };
  for (const queue of ['revisions', 'databases'] as const) {
    runEvery(`sweeper of ${queue}`, sweeps, async () => {
      const count = await queues[queue].wakeMissing(await deps[queue].findDue());
      if (count > 0) log.debug('due_work_published', { queue, count });
    });
  }
  runEvery('rechecks', { intervalMs: recheckIntervalMs }, (signal) =>
    recheckDue({ ...sync, signal }, Math.ceil(settings.revisionConcurrency / 2)),
  );
  const intervalMs = settings.statusSyncIntervalSeconds * 1_000;
  runEvery('cluster readings', { intervalMs, backoffMaxMs: 5_000 }, (signal) =>
    readDeployments(kube, observed, getReadingValidMs(settings), signal),
  );
  // A lost node can take the watchers or NATS with it, and its deployments must not stay healthy.
  runEvery('polling', { intervalMs }, (signal) =>
    ping(bus, subjects.watcherPing(prefix)).catch(() => compareWithCluster({ ...sync, signal })),
  );
  runEvery('status sync', { intervalMs }, (signal) => requestMissedChecks(databaseDeps, signal));
  const { databasePodsMs, driftMs, pollMs } = getCheckTimes(intervalMs);
  const sharePods = shareChecks(observed, intervalMs, databasePodsMs);
  runEvery('database pods', { intervalMs: pollMs }, (signal) =>
    sharePods(['database pods'], () => requestInstanceChecks({ ...databaseDeps, signal })),
  );
  const drift = { ...settings, ...toPreflightSources(deps), ...sync, referenceCache: new Map() };
  const shareDrift = shareChecks(observed, intervalMs, driftMs);
  runEvery('drift', { intervalMs: pollMs }, async (signal) =>
    shareDrift(await observed.listDriftNamespaces(), checkDrift.bind(null, { ...drift, signal })),
  );
  const teams = runTeamSyncLoop(deps, lifetime.signal);
  lifetime.onStop('teams', () => teams);

  const records = runRecoveryLoop(deps, async (signal) => {
    await Promise.all([
      compareWithCluster({ ...sync, signal }),
      requestMissedChecks(databaseDeps, signal),
    ]);
  });
  lifetime.onStop('records', () => records);
}

function toPreflightSources({ kube, databases, revisions }: WorkerDeps): PreflightSources {
  const readDatabases = readConnections.bind(null, databases, { userId: null });
  return { kube, readDatabases, findHealthySpec: revisions.findHealthySpec };
}

function consumeRevisions(
  deps: Required<WorkerDeps>,
  queue: WorkQueue,
  syncDeps: Omit<SyncDeps, 'signal'>,
): Consumption {
  const { settings, revisions, databases, recovery, teams, kube, log } = deps;
  const { metrics, wakeActivity } = syncDeps;
  const workerId = newUuid();
  const sources = toPreflightSources(deps);
  const concurrency = settings.revisionConcurrency;
  const { findNamespace, postpone } = revisions;
  const bulkhead = createBulkhead({ concurrency, findNamespace, postpone, clock: systemClock });
  return queue.consume({ concurrency, slowAfterMs }, (identifier, signal) =>
    bulkhead(identifier, (attempting) =>
      handleWake(
        {
          revisions,
          log,
          metrics,
          workerId,
          leaseMs: settings.leaseMs,
          attemptsMax: settings.attemptsMax,
          backoff: deps.timing.backoff,
          wake: queue.wake,
          wakeActivity,
          attemptRevision: (lease, isLeased) => {
            attempting(lease.namespace);
            const holdsLease = async () =>
              isLeased() || revisions.renewLease(lease, settings.leaseMs);
            const sync = { ...syncDeps, signal };
            const deps: AttemptDeps = {
              ...sources,
              kube,
              signal,
              holdsLease,
              ingressSettings: {
                ingressClass: settings.ingressClass,
                certificateIssuer: settings.certificateIssuer,
              },
              backupSecret: settings.backupEncryptionSecret,
              databases,
              revisions,
              teams,
              findSpec: revisions.findSpec,
              recordFound: (object) => recordFound(sync, lease, object),
              saveDrift: (...found) => saveDrift({ ...settings, ...sync }, lease, ...found),
              catchUp: (object) => catchUp(sync, lease, object, lease),
              isUnknown: async (object) =>
                (await compareWithRecords(sync, lease, object)).kind === 'unknown',
              mayBeFromBackup: () => recovery.predatesEpoch(lease.createdAt),
            };
            return attemptRevision(deps, lease);
          },
          recordWritten: (lease, object) => recordWritten({ ...syncDeps, signal }, lease, object),
        },
        identifier,
      ),
    ),
  );
}

function consumeSyncs({ settings, bus }: WorkerDeps, deps: Omit<SyncDeps, 'signal'>): Consumption {
  const handle = async (message: ReceivedMessage, signal: AbortSignal): Promise<Verdict> => {
    const syncDeps = { ...deps, signal };
    if (message.type === RelistWakeSchema.typeName) {
      await compareWithCluster(syncDeps);
      return { kind: 'ack' };
    }
    const wake = decodeMessage(DeploymentWakeSchema, message);
    if (!wake.ok) return { kind: 'drop', reason: wake.error };
    const { name, namespace } = wake.value;
    const reason = checkSubject(message, () =>
      subjects.sync(settings.natsSubjectPrefix, namespace, name),
    );
    if (reason !== null) return { kind: 'drop', reason };
    await handleSync(syncDeps, wake.value);
    if (message.deliveries === 1) {
      const seenAtMs = wake.value.seenAt ? timestampMs(wake.value.seenAt) : message.storedAtMs;
      deps.metrics.syncSeconds.observe({}, (Date.now() - seenAtMs) / 1_000);
    }
    return { kind: 'ack' };
  };
  return consume(bus, {
    stream: streamName(settings.natsSubjectPrefix, StreamKind.Sync),
    consumer: syncConsumer,
    concurrency: Math.ceil(settings.revisionConcurrency / 2),
    slowAfterMs,
    ...syncRedelivery,
    handle: (message, { signal }) => postponeOnOutage(deps.log, () => handle(message, signal)),
  });
}

/** A Kubernetes outage isn't a failure of the handler, so the message is just requeued. */
async function postponeOnOutage(log: Log, read: () => Promise<Verdict>): Promise<Verdict> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof KubeError) || classifyKubeError(error) !== 'transient') throw error;
    log.warn('sync_postponed', { reason: error.message });
    return { kind: 'retry', reason: error.message };
  }
}
