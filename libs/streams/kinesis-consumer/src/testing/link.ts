/** Calls from one process to one service. They can be late or lost, or be done after a timeout. */
import { fail, ok, type Random, type Result } from '@windlass/base';
import type { VirtualProcess, VirtualTime } from './virtual-time.ts';

export type Trouble = {
  latencyMsMax: number;
  /** Nothing goes through. */
  isCut: boolean;
  /** Share of calls that aren't done. */
  lossRatio: number;
  /** Share of calls that are done, but whose answers are lost. */
  silenceRatio: number;
  /** Share of calls that are done seconds after the caller gave up. */
  lateRatio: number;
};

export type LinkDeps = {
  readonly world: VirtualTime;
  readonly process: VirtualProcess;
  readonly random: Random;
  /** Without faults. */
  readonly latencyMsMax: number;
};

/** How long a caller waits for an answer, and how much later a late call is done. */
const deadlineMs = 1_500;
const lateMsMax = 8_000;

export class Link {
  readonly trouble: Trouble;
  readonly #deps: LinkDeps;

  constructor(deps: LinkDeps) {
    this.#deps = deps;
    this.trouble = noFaults(deps.latencyMsMax);
  }

  get process(): VirtualProcess {
    return this.#deps.process;
  }

  heal(): void {
    Object.assign(this.trouble, noFaults(this.#deps.latencyMsMax));
  }

  /** After an error, it is unknown whether the call was done, or will be. */
  async call<Outcome>(
    work: () => Outcome,
    waitMs: number = deadlineMs,
  ): Promise<Result<Outcome, string>> {
    const { process, random, world } = this.#deps;
    const { trouble } = this;
    // A request that was sent arrives, even if its sender is paused or killed.
    await world.sleep(this.#latencyMs());
    if (random.chance(trouble.lateRatio)) {
      world.after(waitMs + random.next() * lateMsMax, () => void work());
      return this.#givenUp(waitMs);
    }
    if (trouble.isCut || random.chance(trouble.lossRatio)) return this.#givenUp(waitMs);
    const outcome = work();
    if (trouble.isCut || random.chance(trouble.silenceRatio)) return this.#givenUp(waitMs);
    await process.time.sleep(this.#latencyMs());
    return ok(outcome);
  }

  async #givenUp(waitMs: number): Promise<Result<never, string>> {
    await this.#deps.process.time.sleep(waitMs);
    return fail('no answer');
  }

  #latencyMs(): number {
    return this.trouble.latencyMsMax * this.#deps.random.next();
  }
}

function noFaults(latencyMsMax: number): Trouble {
  return { latencyMsMax, isCut: false, lossRatio: 0, silenceRatio: 0, lateRatio: 0 };
}
