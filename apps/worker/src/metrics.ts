/** All metrics of the worker. */
import type { Metrics } from '@windlass/telemetry';

/** Time to complete an accepted request: normally milliseconds, but hours after an outage. */
const revisionBucketsSeconds = [0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 5, 30, 300, 3_600];

/** Time from the watcher's event to the updated row. The goal is 1 s at p99. */
const syncBucketsSeconds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60];

export type WorkerMetrics = ReturnType<typeof createWorkerMetrics>;

export function createWorkerMetrics(metrics: Metrics) {
  return {
    attempts: metrics.counter(
      'revision_attempts_total',
      'Attempts to apply revisions, by outcome: done, transient, permanent or waiting.',
      ['operation', 'outcome'],
    ),
    revisionSeconds: metrics.histogram(
      'revision_seconds',
      'Time from the acceptance of a revision to its completion.',
      ['operation', 'outcome'],
      revisionBucketsSeconds,
    ),
    syncSeconds: metrics.histogram(
      'sync_seconds',
      "Time from the watcher's event to the updated row.",
      [],
      syncBucketsSeconds,
    ),
    reopened: metrics.counter(
      'revisions_reopened_total',
      'Newest revisions that were applied again because the cluster showed an older one.',
      [],
    ),
    comparedAbsent: metrics.counter(
      'sync_found_absent_total',
      'Deleted deployments that were only found by a comparison with the cluster.',
      [],
    ),
  };
}
