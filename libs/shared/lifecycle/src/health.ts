/**
 * Health checks for the probes. Liveness fails if a component of this process is dead, and a
 * restart would help. Readiness fails if the process can't work now, because a dependency is
 * unavailable.
 */
import { assert } from '@windlass/base';
import { withDeadline } from './deadline.ts';

/** Healthy if it returns or resolves. The error is the reason. */
type HealthCheck = () => unknown;

type ComponentHealth = { readonly ok: true } | { readonly ok: false; readonly error: unknown };

export type HealthReport = {
  /** True if all components are ok, except for optional ones. Also true without components. */
  readonly ok: boolean;
  /** Sorted by name, including optional ones. */
  readonly components: Readonly<Record<string, ComponentHealth>>;
};

export type Health = {
  /** Adds a check for a component of this process. Names must be unique. */
  readonly liveness: (name: string, check: HealthCheck) => void;
  /** Adds a check for another process. Liveness shows its state, but doesn't fail. */
  readonly remote: (name: string, check: HealthCheck) => void;
  /** Adds a check for a dependency. Names must be unique. */
  readonly readiness: (name: string, check: HealthCheck) => void;
  /**
   * Like `readiness` until the check has passed once, and like `optional` from then on. For a
   * dependency that all replicas behind a Service share: if they all left it, none could tell its
   * callers what is down.
   */
  readonly requiredOnce: (name: string, check: HealthCheck) => void;
  /**
   * Adds a check for a dependency that the process can run without. Readiness shows its state, but
   * doesn't fail. Names must be unique among all readiness checks.
   */
  readonly optional: (name: string, check: HealthCheck) => void;
  /**
   * For processes that respond to probes before they have started completely. Readiness fails with
   * a component `start` until the returned function is called.
   */
  readonly starting: () => () => void;
  /** For a component that may stop before the process does. `remove` removes all its checks. */
  readonly forComponent: () => { readonly health: Health; readonly remove: () => void };
  readonly live: () => Promise<HealthReport>;
  readonly ready: () => Promise<HealthReport>;
};

/** A check that takes longer has failed. Below the 1 s that Kubernetes waits by default. */
export const healthCheckDeadlineMs = 900;

/** When a failure of the check fails the whole report. */
type Need = 'always' | 'once' | 'never';
type Check = { readonly run: () => Promise<unknown>; need: Need };
type Checks = Map<string, Check>;

const startName = 'start';

/** Starts without checks. Each check runs only once at a time, even if it hangs. */
export function createHealth(): Health {
  return buildHealth(new Map(), new Map(), () => undefined);
}

/** @param added called with a function that removes the new check */
function buildHealth(
  liveness: Checks,
  readiness: Checks,
  added: (remove: () => void) => void,
): Health {
  const add = (checks: Checks, name: string, check: HealthCheck, need: Need) => {
    assert(!checks.has(name), `the health check ${name} is registered twice`);
    checks.set(name, { run: oneAtATime(check), need });
    const remove = () => void checks.delete(name);
    added(remove);
    return remove;
  };
  return {
    liveness: (name, check) => void add(liveness, name, check, 'always'),
    remote: (name, check) => void add(liveness, name, check, 'never'),
    readiness: (name, check) => void add(readiness, name, check, 'always'),
    requiredOnce: (name, check) => void add(readiness, name, check, 'once'),
    optional: (name, check) => void add(readiness, name, check, 'never'),
    starting: () => add(readiness, startName, stillStarting, 'always'),
    forComponent: () => {
      const removes: (() => void)[] = [];
      const health = buildHealth(liveness, readiness, (remove) => removes.push(remove));
      return { health, remove: () => removes.forEach((remove) => remove()) };
    },
    live: () => report(liveness),
    ready: () => report(readiness),
  };
}

function stillStarting(): never {
  throw new Error('still starting');
}

function oneAtATime(check: HealthCheck): () => Promise<unknown> {
  let inFlight: Promise<unknown> | null = null;
  return () => {
    // Starts asynchronously, so that `finally` runs after the assignment even if the check throws.
    inFlight ??= Promise.resolve()
      .then(check)
      .finally(() => {
        inFlight = null;
      });
    return inFlight;
  };
}

async function report(checks: Checks): Promise<HealthReport> {
  const inOrder = [...checks].toSorted(([left], [right]) => (left < right ? -1 : 1));
  const outcomes = await Promise.all(
    inOrder.map(async ([name, check]) => {
      const health = await runCheck(name, check.run);
      if (health.ok && check.need === 'once') check.need = 'never';
      return { name, isOptional: check.need === 'never', health };
    }),
  );
  return {
    ok: outcomes.every(({ isOptional, health }) => isOptional || health.ok),
    components: Object.fromEntries(outcomes.map(({ name, health }) => [name, health])),
  };
}

async function runCheck(name: string, run: () => Promise<unknown>): Promise<ComponentHealth> {
  try {
    await withDeadline(run(), healthCheckDeadlineMs, `the ${name} health check`);
    return { ok: true };
  } catch (error) {
    return { ok: false, error };
  }
}
