/** Decides when a component that exited is restarted. Pure: time and randomness are inputs. */
import { backoffDelayMs, type Random } from '@windlass/base';

export type RestartPolicy = {
  /** Delay after the first failure. */
  readonly initialMs: number;
  /** Maximum delay. A component that can't start is still tried this often. */
  readonly maxMs: number;
  /** After a component was ready for this long, its earlier failures are forgotten. */
  readonly stableMs: number;
};

/**
 * 0.5 s is hardly noticeable after a single crash. 15 s limits the load of a crash loop, and a
 * repaired component still comes back soon.
 */
export const restartPolicy: RestartPolicy = { initialMs: 500, maxMs: 15_000, stableMs: 30_000 };

export type RestartHistory = {
  /** Failures in a row, without a ready time of stableMs in between. */
  readonly failures: number;
  /** The latest failures in a row without a ready time. Invariant: startFailures <= failures. */
  readonly startFailures: number;
};

export const noFailures: RestartHistory = { failures: 0, startFailures: 0 };

/**
 * Decides what happens after the component has exited.
 *
 * @param readyForMs how long it was ready; null if it never was
 */
export function afterExit(
  history: RestartHistory,
  readyForMs: number | null,
  policy: RestartPolicy,
  random: Pick<Random, 'next'>,
): { readonly history: RestartHistory; readonly delayMs: number } {
  const stable = readyForMs !== null && readyForMs >= policy.stableMs;
  const failures = (stable ? 0 : history.failures) + 1;
  const startFailures = readyForMs === null ? history.startFailures + 1 : 0;
  return {
    history: { failures, startFailures },
    delayMs: backoffDelayMs(failures, policy, random),
  };
}
