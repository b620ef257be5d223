/**
 * Divides the readings of the databases' usage among the workers, by namespace. See ADR 0095.
 *
 * Teams decide how long their pods take to respond, so this differs from `shareChecks`: more
 * readings run at once, and a lease lasts for the whole period.
 */
import type { ObservedStore } from '@windlass/deployment-store';
import { createDueWork, type DueWork, type OwnTasks, type Task } from '@windlass/lifecycle';
import type { Log } from '@windlass/telemetry';
import { getCheckTimes } from '../sync/share-checks.ts';

type UsageWorkDeps = {
  readonly checks: Pick<ObservedStore, 'findPostponedChecks' | 'leaseCheck'>;
  readonly listNamespaces: () => Promise<readonly string[]>;
  /** Must return soon after the signal aborts. */
  readonly read: (namespace: string, validMs: number, signal: AbortSignal) => Promise<void>;
  readonly log: Pick<Log, 'warn'>;
};

/** Read by one worker at the same time. Each has at most four open connections. */
const namespacesAtOnceMax = 32;
/** One missed reading, such as during a restart of a worker, doesn't make the usage unknown. */
const validPeriods = 3;
/** With a short period, slow pods would otherwise make the readings of their neighbours expire. */
const validMsMin = 180_000;

/** @param intervalMs the setting STATUS_SYNC_INTERVAL */
export function createUsageWork(deps: UsageWorkDeps, intervalMs: number): DueWork {
  const { checks, log } = deps;
  const { usageMs, delayMsMax } = getCheckTimes(intervalMs);
  const validMs = Math.max(validPeriods * usageMs, validMsMin);

  async function* lease(own: OwnTasks): AsyncIterable<Task> {
    const namespaces = await deps.listNamespaces();
    if (namespaces.length === 0) return;
    const postponed = await checks.findPostponedChecks(delayMsMax);
    for (const namespace of namespaces) {
      const name = `usage of ${namespace}`;
      if (postponed.has(name) || own.listRunning().includes(namespace)) continue;
      if (!(await checks.leaseCheck(name, usageMs))) continue;
      yield {
        key: namespace,
        run: (signal) => deps.read(namespace, validMs, signal).then(() => true),
      };
    }
  }

  return createDueWork({
    concurrency: namespacesAtOnceMax,
    patienceMs: validMs,
    lease,
    onError: (namespace, error) => log.warn('usage_not_read', { namespace, error }),
  });
}
