/**
 * Divides the readings of the databases' usage among the workers, by namespace. See ADR 0095.
 *
 * Teams decide how long their pods take to respond, so this differs from `shareChecks`: a round
 * doesn't wait for the readings that it starts, and a lease lasts for the whole period.
 */
import type { ObservedStore } from '@windlass/deployment-store';
import type { Round } from '@windlass/lifecycle';
import type { Log } from '@windlass/telemetry';
import { getCheckTimes } from '../sync/share-checks.ts';

type UsageRoundDeps = {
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

/**
 * A round fails if a reading has failed on this worker during the last few periods.
 *
 * @param intervalMs the setting STATUS_SYNC_INTERVAL
 */
export function createUsageRound(deps: UsageRoundDeps, intervalMs: number): Round {
  const { checks, log } = deps;
  const { usageMs, delayMsMax } = getCheckTimes(intervalMs);
  const validMs = Math.max(validPeriods * usageMs, validMsMin);
  const running = new Map<string, Promise<void>>();
  let failedAtMs = Number.NEGATIVE_INFINITY;

  function start(namespace: string, signal: AbortSignal): void {
    const reading = deps
      .read(namespace, validMs, signal)
      .catch((error: unknown) => {
        failedAtMs = performance.now();
        if (!signal.aborted) log.warn('usage_not_read', { namespace, error });
      })
      .finally(() => running.delete(namespace));
    running.set(namespace, reading);
  }

  return async (signal) => {
    const namespaces = await deps.listNamespaces();
    if (namespaces.length === 0) return true;
    const postponed = await checks.findPostponedChecks(delayMsMax);
    for (const namespace of namespaces) {
      const name = `usage of ${namespace}`;
      if (postponed.has(name) || running.has(namespace)) continue;
      if (running.size >= namespacesAtOnceMax) await Promise.race(running.values());
      if (signal.aborted) break;
      if (await checks.leaseCheck(name, usageMs)) start(namespace, signal);
    }
    return performance.now() - failedAtMs > validMs;
  };
}
