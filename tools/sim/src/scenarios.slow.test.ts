/** Runs each scenario with some seeds, and with its deliberate bugs. Too slow for a unit test. */
import { required } from '@windlass/base';
import { lockBugs } from '@windlass/testkit/bugs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runSeed } from './run-seed.ts';
import type { Bugs, Scenario } from './scenario.ts';
import { scenarios } from './scenarios.ts';
import { startSeedRunner } from './seed-runner.ts';

/** As in `make test-slow`. With shorter runs, a bug needs more seeds and more CPU time. */
const ticks = 10_000;

/** `make test-slow` runs more seeds in a separate step. */
const seedsCount = 2;

/**
 * Leases expire after 4 or 10 s, and shards have several generations, so fleets need longer runs
 * than other scenarios.
 */
const fleetTicks = 20_000;

/** What the first seeds of each scenario must do. Otherwise, they would pass by doing nothing. */
const expectedCounters: Readonly<Record<string, readonly string[]>> = {
  raft: ['acknowledged', 'reads', 'elections', 'crash', 'isolate'],
  regions: ['grants', 'expiries', 'acknowledged', 'crash-all', 'isolate'],
  locks: ['grants', 'expiries', 'leaderships', 'crash', 'isolate'],
  leases: ['records', 'checkpoints', 'takes', 'splits', 'crash'],
};

/** Each bug must be found within this number of seeds. Otherwise, the simulation is too weak. */
const seedsForBug: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  // In 800 seeds, no bug was missed by more than 57 seeds in a row.
  raft: { voteTwice: 80, sendBeforePersisting: 5, skipJoint: 80, countEarlierTerms: 80 },
  regions: { speakForRegion: 30 },
  locks: {
    voteTwice: 20,
    sendBeforePersisting: 5,
    grantToExpired: 10,
    sameIdAfterWipe: 30,
    switchEarly: 30,
    routeBySequence: 30,
    applyOldAcquire: 10,
  },
  leases: {
    publishUnfenced: 60,
    checkpointEarly: 5,
    takeUnseen: 20,
    endBeforeChildren: 5,
    kclAsOurs: 20,
    ignoreHandovers: 30,
  },
};

/**
 * The seeds that found a bug last time. They run first, which only saves time: if a change makes
 * one miss its bug, the other seeds still follow.
 */
const firstSeeds: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  raft: { voteTwice: 19, skipJoint: 7 },
  locks: { voteTwice: 14, sameIdAfterWipe: 2, switchEarly: 2 },
  leases: { publishUnfenced: 19, kclAsOurs: 5, ignoreHandovers: 7 },
};

/** The failure of the first seed that has one, or null. */
async function findFailure(scenario: Scenario, count: number, bug: keyof Bugs) {
  const bugs = { [bug]: true };
  // Only a changed source needs a thread, which takes time to start.
  const runner = bug in lockBugs ? await startSeedRunner(bugs) : null;
  onTestFinished(async () => void (await runner?.close()));
  // With membership changes and upgrades, waiting sessions expire less often.
  const options = { ticks: getTicks(scenario.name), bugs, isSteady: bug === 'grantToExpired' };
  const seeds = Array.from({ length: count }, (_, position) => position + 1);
  for (const seed of new Set([firstSeeds[scenario.name]?.[bug] ?? 1, ...seeds])) {
    const outcome = await (runner?.run({ scenario: scenario.name, seed, options }) ??
      runSeed(scenario, seed, options));
    if (!outcome.ok) return outcome.failure;
  }
  return null;
}

function getTicks(name: string): number {
  return name === 'leases' ? fleetTicks : ticks;
}

/** A test runs up to 80 seeds. On a quiet machine, this takes seconds. */
const timeout = 300_000;

describe.each([...scenarios])('the scenario %s', { timeout }, (name, scenario) => {
  it('passes with some seeds, which do the work of the scenario under faults', async () => {
    const totals: Record<string, number> = {};
    for (let seed = 1; seed <= seedsCount; seed += 1) {
      const outcome = await runSeed(scenario, seed, { ticks: getTicks(name), bugs: {} });
      if (!outcome.ok) throw new Error(`${outcome.failure.seed}: ${outcome.failure.message}`);
      expect(Math.max(...Object.values(outcome.stats))).toBeGreaterThan(100);
      for (const [counter, count] of Object.entries(outcome.stats)) {
        totals[counter] = (totals[counter] ?? 0) + count;
      }
    }
    const expected = required(expectedCounters[name], `the counters of ${name}`);
    expect(expected.filter((counter) => (totals[counter] ?? 0) === 0)).toEqual([]);
  });

  it('gives the same run for the same seed', async () => {
    const options = { ticks: getTicks(name), bugs: {} };
    const first = await runSeed(scenario, 5, options);
    expect(await runSeed(scenario, 5, options)).toEqual(first);
  });

  it.each(scenario.bugs)('finds the bug %s', async (bug) => {
    const count = seedsForBug[name]?.[bug] ?? 0;
    const failure = await findFailure(scenario, count, bug);
    expect(failure, `within ${count} seeds`).not.toBeNull();
    // These would show a mistake in the injected code, and not the effect of the bug.
    expect(failure?.stack).not.toMatch(/^(?:Reference|Type)Error/);
  });
});
