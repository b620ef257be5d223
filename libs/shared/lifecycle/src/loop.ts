/**
 * The shape of every periodic loop, and the runner that starts, retries, measures and stops it.
 * See ADR 0083. Read next: due-work.ts.
 */
import { assert, pause } from '@windlass/base';
import type { Log, Metrics } from '@windlass/telemetry';
import type { Lifetime } from './lifetime.ts';
import { superviseLoop } from './supervise.ts';

/**
 * One round of a loop. It must return soon after the signal aborts.
 *
 * - Resolves with true: the round was successful. That includes a round without any work, and a
 *   round of a feature that this installation doesn't use.
 * - Resolves with false: some work has failed. The runner logs nothing, and waits `retryMs`.
 * - Rejects: the runner logs the error, and retries with backoff.
 */
export type Round = (signal: AbortSignal) => Promise<boolean>;

export type Loop = {
  /**
   * The value of `loop` in the metric and in the log. Unique in the process, which in the single
   * pod runs four apps.
   */
  readonly name: string;
  /** The pause after a round. The first round starts at once. */
  readonly intervalMs: number;
  /** The pause after a round that has resolved with false. Default: `intervalMs`. */
  readonly retryMs?: number;
  /** For a loop that only polls for due work: how often that work is due. Default: `intervalMs`. */
  readonly periodMs?: number;
  /** The longest delay before a round that has rejected is retried. Default: 30 s. */
  readonly backoffMaxMs?: number;
  readonly run: Round;
  /** Called after the last round. Waits for work that the rounds have left running. Never rejects. */
  readonly drain?: () => Promise<void>;
};

type Telemetry = { readonly log: Log; readonly metrics: Metrics };

/** A loop, with the time of its last successful round on the clock of `performance.now()`. */
type RunningLoop = { readonly loop: Loop; lastSuccessAtMs: number };

const backoffInitialMs = 500;
const backoffMaxMsDefault = 30_000;

/** A loop is overdue after this many periods without a success, so a single failure is tolerated. */
const periodsUntilOverdue = 2;

/** The running loops of each process, by name. They share one gauge, whoever has started them. */
const loopsByMetrics = new WeakMap<Metrics, Map<string, RunningLoop>>();

/** Runs the loops until the lifetime ends. The shutdown waits for the rounds that have started. */
export function startLoops(
  loops: readonly Loop[],
  { lifetime, log, metrics }: Telemetry & { readonly lifetime: Lifetime },
): void {
  for (const loop of loops) {
    const stopped = runLoop(loop, lifetime.signal, { log, metrics });
    lifetime.onStop(loop.name, () => stopped);
  }
}

/**
 * Runs one loop until the signal aborts. Use it for a loop that ends before its process, or that
 * the shutdown needn't wait for. Resolves after the last round, and then the metric no longer has
 * the loop. Never rejects.
 *
 * @throws if the process already runs a loop with this name
 */
export function runLoop(loop: Loop, signal: AbortSignal, telemetry: Telemetry): Promise<void> {
  const { name, backoffMaxMs = backoffMaxMsDefault } = loop;
  const runningLoops = loopsByMetrics.get(telemetry.metrics) ?? registerGauge(telemetry.metrics);
  assert(!runningLoops.has(name), `two loops are named ${name}`);
  // The start counts as a success, so that a loop that never succeeds becomes overdue too.
  const running = { loop, lastSuccessAtMs: performance.now() };
  runningLoops.set(name, running);
  return superviseLoop(name, () => runRounds(running, signal), {
    signal,
    log: telemetry.log,
    backoff: { initialMs: backoffInitialMs, maxMs: backoffMaxMs },
  })
    .then(loop.drain)
    .finally(() => runningLoops.delete(name));
}

/** Returns when the signal aborts, and rejects if a round rejects. */
async function runRounds(running: RunningLoop, signal: AbortSignal): Promise<void> {
  const { run, intervalMs, retryMs = intervalMs } = running.loop;
  while (!signal.aborted) {
    const hasSucceeded = await run(signal);
    if (hasSucceeded) running.lastSuccessAtMs = performance.now();
    await pause(hasSucceeded ? intervalMs : retryMs, signal);
  }
}

/**
 * Returns the loops that the gauge reports. It is computed for each scrape, so it also grows while
 * a round hangs. It leaves out the periods, so that the alert needs only one threshold.
 */
function registerGauge(metrics: Metrics): Map<string, RunningLoop> {
  const runningLoops = new Map<string, RunningLoop>();
  loopsByMetrics.set(metrics, runningLoops);
  metrics.gauge(
    'loop_overdue_seconds',
    "Time since a loop's last successful round, or since its start, minus two of its periods. At least 0.",
    ['loop'],
    (gauge) => {
      gauge.reset();
      for (const [loop, running] of runningLoops)
        gauge.set({ loop }, getOverdueMs(running) / 1_000);
    },
  );
  return runningLoops;
}

function getOverdueMs({ loop, lastSuccessAtMs }: RunningLoop): number {
  const periodMs = loop.periodMs ?? loop.intervalMs;
  const dueAtMs = lastSuccessAtMs + periodsUntilOverdue * periodMs;
  return Math.max(performance.now() - dueAtMs, 0);
}
