/**
 * A clock without the pauses of the process, used for sessions, waits and the ticks of Raft. After
 * a pause, the node reads its sockets before it starts an election. And sessions don't expire
 * because the node couldn't receive their renewals.
 */

export type PassedTime = {
  /** Ticks of Raft that are due. */
  readonly ticks: number;
  /** How long the process was paused, or 0. */
  readonly pauseMs: number;
};

export class AwakeClock {
  readonly #tickMs: number;
  readonly #pauseMsMin: number;
  #lastMs: number;
  #debtMs = 0;
  #awakeMs = 0;

  /** @param pauseMsMin a longer time between two turns counts as a pause */
  constructor(tickMs: number, pauseMsMin: number, nowMs: number) {
    this.#tickMs = tickMs;
    this.#pauseMsMin = pauseMsMin;
    this.#lastMs = nowMs;
  }

  get awakeMs(): number {
    return this.#awakeMs;
  }

  /** @param nowMs the time of a monotonic clock */
  pass(nowMs: number): PassedTime {
    const passedMs = Math.max(nowMs - this.#lastMs, 0);
    this.#lastMs = nowMs;
    const pauseMs = passedMs > this.#pauseMsMin ? passedMs : 0;
    const countedMs = pauseMs > 0 ? this.#tickMs : passedMs;
    this.#awakeMs += countedMs;
    this.#debtMs += countedMs;
    const ticks = Math.floor(this.#debtMs / this.#tickMs);
    this.#debtMs -= ticks * this.#tickMs;
    return { ticks, pauseMs };
  }
}
