/** Runs a scenario with many seeds, on all cores, and prints the progress. */
import { availableParallelism } from 'node:os';
import { type KeptSeed, keepSeed, readKeptSeeds } from './kept-seeds.ts';
import type { Options } from './options.ts';
import { addFigures, describeFailure, showFigures } from './report.ts';
import type { SeedOutcome } from './run-seed.ts';
import type { Scenario } from './scenario.ts';
import { type SeedRunner, startSeedRunner } from './seed-runner.ts';

const progressEveryMs = 5_000;
/** One failure is enough to work on. A few more show whether they have the same cause. */
const failuresMax = 3;

/** @returns how many seeds failed */
export async function runScenario({ name }: Scenario, options: Options): Promise<number> {
  const { bugs, keepsSeeds, secondsMax, ticks } = options;
  const isHunt = Object.keys(bugs).length > 0;
  const seeds = listSeeds(name, options, isHunt);
  const left = seeds.values();
  const startedMs = performance.now();
  const endMs = startedMs + (secondsMax ?? Number.POSITIVE_INFINITY) * 1_000;
  const figures = new Map<string, number>();
  let shownMs = startedMs;
  let done = 0;
  let failed = 0;

  function note(outcome: SeedOutcome): void {
    done += 1;
    if (outcome.ok) addFigures(figures, outcome.figures);
    else {
      failed += 1;
      console.log(describeFailure(outcome.failure, bugs));
      if (keepsSeeds && !isHunt) keepSeed(outcome.failure);
    }
    if (performance.now() - shownMs < progressEveryMs) return;
    shownMs = performance.now();
    console.log(`${name}: ${done} of ${seeds.length} seeds, ${failed} failed`);
  }

  const isOver = () => failed >= (isHunt ? 1 : failuresMax) || performance.now() > endMs;
  async function runSome(runner: SeedRunner): Promise<void> {
    for (const { seed, ...run } of left) {
      note(await runner.run({ scenario: name, seed, options: { ...run, bugs } }));
      if (isOver()) return;
    }
  }

  const threads = Math.min(availableParallelism(), seeds.length);
  const runners = Array.from({ length: threads }, startSeedRunner);
  try {
    await Promise.all(runners.map(runSome));
  } finally {
    await Promise.all(runners.map((runner) => runner.close()));
  }
  const seconds = ((performance.now() - startedMs) / 1_000).toFixed(1);
  console.log(
    `${name}: ${done} seeds of ${ticks} ticks in ${seconds} s, ${failed} failed; ${showFigures(figures)}`,
  );
  return failed;
}

/** Seeds that failed before come first, but not for a deliberate bug or a single seed. */
function listSeeds(
  name: string,
  { firstSeed, isSteady, seedsCount, ticks }: Options,
  isHunt: boolean,
): readonly KeptSeed[] {
  const kept = isHunt || seedsCount === 1 ? [] : readKeptSeeds(name);
  const drawn = Array.from({ length: seedsCount }, (_, place) => ({
    seed: firstSeed + place,
    ticks,
    isSteady,
  }));
  return [...kept, ...drawn];
}
