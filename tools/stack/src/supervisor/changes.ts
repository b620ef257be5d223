/** Lets tasks wait for a condition that depends on other tasks of the same process. */
export type Changes = {
  /** Call this after a change. Rechecks all waiting conditions. */
  readonly notify: () => void;
  /** Resolves once the condition holds. */
  readonly until: (condition: () => boolean) => Promise<void>;
};

export function createChanges(): Changes {
  const waiting = new Set<() => void>();
  return {
    notify: () => {
      for (const check of waiting) check();
    },
    until: (condition) =>
      new Promise((resolve) => {
        const check = () => {
          if (!condition()) return;
          waiting.delete(check);
          resolve();
        };
        waiting.add(check);
        check();
      }),
  };
}
