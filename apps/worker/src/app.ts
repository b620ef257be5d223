/**
 * The worker: three consumers and their background loops, with one PostgreSQL and one cluster.
 *
 *     revisions stream → handleWake → Kubernetes, PostgreSQL
 *     sync stream      → handleSync, compareWithCluster → PostgreSQL
 *     databases stream → advanceDatabase → Kubernetes, PostgreSQL
 *     sweeper          → revisions stream
 *     other objects    → checkDrift → PostgreSQL
 *     namespaces       → copyTeams → PostgreSQL
 *     a restore        → runRecoveryLoop → PostgreSQL
 *
 * You can run any number of workers: claims in PostgreSQL keep them from doing the same work twice.
 * Read next: revisions/handle-wake.ts, revisions/attempt-revision.ts, sync/handle-sync.ts,
 * databases/advance-database.ts.
 */

import { timestampMs } from '@bufbuild/protobuf/wkt';
import { newUuid, pause, systemClock } from '@windlass/base';
import type { DatabaseStore } from '@windlass/database-store';
import type { DeploymentStores } from '@windlass/deployment-store';
import { classifyKubeError, type KubeClient, KubeError } from '@windlass/kube';
import { type Lifetime, superviseLoop } from '@windlass/lifecycle';
import {
  type Bus,
  type Consumption,
  consume,
  createActivityPublisher,
  decodeMessage,
  encodeMessage,
  publishOrThrow,
  type ReceivedMessage,
  respondToPings,
  StreamKind,
  streamName,
  subjects,
  typedHandler,
  type Verdict,
  watchMaxDeliveries,
} from '@windlass/nats';
import type { RecoveryStore, TeamStore } from '@windlass/postgres';
import {
  DeploymentWakeSchema,
  RelistWakeSchema,
  RevisionWakeSchema,
} from '@windlass/proto/deployment/v1';
import type { Log, Metrics } from '@windlass/telemetry';
import { createBulkhead, slowAfterMs } from './bulkhead.ts';
import type { WorkerSettings } from './config.ts';
import { startDatabaseConsumer, wakeChangedDatabases } from './databases/consumer.ts';
import { createDeadLetterWriter, type DeadLetterWriter } from './dead-letters.ts';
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
import { runTeamSyncLoop } from './teams/copy-teams.ts';

export type WorkerDeps = Omit<DeploymentStores, 'requests'> & {
  readonly settings: Pick<
    WorkerSettings,
    | 'natsSubjectPrefix'
    | 'revisionConcurrency'
    | 'attemptsMax'
    | 'claimLeaseMs'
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
  readonly timing?: ReturnType<typeof toTiming>;
  readonly databases: DatabaseStore;
  readonly teams: TeamStore;
  readonly recovery: RecoveryStore;
  readonly bus: Bus;
  readonly kube: KubeClient;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly lifetime: Lifetime;
};

/** Durable names, shared by all workers of an installation. */
const revisionConsumer = 'worker-revisions';
const syncConsumer = 'worker-sync';

/** Messages of a crashed worker are delivered again after this time. */
const ackWaitMs = 15_000;

/**
 * Limits deliveries that fail before an attempt starts, for example in a PostgreSQL outage. At the
 * longest delay, this is about eight hours. Attempts are counted separately, in PostgreSQL.
 */
const deliveriesMax = 500;

const redeliveryBackoff = { initialMs: 200, maxMs: 60_000 };

/** Identifiers per sweep. The next sweep finds the rest. */
const sweepBatchMax = 500;

/** How often unsettled rollouts are checked. */
const recheckIntervalMs = 500;

/** Share of the grace period that handlers get to finish. Unfinished messages are redelivered. */
const stopShare = 0.5;

/** A revision counts as stalled after two leases without progress. Retries have jitter. */
function toTiming({ claimLeaseMs }: Pick<WorkerSettings, 'claimLeaseMs'>) {
  const backoff = { initialMs: 1_000, maxMs: 60_000 };
  return { backoff, sweepIntervalMs: claimLeaseMs / 3, stalledAfterMs: 2 * claimLeaseMs };
}

const getTiming = ({ timing, settings }: WorkerDeps) => timing ?? toTiming(settings);

export function startWorker(givenDeps: WorkerDeps): void {
  const deps = { ...givenDeps, kube: withDeletedNamespaces(givenDeps.kube) };
  const { settings, bus, observed, kube, log, lifetime } = deps;
  const prefix = settings.natsSubjectPrefix;
  const metrics = createWorkerMetrics(deps.metrics);
  const activity = createActivityPublisher(bus, prefix);
  lifetime.onStop('activity publisher', activity.stop);
  const deadLetterWriter = createDeadLetterWriter(bus, prefix, deps.deadLetters);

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
  const databaseDeps = { ...deps, store: deps.databases, deadLetterWriter, wakeActivity };
  const consumptions = [
    consumeRevisions(deps, deadLetterWriter, sync),
    consumeSyncs(deps, deadLetterWriter, sync),
    startDatabaseConsumer(databaseDeps),
    watchMaxDeliveries(bus, { prefix, onDeadLetter: deadLetterWriter.message }),
  ];
  lifetime.onStop('consumers', async () => {
    const stopDeadlineMs = settings.shutdownGraceMs * stopShare;
    await Promise.all(consumptions.map((consumption) => consumption.stop(stopDeadlineMs)));
  });
  lifetime.onStop('pings', respondToPings(bus, subjects.workerPing(prefix)).stop);

  const runEvery = (
    name: string,
    { intervalMs, backoffMaxMs = 30_000 }: { intervalMs: number; backoffMaxMs?: number },
    run: (signal: AbortSignal) => Promise<void>,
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
  runEvery('sweeper', { intervalMs: getTiming(deps).sweepIntervalMs }, () => sweep(deps));
  runEvery('rechecks', { intervalMs: recheckIntervalMs }, (signal) =>
    recheckDue({ ...sync, signal }, Math.ceil(settings.revisionConcurrency / 2)),
  );
  const intervalMs = settings.statusSyncIntervalSeconds * 1_000;
  runEvery('cluster readings', { intervalMs, backoffMaxMs: 5_000 }, (signal) =>
    readDeployments(kube, observed, getReadingValidMs(settings), signal),
  );

  runEvery('drift', { intervalMs }, (signal) => checkDrift({ ...settings, ...sync, signal }));
  const teams = runTeamSyncLoop(deps, lifetime.signal);
  lifetime.onStop('teams', () => teams);

  const records = runRecoveryLoop(deps, async (signal) => {
    await Promise.all([
      compareWithCluster({ ...sync, signal }),
      wakeChangedDatabases(databaseDeps),
    ]);
  });
  lifetime.onStop('records', () => records);
}

function consumeRevisions(
  deps: WorkerDeps,
  deadLetterWriter: DeadLetterWriter,
  syncDeps: Omit<SyncDeps, 'signal'>,
): Consumption {
  const { settings, bus, revisions, databases, recovery, teams, kube, log } = deps;
  const { metrics, wakeActivity } = syncDeps;
  const workerId = newUuid();
  const concurrency = settings.revisionConcurrency;
  const { findNamespace } = revisions;
  const bulkhead = createBulkhead({ concurrency, findNamespace, clock: systemClock });
  return consume(bus, {
    stream: streamName(settings.natsSubjectPrefix, StreamKind.Revisions),
    consumer: revisionConsumer,
    concurrency,
    slowAfterMs,
    ackWaitMs,
    deliveriesMax,
    backoff: redeliveryBackoff,
    handle: typedHandler(RevisionWakeSchema, ({ identifier }, { deliveries }, { signal }) =>
      bulkhead(identifier, deliveries, (attempting) =>
        handleWake(
          {
            revisions,
            log,
            metrics,
            workerId,
            claimLeaseMs: settings.claimLeaseMs,
            attemptsMax: settings.attemptsMax,
            backoff: getTiming(deps).backoff,
            wakeActivity,
            publishDeadLetter: deadLetterWriter.revision,
            attemptRevision: (claim, isLeased) => {
              attempting(claim.namespace);
              const holdsClaim = async () =>
                isLeased() || revisions.renewClaim(claim, settings.claimLeaseMs);
              const sync = { ...syncDeps, signal };
              const deps: AttemptDeps = {
                kube,
                signal,
                holdsClaim,
                ingressSettings: {
                  ingressClass: settings.ingressClass,
                  certificateIssuer: settings.certificateIssuer,
                },
                backupSecret: settings.backupEncryptionSecret,
                databases,
                revisions,
                teams,
                findSpec: revisions.findSpec,
                recordFound: (object) => recordFound(sync, claim, object),
                saveDrift: (objects) => saveDrift({ ...settings, ...sync }, claim, objects),
                catchUp: (object) => catchUp(sync, claim, object, claim),
                isUnknown: async (object) =>
                  (await compareWithRecords(sync, claim, object)).kind === 'unknown',
                mayBeFromBackup: () => recovery.predatesEpoch(claim.createdAt),
              };
              return attemptRevision(deps, claim);
            },
            recordWritten: (claim, object) => recordWritten({ ...syncDeps, signal }, claim, object),
          },
          identifier,
          deliveries,
        ),
      ),
    ),
    onDeadLetter: deadLetterWriter.message,
  });
}

function consumeSyncs(
  { settings, bus }: WorkerDeps,
  deadLetterWriter: DeadLetterWriter,
  deps: Omit<SyncDeps, 'signal'>,
): Consumption {
  const handle = async (message: ReceivedMessage, signal: AbortSignal): Promise<Verdict> => {
    const syncDeps = { ...deps, signal };
    if (message.type === RelistWakeSchema.typeName) {
      await compareWithCluster(syncDeps);
      return { kind: 'ack' };
    }
    const wake = decodeMessage(DeploymentWakeSchema, message);
    if (!wake.ok) return { kind: 'dead', reason: wake.error };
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
    ackWaitMs,
    deliveriesMax,
    backoff: redeliveryBackoff,
    handle: (message, { signal }) => postponeOnOutage(deps.log, () => handle(message, signal)),
    onDeadLetter: deadLetterWriter.message,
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

/** Wakes open revisions whose message was lost or given up, or whose worker has crashed. */
async function sweep(deps: WorkerDeps): Promise<void> {
  const { settings, revisions, bus, log } = deps;
  const { stalledAfterMs } = getTiming(deps);
  const identifiers = await revisions.findStalled(stalledAfterMs, sweepBatchMax);
  // NATS drops duplicates, so the sweepers don't add to the backlog of busy workers.
  const period = Math.floor(Date.now() / stalledAfterMs);
  for (const identifier of identifiers) {
    await publishOrThrow(bus, {
      subject: subjects.revision(settings.natsSubjectPrefix, identifier),
      id: `sweep:${identifier}:${period}`,
      ...encodeMessage(RevisionWakeSchema, { identifier }),
    });
  }
  if (identifiers.length > 0) log.info('revisions_woken_by_sweep', { count: identifiers.length });
}
