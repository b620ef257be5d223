/**
 * The shape of the worker's periodic loops, and the runner that starts, retries, measures and stops
 * them. Read next: all-loops.ts.
 */
import { pause } from '@windlass/base';
import { type Lifetime, superviseLoop } from '@windlass/lifecycle';
import type { Log, Metrics } from '@windlass/telemetry';
import { reportOverdueLoops } from '../metrics.ts';

/**
 * One round of a loop. It must return soon after the signal aborts.
 *
 * - Resolves with true: the round was successful. That includes a round without any work, and a
 *   round of a feature that this installation doesn't use.
 * - Resolves with false: some work has failed. The runner logs nothing, and waits `intervalMs`.
 * - Rejects: the runner logs the error, and retries with backoff instead of waiting `intervalMs`.
 */
export type Round = (signal: AbortSignal) => Promise<boolean>;

export type Loop = {
  /** The value of `loop` in the metric and in the log. */
  readonly name: string;
  /**
   * Every worker runs every loop. This field documents how the rounds of several workers relate:
   *
   * - `every worker`: each worker does all of the work, which is safe to repeat.
   * - `one worker`: PostgreSQL gives each item that is due to a single worker.
   */
  readonly doneBy: 'every worker' | 'one worker';
  /** The pause after a round. The first round starts at once. */
  readonly intervalMs: number;
  /** For a loop that only polls for due work: how often that work is due. Default: `intervalMs`. */
  readonly periodMs?: number;
  /** The longest delay before a round that has rejected is retried. */
  readonly backoffMaxMs: number;
  readonly run: Round;
};

type RunnerDeps = { readonly lifetime: Lifetime; readonly log: Log; readonly metrics: Metrics };

/** A loop, with the time of its last successful round on the clock of `performance.now()`. */
type RunningLoop = { readonly loop: Loop; lastSuccessAtMs: number };

const backoffInitialMs = 500;

/** A loop is overdue after this many periods without a success, so a single failure is tolerated. */
const periodsUntilOverdue = 2;

/** Runs the loops until the lifetime ends. The shutdown waits for the rounds that have started. */
export function startLoops(loops: readonly Loop[], { lifetime, log, metrics }: RunnerDeps): void {
  // The start counts as a success, so that a loop that never succeeds becomes overdue too.
  const runningLoops = loops.map((loop) => ({ loop, lastSuccessAtMs: performance.now() }));
  reportOverdueLoops(metrics, () =>
    runningLoops.map((running) => ({ name: running.loop.name, overdueMs: getOverdueMs(running) })),
  );
  for (const running of runningLoops) {
    const { name, backoffMaxMs } = running.loop;
    const stopped = superviseLoop(name, (signal) => runRounds(running, signal), {
      signal: lifetime.signal,
      log,
      backoff: { initialMs: backoffInitialMs, maxMs: backoffMaxMs },
    });
    lifetime.onStop(name, () => stopped);
  }
}

/** Returns when the signal aborts, and rejects if a round rejects. */
async function runRounds(running: RunningLoop, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const hasSucceeded = await running.loop.run(signal);
    if (hasSucceeded) running.lastSuccessAtMs = performance.now();
    await pause(running.loop.intervalMs, signal);
  }
}

function getOverdueMs({ loop, lastSuccessAtMs }: RunningLoop): number {
  const periodMs = loop.periodMs ?? loop.intervalMs;
  const dueAtMs = lastSuccessAtMs + periodsUntilOverdue * periodMs;
  return Math.max(performance.now() - dueAtMs, 0);
}
