/** Clock, randomness and timers. Tests can replace them. */
import { type Clock, pause, type Random, systemClock, systemRandom } from '@windlass/base';

export type Timing = {
  readonly clock: Clock;
  readonly random: Pick<Random, 'next'>;
  /**
   * Returns after this time, or immediately when the signal aborts, so check the signal. With 0,
   * all other pending events of the process are handled first.
   */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
};

export const systemTiming: Timing = { clock: systemClock, random: systemRandom, sleep };

function sleep(ms: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  // Not a timer: if several are always due, the event loop never handles connections.
  if (ms <= 0) return new Promise((resolve) => void setImmediate(resolve));
  return pause(ms, signal);
}
