/** Periodic tasks: measures the backlog in PostgreSQL, and deletes expired rows. */
import type { DatabaseStore } from '@windlass/database-store';
import type {
  DeadLetterStore,
  FileStore,
  RequestStore,
  StatusStore,
} from '@windlass/deployment-store';
import type { Loop, Round } from '@windlass/lifecycle';
import type { Journal, PreviewStore } from '@windlass/team-store';
import type { Log, Metrics } from '@windlass/telemetry';

/** Short, so that an alert on the lag fires within seconds. */
const measureMs = 5_000;
/** Counting reads the whole backlog. At a fixed interval, its total cost would be quadratic. */
const pausePerChangeMs = 3;
/** A usual interval between scrapes. */
const backlogPauseMsMax = 30_000;
/** Old rows only waste space, so the cleanup can run infrequently. */
const pruneMs = 60_000;
/** Event streams can be resumed for a day. */
const activityRetentionMs = 86_400_000;
/** How long the history of a deleted resource, or the record of a replaced file, is kept: 30 days. */
const deletedRetentionMs = 30 * 86_400_000;

type HousekeepingOptions = {
  readonly journal: Pick<
    Journal,
    'ping' | 'measureSizeBytes' | 'claimPruning' | 'prune' | 'pruneAudit' | 'pruneDeleted'
  >;
  readonly requests: Pick<RequestStore, 'pruneRevisions'>;
  readonly files: Pick<FileStore, 'pruneFiles'>;
  readonly deadLetters: Pick<DeadLetterStore, 'countOpen'>;
  readonly databases: Pick<
    DatabaseStore,
    | 'countOverdue'
    | 'countArchiveFailures'
    | 'countFillingDisks'
    | 'readStalledOperations'
    | 'measureCopyDeletionMs'
  >;
  readonly previews: Pick<PreviewStore, 'measureClosingMs'>;
  readonly status: Pick<StatusStore, 'readStalledRevisions'>;
  readonly log: Log;
  readonly metrics: Metrics;
};

export function createHousekeepingLoops(options: HousekeepingOptions): readonly Loop[] {
  const size = options.metrics.gauge('postgres_size_bytes', "The size of Windlass's own database.");
  const measureAndPrune = async () => {
    size.set(await options.journal.measureSizeBytes());
    return prune(options);
  };
  return [
    { name: 'measurements', intervalMs: measureMs, run: createMeasurement(options) },
    { name: 'old rows', intervalMs: pruneMs, run: measureAndPrune },
  ];
}

async function prune({ journal, requests, files, log }: HousekeepingOptions): Promise<boolean> {
  if (!(await journal.claimPruning(pruneMs))) return true;
  const events = await journal.prune(activityRetentionMs);
  const revisions = await requests.pruneRevisions();
  const deleted = await journal.pruneDeleted(deletedRetentionMs);
  const applied = await files.pruneFiles(deletedRetentionMs);
  const audit = await journal.pruneAudit();
  const counts = { events, revisions, deleted, files: applied, audit };
  if (Object.values(counts).some((count) => count > 0)) log.debug('rows_pruned', counts);
  return true;
}

/** During an outage of PostgreSQL, the gauges keep their values, so that no alert is resolved. */
function createMeasurement(options: HousekeepingOptions): Round {
  const { journal, deadLetters, databases, previews, metrics } = options;
  const open = metrics.gauge(
    'dead_letters_open',
    'Dead letters that are neither replayed nor dropped.',
  );
  const overdue = metrics.gauge(
    'database_operations_overdue',
    'Operations that are past their deadline, and still block their database.',
  );
  const archiveFailures = metrics.gauge(
    'database_archives_failing',
    'Databases whose uploads have failed for five minutes, or whose backup store is missing.',
  );
  const fillingDisks = metrics.gauge(
    'database_disks_filling',
    'Databases whose disk is full, or was at least 90% full at its last reading.',
  );
  const cleanups = metrics.gauge(
    'cleanup_pending_seconds',
    "Longest time that a preview has been closing, or a restore test's copy has awaited its deletion.",
    ['kind'],
  );
  const measureBacklog = createBacklogMeasurement(options);
  const readable = metrics.gauge(
    'postgres_readable',
    '1 if PostgreSQL could be read and written at the last periodic check, else 0.',
  );
  return async () => {
    try {
      open.set(await deadLetters.countOpen());
      overdue.set(await databases.countOverdue());
      archiveFailures.set(await databases.countArchiveFailures());
      fillingDisks.set(await databases.countFillingDisks());
      cleanups.set({ kind: 'preview' }, (await previews.measureClosingMs()) / 1_000);
      cleanups.set({ kind: 'restore-test' }, (await databases.measureCopyDeletionMs()) / 1_000);
      await measureBacklog();
      await journal.ping();
      readable.set(1);
      return true;
    } catch (error) {
      readable.set(0);
      throw error;
    }
  };
}

/** After it has counted a long backlog, some calls do nothing. */
function createBacklogMeasurement({ databases, status, metrics }: HousekeepingOptions) {
  const stalled = metrics.gauge(
    'changes_stalled_seconds',
    'Longest time that a revision or an operation has waited for a worker; 0: none is waiting.',
    ['kind'],
  );
  const due = metrics.gauge('changes_due', 'Revisions or operations that wait for a worker.', [
    'kind',
  ]);
  let nextAtMs = 0;
  return async () => {
    if (performance.now() < nextAtMs) return;
    const revision = await status.readStalledRevisions();
    const operation = await databases.readStalledOperations();
    for (const [kind, { count, oldestMs }] of Object.entries({ revision, operation })) {
      stalled.set({ kind }, oldestMs / 1_000);
      due.set({ kind }, count);
    }
    const pauseMs = (revision.count + operation.count) * pausePerChangeMs;
    nextAtMs = performance.now() + Math.min(pauseMs, backlogPauseMsMax);
  };
}
