/** Runs a scenario with one seed, and returns its statistics or its failure. */
import { AssertionError } from '@windlass/base';
import type { Scenario, ScenarioOptions, Stats } from './scenario.ts';
import { InvariantViolation, newWorld } from './world/world.ts';

export type Failure = {
  readonly scenario: string;
  readonly seed: number;
  readonly ticks: number;
  readonly isSteady: boolean;
  /** When the failure was noticed, in virtual milliseconds. */
  readonly atTick: number;
  readonly invariant: string;
  readonly message: string;
  /** Where it was thrown. */
  readonly stack: string;
  /** Newest last. */
  readonly events: readonly string[];
};

export type SeedOutcome =
  { readonly ok: true; readonly stats: Stats } | { readonly ok: false; readonly failure: Failure };

export async function runSeed(
  scenario: Scenario,
  seed: number,
  options: ScenarioOptions,
): Promise<SeedOutcome> {
  const world = newWorld(scenario.name, seed);
  try {
    return { ok: true, stats: await scenario.run(world, options) };
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return {
      ok: false,
      failure: {
        scenario: scenario.name,
        seed,
        ticks: options.ticks,
        isSteady: options.isSteady === true,
        atTick: world.scheduler.nowMs,
        invariant: getInvariantName(error),
        message: error.message,
        stack: error.stack ?? '',
        events: world.trace.lines(),
      },
    };
  }
}

/** The code under test has its own assertions, too. */
function getInvariantName(error: Error): string {
  if (error instanceof InvariantViolation) return error.invariant;
  return error instanceof AssertionError ? 'assertion' : error.name;
}
