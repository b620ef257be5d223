/**
 * Divides periodic checks among the workers, so that more workers don't put more load on Kubernetes.
 *
 * Each worker polls PostgreSQL for the checks that are due, and takes a short lease on a check
 * before it runs the check. After a success, the worker postpones the check until its next period.
 * After a failure or a crash, the lease expires, and another worker takes over. A lease is never
 * renewed, so a slow check may run twice at once. That does no harm. See ADR 0082.
 */
import type { ObservedStore } from '@windlass/deployment-store';
import { createDueWork, type DueWork, type OwnTasks, type Task } from '@windlass/lifecycle';
import type { Log } from '@windlass/telemetry';

/** Whether it has succeeded. `unsettled`: it has, but is due again with the next poll. */
export type CheckResult = boolean | 'unsettled';

type SharedChecks = {
  readonly store: Pick<ObservedStore, 'findPostponedChecks' | 'leaseCheck' | 'postponeCheck'>;
  readonly listNames: () => Promise<readonly string[]>;
  readonly check: (name: string, signal: AbortSignal) => Promise<CheckResult>;
  readonly log: Pick<Log, 'warn'>;
};

type CheckTimes = {
  /** How often a worker looks for checks that are due. */
  readonly pollMs: number;
  /** How long the other workers wait for a check that has started. */
  readonly leaseMs: number;
  /** The period of the drift check of each namespace. */
  readonly driftMs: number;
  /** The period of the check of the databases' pods. Together with one poll, it is `intervalMs`. */
  readonly databasePodsMs: number;
  /** The period of the readings of the databases' usage. With one poll, it is 2 * `intervalMs`. */
  readonly usageMs: number;
  /** No check is postponed for longer. A later due time comes from an old setting or a wrong clock. */
  readonly delayMsMax: number;
};

/** Checks that one worker runs at the same time, so that a few slow ones don't delay the others. */
const concurrency = 4;
/** Limits the load on PostgreSQL if the interval is very short. */
const pollMsMin = 250;

/**
 * By default, a namespace is checked for drift every 45 s. A worker that dies delays the check by
 * one lease of 6 s and two polls of 2 s, so the check still runs within a minute.
 *
 * @param intervalMs the setting STATUS_SYNC_INTERVAL, by default 30 s
 */
export function getCheckTimes(intervalMs: number): CheckTimes {
  const pollMs = Math.max(intervalMs / 15, pollMsMin);
  return {
    pollMs,
    leaseMs: 3 * pollMs,
    driftMs: 1.5 * intervalMs,
    databasePodsMs: intervalMs - pollMs,
    usageMs: 2 * intervalMs - pollMs,
    delayMsMax: 2 * intervalMs,
  };
}

/**
 * @param intervalMs the setting STATUS_SYNC_INTERVAL
 * @param periodMs the time from the start of a check until it is due again; below 2 * intervalMs
 */
export function shareChecks(checks: SharedChecks, intervalMs: number, periodMs: number): DueWork {
  const { store, log } = checks;
  const { leaseMs, delayMsMax } = getCheckTimes(intervalMs);

  async function* lease(own: OwnTasks): AsyncIterable<Task> {
    const names = await checks.listNames();
    const postponed = await store.findPostponedChecks(delayMsMax);
    for (const name of names) {
      // A failed check is left to the other workers for one period: they may reach the cluster.
      const isSkipped =
        postponed.has(name) || own.hasFailed(name) || own.listRunning().includes(name);
      if (isSkipped || !(await store.leaseCheck(name, leaseMs))) continue;
      yield { key: name, run: (signal) => checkAndPostpone(name, signal) };
    }
  }

  async function checkAndPostpone(name: string, signal: AbortSignal): Promise<boolean> {
    const periodEndsAtMs = performance.now() + periodMs;
    const result = await checks.check(name, signal);
    if (result === false) return false;
    await store.postponeCheck(name, result === true ? periodEndsAtMs - performance.now() : 0);
    return true;
  }

  return createDueWork({
    concurrency,
    patienceMs: periodMs,
    lease,
    onError: (check, error) => log.warn('check_failed', { check, error }),
  });
}
