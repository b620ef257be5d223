/** Limits the records per second, for all lanes together. Pure: the time is a parameter. */
export class RateGate {
  readonly #ratePerSecond: number | null;
  #level = 0;
  #atMs: number;

  /** Null: as fast as possible. */
  constructor(ratePerSecond: number | null, nowMs: number) {
    this.#ratePerSecond = ratePerSecond;
    this.#atMs = nowMs;
  }

  /**
   * Returns how many records may be made now, from 0 to `requested`, and counts them as made. It waits
   * for a whole `unit`, so that aggregated records are full.
   */
  take(requested: number, nowMs: number, unit = 1): number {
    if (this.#ratePerSecond === null) return requested;
    const earned = (Math.max(0, nowMs - this.#atMs) * this.#ratePerSecond) / 1_000;
    // After a stall of more than a second, the rest isn't made up for, so there is no burst.
    this.#level = Math.min(Math.max(unit, this.#ratePerSecond), this.#level + earned);
    this.#atMs = nowMs;
    const whole = Math.min(unit, requested);
    const taken = Math.min(requested, Math.floor(this.#level / whole) * whole);
    this.#level -= taken;
    return taken;
  }
}
