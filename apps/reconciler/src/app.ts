/**
 * The reconciler: takes part in a leader election, and compares all databases with the cluster
 * while it is the leader.
 *
 *     stand by → elected, a new term → compare, repair, read backups, wait → … → the term ends
 *
 * Read next: reconcile-all.ts (one comparison), election.ts, libs/databases/database-model.
 */

import type { ReconcilerStore } from '@windlass/database-store';
import type { KubeClient } from '@windlass/kube';
import { type Lifetime, type Loop, runLoop, superviseLoop } from '@windlass/lifecycle';
import type { Log, Metrics } from '@windlass/telemetry';
import type { ReconcilerSettings } from './config.ts';
import { type ElectionSettings, winElection } from './election.ts';
import { createClusterReader } from './read-cluster.ts';
import { reconcileAll } from './reconcile-all.ts';
import { recordBackups } from './record-backups.ts';

export type ReconcilerDeps = {
  readonly settings: ElectionSettings &
    Pick<ReconcilerSettings, 'reconcileIntervalSeconds' | 'operationDeadlineMs'>;
  readonly store: ReconcilerStore;
  readonly kube: KubeClient;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly lifetime: Lifetime;
};

/** For outages of PostgreSQL. Another reconciler may become the leader meanwhile. */
const backoff = { initialMs: 200, maxMs: 5_000 };

/** Delay before the next comparison if some databases couldn't be read. */
const unreadableRetryMs = 15_000;

export function startReconciler(deps: ReconcilerDeps): void {
  const { settings, store, kube, log, metrics, lifetime } = deps;
  const { instanceId } = settings;
  const isLeader = metrics.gauge('reconciler_leads', '1 while this process is the leader, else 0.');
  const differences = metrics.gauge(
    'database_differences',
    'Differences between databases and the cluster in the last comparison, by action.',
    ['action'],
  );
  const heldBack = metrics.gauge(
    'repairs_held_back',
    'Databases that the last comparison did not repair, because they were repaired too often.',
  );
  const seconds = metrics.histogram('reconcile_seconds', 'Duration of a comparison.');
  const readCluster = createClusterReader(kube);
  const intervalMs = settings.reconcileIntervalSeconds * 1_000;
  const createComparisonLoop = (termId: string): Loop => ({
    name: 'comparison',
    intervalMs,
    retryMs: Math.min(intervalMs, unreadableRetryMs),
    backoffMaxMs: backoff.maxMs,
    run: async (signal) => {
      const stopTimer = seconds.startTimer();
      const { 'held-back': notRepaired, ...found } = await reconcileAll(
        { store, readCluster, log, settings, signal },
        termId,
      );
      stopTimer();
      heldBack.set(notRepaired);
      for (const [action, count] of Object.entries(found)) differences.set({ action }, count);
      await recordBackups({ store, kube, log, signal }, termId);
      return found.unseen === 0;
    },
  });
  const election = superviseLoop(
    'reconciler',
    async (signal) => {
      const term = await winElection(deps, signal);
      if (term === null) return;
      log.info('leadership_acquired', { instance_id: instanceId, term: term.id });
      isLeader.set(1);
      try {
        // The loop only exists during a term, so a standby is never overdue.
        await runLoop(createComparisonLoop(term.id), term.signal, deps);
      } finally {
        isLeader.set(0);
        // Otherwise, the last counts of a former leader would keep their alerts firing.
        differences.reset();
        heldBack.set(0);
        await term.resign();
        log.info('leadership_ended', { instance_id: instanceId, term: term.id });
      }
    },
    { signal: lifetime.signal, log, backoff },
  );
  lifetime.onStop('reconciler', () => election);
}
