/** The newest events of a run, to understand a failure. */

/** The last election or two usually explain a failure. */
const eventsMax = 120;

export class Trace {
  readonly #now: () => number;
  readonly #events: (readonly [atMs: number, ...parts: (string | number)[]])[] = [];
  #count = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** The parts are only joined when the trace is read. */
  add(...parts: (string | number)[]): void {
    this.#events[this.#count % eventsMax] = [this.#now(), ...parts];
    this.#count += 1;
  }

  lines(): readonly string[] {
    const from = this.#count <= eventsMax ? 0 : this.#count % eventsMax;
    return [...this.#events.slice(from), ...this.#events.slice(0, from)].map(
      ([atMs, ...parts]) => `${atMs.toFixed(2).padStart(12)}  ${parts.join(' ')}`,
    );
  }
}
