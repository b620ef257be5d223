/**
 * Starts the checks of the pools' namespaces that are due. A round doesn't wait for them, so a
 * namespace that hangs or fails neither delays the others nor raises the alert for stalled loops.
 */
import { getErrorMessage } from '@windlass/base';
import type { Round } from '@windlass/lifecycle';
import type { PreviewRecord } from '@windlass/postgres';
import type { Log } from '@windlass/telemetry';
import { type CheckDeps, checkPreview } from './check-preview.ts';
import { revokeMarker } from './marker.ts';

export type PreviewChecker = {
  readonly runRound: Round;
  /** Waits for the checks that have started. */
  readonly drain: () => Promise<void>;
};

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

export function createPreviewChecker(deps: CheckerDeps): PreviewChecker {
  const { previews, log } = deps;
  /** The running checks, with their namespaces. */
  const running = new Map<Promise<void>, string>();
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

  function track({ namespace }: PreviewRecord, work: Promise<void>, signal: AbortSignal): void {
    const logged = work.catch((error: unknown) => {
      if (signal.aborted) return;
      log.warn('preview_not_checked', { namespace, reason: getErrorMessage(error) });
    });
    running.set(logged, namespace);
    void logged.then(() => running.delete(logged));
  }

  return {
    runRound: async (signal) => {
      const isIdle = !deps.hasPools() && performance.now() - lastRoundAtMs < idleIntervalMs;
      if (isIdle) return true;
      for (const row of await previews.syncPools()) {
        firstSeen.delete(row.namespace);
        if (row.id !== null) track(row, revokeMarker({ ...deps, signal }, row), signal);
      }
      const limit = Math.max(runningChecksMax - running.size, 0);
      const due = await previews.leaseChecks({ limit, leaseMs, except: [...running.values()] });
      for (const row of due) track(row, check(row, signal), signal);
      lastRoundAtMs = performance.now();
      return true;
    },
    drain: async () => {
      await Promise.all(running.keys());
    },
  };
}

function getDelayMs({ state, expiresAt }: PreviewRecord, waitedMs: number): number {
  if (expiresAt === null) return delayMsMax;
  // The longer a cleanup or an expiry is overdue, the less often it is checked.
  const untilExpiryMs = expiresAt.getTime() - Date.now();
  const delayMs = state === 'closing' ? waitedMs / 10 : Math.abs(untilExpiryMs);
  return Math.min(Math.max(delayMs, delayMsMin), delayMsMax);
}
