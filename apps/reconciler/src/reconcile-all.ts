/** Compares all databases with the cluster, and adopts, repairs, reports or ignores differences. */
import {
  type Difference,
  isRepairThrottled,
  nextFix,
  planDatabase,
  planSchedule,
  toAdoptedChange,
  toResourceKey,
} from '@windlass/database-model';
import type { ReconciledDatabase, ReconcilerStore } from '@windlass/database-store';
import { isTransient } from '@windlass/errors';
import type { Log } from '@windlass/telemetry';
import { type ClusterReader, formatKind, type ObservedResource } from './read-cluster.ts';

export type ReconcileDeps = {
  readonly store: Pick<ReconcilerStore, 'listSettled' | 'startFix' | 'acceptDrift'>;
  readonly readCluster: ClusterReader;
  readonly log: Log;
  readonly settings: { readonly operationDeadlineMs: number };
  readonly signal: AbortSignal;
};

const rowsPageMax = 500;

/** `unseen` counts the databases that couldn't be read from the cluster, or reconciled. */
export type ReconcileCounts = Record<
  Difference['action'] | 'missing' | 'held-back' | 'unseen',
  number
>;

/** @param term null for a dry run, which only logs the differences */
export async function reconcileAll(
  deps: ReconcileDeps,
  term: string | null,
): Promise<ReconcileCounts> {
  const { log } = deps;
  const totals = { fix: 0, report: 0, ignore: 0, adopt: 0, missing: 0, 'held-back': 0, unseen: 0 };
  // Read before the cluster, so that newer changes by users don't look like drift.
  const rows = await readSettled(deps);
  const cluster = await deps.readCluster(deps.signal);
  for (const [kind, error] of cluster.failures) log.warn('databases_unseen', { kind, error });
  for (const row of rows) {
    if (deps.signal.aborted) break;
    const { database } = row;
    // Alerts read the totals, so a preview's counts go to a copy.
    const counts = row.isPreview ? { ...totals } : totals;
    if (!cluster.kinds.has(formatKind(database))) {
      // A database without an operator was never created in the cluster.
      if (database.operator !== null) counts.unseen += 1;
      continue;
    }
    const observed = cluster.resources.get(
      toResourceKey({ name: database.resourceName, namespace: database.namespace }),
    );
    if (observed === undefined) counts.missing += 1;
    if (observed === undefined || observed.reading.isPaused) continue;
    // The row is outdated, maybe because PostgreSQL was restored. A worker updates it.
    if (observed.operation > row.lastOperation) continue;
    try {
      await reconcile(deps, term, { row, observed }, counts);
    } catch (error) {
      // Only a PostgreSQL outage aborts the whole comparison.
      if (isTransient(error)) throw error;
      counts.unseen += 1;
      log.error('database_not_reconciled', { database: database.name, error });
    }
  }
  return totals;
}

/** @param counts the differences of this database are added to it */
async function reconcile(
  deps: ReconcileDeps,
  term: string | null,
  { row, observed }: { readonly row: ReconciledDatabase; readonly observed: ObservedResource },
  counts: ReconcileCounts,
): Promise<void> {
  const { store, log } = deps;
  const { database } = row;
  const { spec, driftPolicy, name } = database;
  const { reading, requests, schedules } = observed;
  const plan = [
    ...planDatabase(spec, reading.spec, driftPolicy, requests),
    ...(schedules ? planSchedule(spec, reading, driftPolicy, schedules) : []),
  ];
  for (const difference of plan) {
    counts[difference.action] += 1;
    log.info('database_differs', { database: name, ...difference });
  }
  if (term === null) return;
  const adopted = toAdoptedChange(plan);
  const fix = nextFix(plan);
  const reason = plan.find(({ action }) => action === 'adopt')?.reason ?? '';
  if (adopted !== null) await store.acceptDrift(term, database, adopted, reason);
  else if (fix !== null && isRepairThrottled(row, Date.now())) {
    counts['held-back'] += 1;
    log.warn('repair_held_back', { database: name, fixes: row.fixes });
  } else if (fix !== null) {
    const deadlineMs = deps.settings.operationDeadlineMs;
    const operation = await store.startFix(term, database, fix, deadlineMs);
    if (operation !== null)
      log.info('repair_started', { database: name, type: fix.type, id: operation.id });
  }
}

async function readSettled({ store }: ReconcileDeps): Promise<readonly ReconciledDatabase[]> {
  const rows: ReconciledDatabase[] = [];
  let page: readonly ReconciledDatabase[] = [];
  do {
    page = await store.listSettled(page.at(-1)?.database.id ?? null, rowsPageMax);
    rows.push(...page);
  } while (page.length === rowsPageMax);
  return rows;
}
