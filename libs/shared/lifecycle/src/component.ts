/**
 * A component of a process with its own lifecycle. If several apps share a process, one of them can
 * fail, stop and restart while the others continue.
 *
 *   starting ──started──▶ running ──fail──▶ stopping ──hooks done──▶ back-off ──▶ starting
 *      │ throws                                ▲
 *      └───────────────────────────────────────┘      the process's signal ends it from any state
 */
import type { BackoffPolicy } from '@windlass/base';
import type { Log } from '@windlass/telemetry';
import type { Health } from './health.ts';
import { createStopHooks, type Lifetime } from './lifetime.ts';
import { superviseLoop } from './supervise.ts';

export type ComponentOptions = {
  /** The name in logs and in the liveness report. Unique in the process. */
  readonly name: string;
  /** The lifetime of the process. */
  readonly lifetime: Lifetime;
  readonly health: Health;
  readonly log: Log;
  /**
   * Starts the component, and resolves when it works. It gets its own lifetime and health. `fail`
   * stops only this component, and removes its health checks.
   */
  readonly start: (lifetime: Lifetime, health: Health) => Promise<void>;
};

/** Delay before a failed component is restarted. There is no limit of attempts. */
const backoff: BackoffPolicy = { initialMs: 500, maxMs: 30_000 };

/**
 * Keeps a component running until the process stops. If it fails, liveness fails too, until it has
 * restarted.
 */
export function startComponent({ name, lifetime, health, log, start }: ComponentOptions): void {
  let failure: unknown = null;
  health.liveness(name, () => {
    if (failure !== null) throw failure;
  });
  const loop = superviseLoop(
    name,
    async (signal) => {
      try {
        await runComponent({ signal, health, log, start, onStarted: () => (failure = null) });
      } catch (error) {
        failure = error;
        throw error;
      }
    },
    { signal: lifetime.signal, log, backoff },
  );
  lifetime.onStop(name, () => loop);
}

/** Runs the component once. If it fails, rejects after its stop hooks have run. */
async function runComponent(
  options: Pick<ComponentOptions, 'health' | 'log' | 'start'> & {
    readonly signal: AbortSignal;
    readonly onStarted: () => void;
  },
): Promise<void> {
  const stopping = new AbortController();
  const stopped = Promise.withResolvers<void>();
  // Prevents an unhandled rejection if nothing awaits the promise yet.
  stopped.promise.catch(() => undefined);
  const signal = AbortSignal.any([options.signal, stopping.signal]);
  signal.addEventListener('abort', () => stopped.resolve());
  const hooks = createStopHooks();
  const component = options.health.forComponent();
  const lifetime: Lifetime = { signal, onStop: hooks.add, fail: (error) => stopped.reject(error) };
  try {
    await options.start(lifetime, component.health);
    options.onStarted();
    await stopped.promise;
  } finally {
    stopping.abort();
    await hooks.run(options.log);
    component.remove();
  }
}
