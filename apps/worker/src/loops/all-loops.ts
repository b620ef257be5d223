/** All periodic loops of the worker. Its README lists them too. */

import type { DueWork, Loop } from '@windlass/lifecycle';
import { ping, subjects } from '@windlass/nats';
import type { WorkerContext } from '../context.ts';
import { requestInstanceChecks } from '../databases/instances.ts';
import { requestMissedChecks } from '../databases/status-sync.ts';
import { createRecordsRound } from '../recovery/check-loop.ts';
import { checkDueFiles } from '../revisions/check-files.ts';
import { checkDrift } from '../sync/check-drift.ts';
import { getReadingValidMs, readDeployments } from '../sync/cluster-reading.ts';
import { compareWithCluster } from '../sync/compare.ts';
import { getSyncConcurrency } from '../sync/consumer.ts';
import { recheckDue } from '../sync/handle-sync.ts';
import { getCheckTimes, shareChecks } from '../sync/share-checks.ts';
import { createTeamsRound } from '../teams/copy-teams.ts';
import { readUsage } from '../usage/read-usage.ts';
import { createUsageWork } from '../usage/usage-round.ts';
import { createSweepRound } from './sweep.ts';

type WorkerLoop = Loop & {
  /**
   * Every worker runs every loop. This field documents how the rounds of several workers relate:
   *
   * - `every worker`: each worker does all of the work, which is safe to repeat.
   * - `one worker`: PostgreSQL gives each item that is due to a single worker.
   */
  readonly doneBy: 'every worker' | 'one worker';
};

/** Short, so that work resumes within seconds after an outage of NATS or PostgreSQL. */
const sweepBackoffMaxMs = 2_000;
/** For the loops without which the API serves stale data. */
const shortBackoffMaxMs = 5_000;

export function createLoops(context: WorkerContext): readonly WorkerLoop[] {
  const { settings, timing, kube, observed, syncDeps, databaseDeps } = context;
  const syncIntervalMs = settings.statusSyncIntervalSeconds * 1_000;
  const { pollMs, databasePodsMs, usageMs, driftMs } = getCheckTimes(syncIntervalMs);
  return [
    {
      name: 'sweeper of revisions',
      doneBy: 'every worker',
      intervalMs: timing.sweepIntervalMs,
      backoffMaxMs: sweepBackoffMaxMs,
      run: createSweepRound(context, 'revisions'),
    },
    {
      name: 'sweeper of databases',
      doneBy: 'every worker',
      intervalMs: timing.sweepIntervalMs,
      backoffMaxMs: sweepBackoffMaxMs,
      run: createSweepRound(context, 'databases'),
    },
    {
      name: 'files',
      doneBy: 'one worker',
      // Each step of a file's order waits for this. Most rounds send one query, which finds nothing.
      intervalMs: 500,
      backoffMaxMs: sweepBackoffMaxMs,
      run: () => checkDueFiles({ ...context, ...syncDeps, wake: context.queues.revisions.wake }),
    },
    {
      name: 'rechecks',
      doneBy: 'one worker',
      intervalMs: 500,
      run: (signal) => recheckDue({ ...syncDeps, signal }, getSyncConcurrency(settings)),
    },
    {
      name: 'cluster readings',
      doneBy: 'every worker',
      intervalMs: syncIntervalMs,
      backoffMaxMs: shortBackoffMaxMs,
      run: (signal) => readDeployments(kube, observed, getReadingValidMs(settings), signal),
    },
    {
      name: 'polling',
      doneBy: 'every worker',
      intervalMs: syncIntervalMs,
      run: (signal) => pollWithoutWatcher(context, signal),
    },
    {
      name: 'status sync',
      doneBy: 'every worker',
      intervalMs: syncIntervalMs,
      run: (signal) => requestMissedChecks(databaseDeps, signal),
    },
    {
      name: 'database pods',
      doneBy: 'one worker',
      intervalMs: pollMs,
      periodMs: databasePodsMs,
      ...createDatabasePodsWork(context, syncIntervalMs, databasePodsMs),
    },
    {
      name: 'database usage',
      doneBy: 'one worker',
      intervalMs: pollMs,
      periodMs: usageMs,
      ...createDatabaseUsageWork(context, syncIntervalMs),
    },
    {
      name: 'drift',
      doneBy: 'one worker',
      intervalMs: pollMs,
      periodMs: driftMs,
      ...createDriftWork(context, syncIntervalMs, driftMs),
    },
    {
      name: 'crash logs',
      doneBy: 'every worker',
      intervalMs: 60_000,
      run: () => pruneCrashLogs(context),
    },
    {
      name: 'teams',
      doneBy: 'every worker',
      // The API reads the copy every 2 s, and a change must take effect within 10 s.
      intervalMs: 5_000,
      backoffMaxMs: shortBackoffMaxMs,
      run: createTeamsRound(context),
    },
    {
      name: 'previews',
      doneBy: 'one worker',
      // A pipeline waits for this. A round without due checks sends no request to Kubernetes.
      intervalMs: 500,
      backoffMaxMs: shortBackoffMaxMs,
      ...context.previewChecker,
    },
    {
      name: 'records',
      doneBy: 'every worker',
      // The API serves stale records until a restore is noticed. Most rounds read only one row.
      intervalMs: 500,
      backoffMaxMs: shortBackoffMaxMs,
      run: createRecordsRound(context, (signal) => compareAllRecords(context, signal)),
    },
  ];
}

async function pruneCrashLogs({ settings, observed }: WorkerContext): Promise<boolean> {
  await observed.pruneCrashLogs(settings.keepCrashLogs ? 'expired' : 'all');
  return true;
}

/** A lost node can take the watchers or NATS with it, and its deployments must not stay healthy. */
async function pollWithoutWatcher(
  { settings, bus, syncDeps }: WorkerContext,
  signal: AbortSignal,
): Promise<boolean> {
  try {
    await ping(bus, subjects.watcherPing(settings.natsSubjectPrefix));
  } catch {
    await compareWithCluster({ ...syncDeps, signal });
  }
  return true;
}

/** A single shared check covers the pods of all databases. */
function createDatabasePodsWork(
  { observed, databaseDeps, log }: WorkerContext,
  syncIntervalMs: number,
  periodMs: number,
): DueWork {
  // The other checks are named after namespaces, whose names have no spaces.
  const names = ['database pods'];
  const check = (_name: string, signal: AbortSignal) =>
    requestInstanceChecks({ ...databaseDeps, signal });
  const checks = { store: observed, listNames: async () => names, check, log };
  return shareChecks(checks, syncIntervalMs, periodMs);
}

function createDatabaseUsageWork(
  { observed, databaseDeps, log }: WorkerContext,
  syncIntervalMs: number,
): DueWork {
  const listNamespaces = () => databaseDeps.store.listMeasuredNamespaces();
  const read = (namespace: string, validMs: number, signal: AbortSignal) =>
    readUsage({ ...databaseDeps, signal }, namespace, validMs);
  return createUsageWork({ checks: observed, listNamespaces, read, log }, syncIntervalMs);
}

/** Each namespace is a shared check of its own. */
function createDriftWork(
  { settings, observed, syncDeps, preflightSources, log }: WorkerContext,
  syncIntervalMs: number,
  periodMs: number,
): DueWork {
  const deps = {
    ...preflightSources,
    ...syncDeps,
    driftSettings: settings,
    lockSettings: settings,
    referenceCache: new Map(),
  };
  const listNames = () => observed.listDriftNamespaces();
  const check = (namespace: string, signal: AbortSignal) =>
    checkDrift({ ...deps, signal }, namespace);
  return shareChecks({ store: observed, listNames, check, log }, syncIntervalMs, periodMs);
}

async function compareAllRecords(
  { syncDeps, databaseDeps, previews }: WorkerContext,
  signal: AbortSignal,
): Promise<void> {
  await Promise.all([
    previews.requestChecks(),
    compareWithCluster({ ...syncDeps, signal }),
    requestMissedChecks(databaseDeps, signal),
  ]);
}
