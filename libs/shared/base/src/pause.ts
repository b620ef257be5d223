/** Calls `run` once after the delay. Returns a function that cancels it. */
export function startTimer(delayMs: number, run: () => void): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}

/**
 * Resolves after the delay, or when the signal aborts. Never rejects.
 *
 * @param after for code that runs in virtual time
 */
export function pause(delayMs: number, signal?: AbortSignal, after = startTimer): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  const { promise, resolve } = Promise.withResolvers<void>();
  const finish = () => {
    stopTimer();
    signal?.removeEventListener('abort', finish);
    resolve();
  };
  const stopTimer = after(delayMs, finish);
  signal?.addEventListener('abort', finish);
  return promise;
}

/**
 * Returns the result of the work or, at the deadline, the result of `onDeadline`, which may throw.
 * The work continues, and its result is ignored.
 */
export async function raceDeadline<Value, Late>(
  work: Promise<Value>,
  deadlineMs: number,
  onDeadline: () => Late,
  after = startTimer,
): Promise<Value | Late> {
  const late = Promise.withResolvers<void>();
  const stopTimer = after(Math.max(0, deadlineMs), late.resolve);
  try {
    return await Promise.race([work, late.promise.then(onDeadline)]);
  } finally {
    stopTimer();
  }
}
