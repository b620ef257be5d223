/**
 * Receives wake-ups for deployments, and calls `handleWake` for each. The API sends one for a new
 * revision, and the sweeper for a revision that is due.
 *
 * Read next: handle-wake.ts.
 */
import { newUuid, systemClock } from '@windlass/base';
import { toManifestSettings } from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import type { Consumption } from '@windlass/nats';
import { createBulkhead, slowAfterMs } from '../bulkhead.ts';
import type { WorkerContext } from '../context.ts';
import { hasPendingRoute, saveDrift } from '../sync/check-drift.ts';
import { catchUp, compareWithRecords, recordFound, recordWritten } from '../sync/handle-sync.ts';
import { type AttemptDeps, attemptRevision } from './attempt-revision.ts';
import { type HandleWakeDeps, handleWake } from './handle-wake.ts';

/** What the handler of one message needs, in addition to the worker's context. */
type MessageContext = WorkerContext & {
  readonly workerId: string;
  readonly signal: AbortSignal;
  /** Notifies the bulkhead that an attempt starts. */
  readonly attempting: () => void;
};

/** The caller stops this consumer, together with the worker's other consumers. */
export function startRevisionConsumer(context: WorkerContext): Consumption {
  const { settings, revisions, queues } = context;
  const workerId = newUuid();
  const concurrency = settings.revisionConcurrency;
  const bulkhead = createBulkhead({
    concurrency,
    postpone: revisions.postpone,
    clock: systemClock,
  });
  return queues.revisions.consume({ concurrency, slowAfterMs }, (work, signal) =>
    bulkhead(work, (attempting) => {
      const deps = toHandleWakeDeps({ ...context, workerId, signal, attempting });
      return handleWake(deps, work.key);
    }),
  );
}

export function toHandleWakeDeps(context: MessageContext): HandleWakeDeps {
  const { settings, syncDeps, signal } = context;
  return {
    revisions: context.revisions,
    log: context.log,
    metrics: syncDeps.metrics,
    workerId: context.workerId,
    leaseMs: settings.leaseMs,
    attemptsMax: settings.attemptsMax,
    backoff: context.timing.backoff,
    wake: context.queues.revisions.wake,
    wakeActivity: syncDeps.wakeActivity,
    attemptRevision: (lease, isLeased) => {
      context.attempting();
      return attemptRevision(toAttemptDeps(context, lease, isLeased), lease);
    },
    recordWritten: (lease, object) => recordWritten({ ...syncDeps, signal }, lease, object),
  };
}

/** @param isLeased true while the lease is certainly still valid, which saves a query */
function toAttemptDeps(
  context: MessageContext,
  lease: LeasedRevision,
  isLeased: () => boolean,
): AttemptDeps {
  const { settings, kube, signal, revisions, databases, teams, recovery } = context;
  const sync = { ...context.syncDeps, signal };
  let evidenceKept: Promise<void> | undefined;
  return {
    ...context.preflightSources,
    kube,
    signal,
    revisions,
    databases,
    teams,
    log: context.log,
    lockSettings: settings,
    manifestSettings: toManifestSettings(settings),
    holdsLease: async () => isLeased() || revisions.renewLease(lease, settings.leaseMs),
    findSpec: revisions.findSpec,
    recordFound: (object) => recordFound(sync, lease, object),
    keepEvidence: (object) => {
      // Once per attempt. Otherwise, a slow node could make the reads of every pass stale.
      evidenceKept ??= sync.evidence.keepBeforeChange(lease, object, signal);
      return evidenceKept;
    },
    saveDrift: async (objects, warnings) => {
      await saveDrift({ ...sync, driftSettings: settings }, lease, objects, warnings);
      // The drift check notices the Gateway's response, and a client may be waiting for that.
      if (hasPendingRoute(warnings)) await sync.store.postponeCheck(lease.namespace, 0);
    },
    catchUp: (object) => catchUp(sync, lease, object, lease),
    isUnknown: async (object) => {
      const comparison = await compareWithRecords(sync, lease, object);
      return comparison.kind === 'unknown';
    },
    mayBeFromBackup: () => recovery.predatesEpoch(lease.createdAt),
  };
}
