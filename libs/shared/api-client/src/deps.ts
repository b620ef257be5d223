/** The time, random numbers and network that calls use. Tests replace them. */
import { type Clock, pause, type Random, systemClock, systemRandom } from '@windlass/base';

export type Deps = {
  readonly fetch: (request: Request) => Promise<Response>;
  readonly clock: Clock;
  readonly random: Pick<Random, 'next'>;
  /** Resolves after `durationMs`, or earlier if the signal aborts. Never rejects. */
  readonly pause: (durationMs: number, signal: AbortSignal) => Promise<void>;
};

export const systemDeps: Deps = {
  fetch: (request) => globalThis.fetch(request),
  clock: systemClock,
  random: systemRandom,
  pause,
};
