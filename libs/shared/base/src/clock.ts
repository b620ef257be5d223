/** The source of time. Pure packages have no Clock: they get the time as a parameter. */
export type Clock = {
  /** Wall clock, milliseconds since 1970-01-01T00:00:00Z. May jump. */
  readonly nowMs: () => number;
  /** Monotonic clock, milliseconds since an arbitrary start, with fractions. Never goes back. */
  readonly monotonicMs: () => number;
};

export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
};
