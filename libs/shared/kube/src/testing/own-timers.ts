/** Tracks the running timers of this library and of `pause`, except for those of tests. */

export type OwnTimers = {
  /** Where each running timer was set. */
  readonly pending: () => readonly string[];
  readonly restore: () => void;
};

export function followOwnTimers(): OwnTimers {
  const original = { setTimeout: globalThis.setTimeout, clearTimeout: globalThis.clearTimeout };
  const pending = new Map<unknown, string>();
  const set = (run: (...values: unknown[]) => void, delayMs?: number, ...values: unknown[]) => {
    const timer = original.setTimeout(() => {
      pending.delete(timer);
      run(...values);
    }, delayMs);
    const location = findOwnCaller(new Error('place').stack ?? '');
    if (location !== null) pending.set(timer, location);
    return timer;
  };
  Object.assign(globalThis, { setTimeout: Object.assign(set, original.setTimeout) });
  globalThis.clearTimeout = (timer) => {
    pending.delete(timer);
    original.clearTimeout(timer);
  };
  return {
    pending: () => [...pending.values()],
    restore: () => void Object.assign(globalThis, original),
  };
}

/** The line that set the timer, if it is in the tracked code. */
function findOwnCaller(stack: string): string | null {
  const caller = stack.split('\n')[2] ?? '';
  const own =
    /\/shared\/(?:kube|base)\/src\//.test(caller) && !/\.test\.ts|\/testing\//.test(caller);
  return own ? caller.trim() : null;
}
