/** Leases and runs the checks of the pools' namespaces that are due. */
import { getErrorMessage } from '@windlass/base';
import { KubeError } from '@windlass/kube';
import { createDueWork, type DueWork, type OwnTasks, type Task } from '@windlass/lifecycle';
import type { PreviewRecord } from '@windlass/team-store';
import type { Log } from '@windlass/telemetry';
import { type CheckDeps, checkPreview } from './check-preview.ts';
import { revokeMarker } from './marker.ts';

type CheckerDeps = Omit<CheckDeps, 'signal'> & {
  readonly log: Pick<Log, 'warn'>;
  readonly hasPools: () => boolean;
};

/** Each check sends one request at a time, and each request has a deadline. */
const runningChecksMax = 8;
/** After this time, another worker repeats the check of one that was killed. */
const leaseMs = 15_000;
/** Without pools, rounds only have to remove the rows of the last one. */
const idleIntervalMs = 5_000;
const delayMsMin = 1_000;
/** Also the period for open and occupied namespaces. */
const delayMsMax = 30_000;
/** Longer than a lease, after which a failed check is repeated. */
const patienceMs = 60_000;

export function createPreviewChecker(deps: CheckerDeps): DueWork {
  const { previews, log } = deps;
  /** By namespace: when this worker first saw its current ID and state. */
  const firstSeen = new Map<string, { readonly phase: string; readonly atMs: number }>();
  let lastRoundAtMs = -Infinity;

  function measureWaitMs({ namespace, id, state }: PreviewRecord): number {
    const phase = `${id} ${state}`;
    const seen = firstSeen.get(namespace);
    if (seen?.phase === phase) return performance.now() - seen.atMs;
    firstSeen.set(namespace, { phase, atMs: performance.now() });
    return 0;
  }

  async function check(row: PreviewRecord, signal: AbortSignal): Promise<void> {
    const waitedMs = measureWaitMs(row);
    try {
      await checkPreview({ ...deps, signal }, row, { nowMs: Date.now(), waitedMs });
    } catch (error) {
      // A pipeline waits for such a row. The others are due again when their lease expires.
      const isAwaited = row.state === 'opening' || (row.state === 'open' && !row.isConfirmed);
      if (isAwaited) await previews.postponeCheck(row, delayMsMin);
      throw error;
    }
    await previews.postponeCheck(row, getDelayMs(row, waitedMs));
  }

  function logError(namespace: string, error: unknown): void {
    log.warn('preview_not_checked', { namespace, reason: getErrorMessage(error) });
  }

  function toTask(
    { namespace }: PreviewRecord,
    work: (signal: AbortSignal) => Promise<void>,
  ): Task {
    const run = async (signal: AbortSignal) => {
      try {
        await work(signal);
      } catch (error) {
        if (!(error instanceof KubeError) || signal.aborted) throw error;
        // A broken preview must not report the loop as stalled. A stuck cleanup has its own alert.
        logError(namespace, error);
      }
      return true;
    };
    return { key: namespace, run };
  }

  async function* lease(own: OwnTasks): AsyncIterable<Task> {
    const isIdle = !deps.hasPools() && performance.now() - lastRoundAtMs < idleIntervalMs;
    if (isIdle) return;
    for (const row of await previews.syncPools()) {
      firstSeen.delete(row.namespace);
      if (row.id !== null) yield toTask(row, (signal) => revokeMarker({ ...deps, signal }, row));
    }
    const except = own.listRunning();
    const limit = runningChecksMax - except.length;
    for (const row of await previews.leaseChecks({ limit, leaseMs, except })) {
      yield toTask(row, (signal) => check(row, signal));
    }
    lastRoundAtMs = performance.now();
  }

  return createDueWork({ concurrency: runningChecksMax, patienceMs, lease, onError: logError });
}

function getDelayMs({ state, expiresAt }: PreviewRecord, waitedMs: number): number {
  if (expiresAt === null) return delayMsMax;
  // The longer a cleanup or an expiry is overdue, the less often it is checked.
  const untilExpiryMs = expiresAt.getTime() - Date.now();
  const delayMs = state === 'closing' ? waitedMs / 10 : Math.abs(untilExpiryMs);
  return Math.min(Math.max(delayMs, delayMsMin), delayMsMax);
}
