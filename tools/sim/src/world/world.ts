/** What all scenarios share: time, network, trace, and one root seed for all random streams. */
import { type Random, seededRandom } from '@windlass/base';
import { Network } from './network.ts';
import { Scheduler } from './scheduler.ts';

/** The newest events of a run, to understand a failure. */

/** The last election or two usually explain a failure. */
const eventsMax = 120;

/** The newest events of a run, to understand a failure. */
class Trace {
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

export type World = {
  readonly random: Random;
  readonly scheduler: Scheduler;
  readonly network: Network;
  readonly trace: Trace;
};

export function newWorld(scenario: string, seed: number): World {
  const random = seededRandom(`${scenario}/${seed}`);
  const scheduler = new Scheduler();
  const shape = random.child('network-shape');
  const network = new Network(scheduler, random.child('network'), {
    latencyMinMs: shape.pick([0.1, 1, 5]),
    latencyMaxMs: shape.pick([5, 20, 60]),
    lossRate: shape.pick([0, 0, 0.01, 0.1]),
    duplicateRate: shape.pick([0, 0.05]),
  });
  return { random, scheduler, network, trace: new Trace(() => scheduler.nowMs) };
}

export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
  readonly invariant: string;

  constructor(invariant: string, message: string) {
    super(message);
    this.invariant = invariant;
  }
}

export function mustHold(condition: boolean, invariant: string, message: () => string): void {
  if (!condition) throw new InvariantViolation(invariant, message());
}
