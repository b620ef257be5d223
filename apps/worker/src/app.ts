/**
 * The worker: three consumers and the periodic loops, with one PostgreSQL and one cluster.
 *
 *     revisions stream → handleWake → Kubernetes, PostgreSQL
 *     sync stream      → handleSync, compareWithCluster → PostgreSQL
 *     databases stream → advanceDatabase → Kubernetes, PostgreSQL
 *
 * You can run any number of workers: leases in PostgreSQL keep them from doing the same work twice.
 * Read next: revisions/handle-wake.ts, revisions/attempt-revision.ts, sync/handle-sync.ts,
 * databases/advance-database.ts, loops/all-loops.ts.
 */

import { startLoops } from '@windlass/lifecycle';
import { createActivityPublisher, respondToPings, subjects } from '@windlass/nats';
import { createWorkerContext, type WorkerDeps } from './context.ts';
import { startDatabaseConsumer } from './databases/consumer.ts';
import { createLoops } from './loops/all-loops.ts';
import { startRevisionConsumer } from './revisions/consumer.ts';
import { startSyncConsumer } from './sync/consumer.ts';

/** Share of the grace period that handlers get to finish. Unfinished messages are redelivered. */
const stopShare = 0.5;

export function startWorker(deps: WorkerDeps): void {
  const { settings, bus, lifetime } = deps;
  const prefix = settings.natsSubjectPrefix;

  const activity = createActivityPublisher(bus, prefix);
  lifetime.onStop('activity publisher', activity.stop);
  const context = createWorkerContext(deps, activity.wake);
  lifetime.onStop('reads of crash logs', context.syncDeps.evidence.drain);

  const consumptions = [
    startRevisionConsumer(context),
    startSyncConsumer(context),
    startDatabaseConsumer(context.databaseDeps),
  ];
  lifetime.onStop('consumers', async () => {
    const stopDeadlineMs = settings.shutdownGraceMs * stopShare;
    await Promise.all(consumptions.map((consumption) => consumption.stop(stopDeadlineMs)));
  });

  const pings = respondToPings(bus, subjects.workerPing(prefix));
  lifetime.onStop('pings', pings.stop);

  startLoops(createLoops(context), context);
}
