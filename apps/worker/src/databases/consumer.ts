/**
 * Receives wake-ups for databases, and calls `advanceDatabase` for each. The API sends one for a
 * new or cancelled operation, the watcher for a change in the cluster, and the sweeper for a check
 * that is due. status-sync.ts finds the changes that the watcher has missed.
 *
 * Read next: advance-database.ts.
 */

import { systemClock } from '@windlass/base';
import { parseSecretReference } from '@windlass/database-model';
import type { DatabaseStore } from '@windlass/database-store';
import type { SecretUserStore } from '@windlass/deployment-store';
import type { KubeClient } from '@windlass/kube';
import type { Consumption, WorkQueue } from '@windlass/nats';
import type { Log } from '@windlass/telemetry';
import { createBulkhead, slowAfterMs } from '../bulkhead.ts';
import type { WorkerSettings } from '../config.ts';
import { advanceDatabase } from './advance-database.ts';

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
  const backupSecret = parseSecretReference(settings.backupEncryptionSecret);
  const hasOtherInstallations = settings.otherInstallations.length > 0;
  const concurrency = settings.operationWorkers;
  const bulkhead = createBulkhead({
    concurrency,
    postpone: store.postpone,
    clock: systemClock,
  });
  log.info('operation_workers_started', { count: concurrency });
  return queue.consume({ concurrency, slowAfterMs }, (work, signal) => {
    const wake = () => queue.wake(work);
    const check = {
      ...deps,
      clock: systemClock,
      signal,
      wake,
      backupSecret,
      hasOtherInstallations,
    };
    return bulkhead(work, (attempting) => advanceDatabase(check, work.key, attempting));
  });
}
