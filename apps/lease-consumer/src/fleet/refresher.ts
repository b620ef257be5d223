/** Reads a value again after each possible change. Runs one read at a time, with retries. */
import { type BackoffPolicy, backoffDelayMs, pause, systemRandom } from '@windlass/base';

/** Short, so that workers react to a change within seconds. */
const retryBackoff: BackoffPolicy = { initialMs: 100, maxMs: 2_000 };

export type Refresher = {
  /** Call this when the value may have changed. Reads it now, or after the current read. */
  readonly wake: () => void;
  /** Resolves when no read is running. */
  readonly idle: () => Promise<void>;
};

/**
 * @param read one attempt; returns false if it failed
 * @param signal stops the retries
 */
export function createRefresher(read: () => Promise<boolean>, signal: AbortSignal): Refresher {
  let isStale = false;
  let isReading = false;
  let reading: Promise<void> = Promise.resolve();

  async function readWhileStale(): Promise<void> {
    for (let failures = 0; isStale && !signal.aborted;) {
      isStale = false;
      if (await read()) {
        failures = 0;
        continue;
      }
      isStale = true;
      failures += 1;
      await pause(backoffDelayMs(failures, retryBackoff, systemRandom), signal);
    }
    isReading = false;
  }

  return {
    wake: () => {
      isStale = true;
      if (isReading) return;
      isReading = true;
      reading = readWhileStale();
    },
    idle: () => reading,
  };
}
