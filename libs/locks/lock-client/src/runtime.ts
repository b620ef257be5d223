/** The time, random numbers and network that a client uses. Tests replace them. */
import { type Clock, type Random, startTimer, systemClock, systemRandom } from '@windlass/base';
import type { SessionRequestFrame, SessionResponseFrame } from '@windlass/lock-wire';
import type { Route } from './session/address-plan.ts';
import type { StreamEnd } from './session/stream-end.ts';

export type StreamListener = {
  readonly frame: (frame: SessionResponseFrame) => void;
  /** Called once, after all other callbacks. */
  readonly ended: (end: StreamEnd) => void;
};

export type SessionStream = {
  readonly send: (frame: SessionRequestFrame) => void;
  /** After this, the listener is no longer called. */
  readonly cancel: () => void;
  /**
   * Like cancel(), for an unresponsive node: the next stream to its address gets a new connection.
   */
  readonly giveUpConnection: () => void;
};

/** Opens Session streams. */
export type SessionTransport = {
  readonly open: (route: Route, listener: StreamListener) => SessionStream;
};

export type Runtime = {
  /** Milliseconds of a monotonic clock. */
  readonly nowMs: () => number;
  readonly random: Pick<Random, 'next'>;
  /** Calls `run` once after the delay. Returns a function that cancels it. */
  readonly after: (delayMs: number, run: () => void) => () => void;
  /** Calls `run` at the end of this turn of the event loop. */
  readonly endOfTurn: (run: () => void) => void;
};

/** A smaller difference between the clocks is only an adjustment of the wall clock. */
const sleepMsMin = 1_000;

/**
 * A monotonic clock that also counts the time while the machine was suspended. Linux stops its
 * monotonic clock during that time, but not the wall clock. If the wall clock is set forward,
 * sessions end too early here, which is safe.
 */
export function createSuspendAwareClock({ monotonicMs, nowMs }: Clock): () => number {
  let offsetMs = nowMs() - monotonicMs();
  let asleepMs = 0;
  return () => {
    const ms = monotonicMs();
    const missedMs = nowMs() - ms - offsetMs;
    offsetMs += missedMs;
    if (missedMs > sleepMsMin) asleepMs += missedMs;
    return ms + asleepMs;
  };
}

export const systemRuntime: Runtime = {
  nowMs: createSuspendAwareClock(systemClock),
  random: systemRandom,
  after: startTimer,
  endOfTurn: (run) => {
    setImmediate(run);
  },
};
