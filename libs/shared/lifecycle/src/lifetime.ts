/** The components that an app registers when it starts, and their shutdown in reverse order. */
import type { Log } from '@windlass/telemetry';

export type StopHook = () => void | Promise<void>;

/** The lifecycle of one process, as its components see it. */
export type Lifetime = {
  /** Aborts at the start of the shutdown, before the first stop hook runs. */
  readonly signal: AbortSignal;
  /**
   * Registers a stop hook. Hooks run in reverse order, so register each one right after its
   * component has started. If a hook fails, the error is logged, and the other hooks still run.
   */
  readonly onStop: (name: string, hook: StopHook) => void;
  /** Reports that an essential component has failed. The process shuts down with exit code 1. */
  readonly fail: (error: unknown) => void;
};

type NamedHook = { readonly name: string; readonly hook: StopHook };

/** The stop hooks of a lifetime. Only this package runs them. */
export type StopHooks = {
  readonly add: (name: string, hook: StopHook) => void;
  /** Runs all hooks one by one, the last one first. Resolves when all are done. */
  readonly run: (log: Log) => Promise<void>;
  /** The hook that runs now, or null. Named in the log if the grace period isn't long enough. */
  readonly running: () => string | null;
};

export function createStopHooks(): StopHooks {
  const hooks: NamedHook[] = [];
  let running: string | null = null;
  return {
    add: (name, hook) => hooks.push({ name, hook }),
    running: () => running,
    run: async (log) => {
      for (let next = hooks.pop(); next !== undefined; next = hooks.pop()) {
        running = next.name;
        try {
          await next.hook();
        } catch (error) {
          log.warn('stop_hook_failed', { hook: next.name, error });
        }
      }
      running = null;
    },
  };
}
