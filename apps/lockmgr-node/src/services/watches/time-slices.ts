/**
 * Limits the time that watches and observers take from each turn of the event loop. One change can
 * concern thousands of streams. A leader that served them all at once would miss its heartbeats.
 */
import { required } from '@windlass/base';

/** A tenth of the default interval between two of Raft's heartbeats. */
const sliceMs = 5;

/** A short piece of work, such as sending one response. */
type Step = () => void;

export class TimeSlices {
  readonly #monotonicMs: () => number;
  /**
   * The waiting steps by client, in the order in which the clients are served. A stream has at most
   * one step, so the quota of watches limits this queue. Invariant: no list is empty.
   */
  readonly #waiting = new Map<string, Step[]>();
  /** Time used in this turn of the event loop. */
  #usedMs = 0;
  #isRunning = false;
  #isNextSlicePlanned = false;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /**
   * Runs the step now if this turn has time left, and otherwise in a later turn. Clients take
   * turns, however many steps each one has.
   */
  run(client: string, step: Step): void {
    const steps = this.#waiting.get(client) ?? [];
    steps.push(step);
    this.#waiting.set(client, steps);
    if (!this.#isRunning) this.#runWaiting();
  }

  #runWaiting(): void {
    this.#isRunning = true;
    while (this.#usedMs < sliceMs && this.#waiting.size > 0) {
      this.#planNextSlice();
      const startedMs = this.#monotonicMs();
      this.#takeNext()();
      this.#usedMs += this.#monotonicMs() - startedMs;
    }
    this.#isRunning = false;
  }

  /** Takes the oldest step of the first client, and moves that client to the end. */
  #takeNext(): Step {
    const [client, steps] = required(this.#waiting.entries().next().value, 'a client is waiting');
    const step = required(steps.shift(), 'a waiting client has a step');
    this.#waiting.delete(client);
    if (steps.length > 0) this.#waiting.set(client, steps);
    return step;
  }

  #planNextSlice(): void {
    if (this.#isNextSlicePlanned) return;
    this.#isNextSlicePlanned = true;
    setImmediate(() => {
      this.#isNextSlicePlanned = false;
      this.#usedMs = 0;
      this.#runWaiting();
    });
  }
}
