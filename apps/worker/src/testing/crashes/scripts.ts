/** Turns a table of user actions into the explorer's scenarios, and each scenario into a test. */
import { assert } from '@windlass/base';
import { afterAll, expect, it } from 'vitest';
import {
  type ExploreOptions,
  explore,
  isSelected,
  type Report,
  type Scenario,
  summarize,
  type World,
} from './explore.ts';
import type { Intercept } from './writes.ts';

/** Something that a user does. Returns false if the request is rejected. */
export type Action<Subject> = (subject: Subject) => Promise<boolean>;

export type Script<Subject> = Pick<Scenario, 'onlyFault'> & {
  /** These have finished when the scenario starts. */
  readonly given: readonly Action<Subject>[];
  readonly when: Action<Subject>;
  /** For `pause-longer`. Each finishes before the next one starts. */
  readonly followUp: readonly Action<Subject>[];
  readonly interventions: Readonly<Record<string, Action<Subject>>>;
};

/** The parts of a world that are the same for all scripts. */
export type Mechanics = Omit<World, 'interventions' | 'followUp'>;

type Options<Subject> = ExploreOptions & {
  readonly createSubject: () => Promise<Subject>;
  readonly toMechanics: (subject: Subject) => Mechanics;
};

/** Enough for all runs of a scenario on an overloaded machine. */
const scenarioTimeoutMs = 1_800_000;
/** Far more than an undisturbed action needs. */
const roundsMax = 20;

export function testScripts<Subject>(
  scripts: Readonly<Record<string, Script<Subject>>>,
  options: Options<Subject>,
): void {
  const reports: Report[] = [];
  afterAll(() => {
    process.stdout.write(`${summarize(reports)}\n`);
  });
  for (const [name, script] of Object.entries(scripts)) {
    const scenario = { ...script, name, setUp: () => setUp(script, options) };
    const testOptions = { skip: !isSelected(scenario), timeout: scenarioTimeoutMs };
    it(`${name} keeps the invariants, whichever write is disturbed`, testOptions, async () => {
      const report = await explore(scenario, options);
      reports.push(report);
      expect(report.failures.join('\n\n')).toBe('');
    });
  }
}

async function setUp<Subject>(script: Script<Subject>, options: Options<Subject>): Promise<World> {
  const subject = await options.createSubject();
  const mechanics = options.toMechanics(subject);
  await complete(subject, mechanics, script.given);
  await request(subject, script.when);
  const interventions = Object.entries(script.interventions).map(([fault, action]) => [
    fault,
    () => action(subject),
  ]);
  return {
    ...mechanics,
    interventions: Object.fromEntries(interventions),
    followUp: () => complete(subject, mechanics, script.followUp),
  };
}

async function request<Subject>(subject: Subject, action: Action<Subject>): Promise<void> {
  assert(await action(subject), "the script's request was rejected");
}

/** Requests each action, and lets undisturbed workers finish it. */
export async function complete<Subject>(
  subject: Subject,
  mechanics: Mechanics,
  actions: readonly Action<Subject>[],
): Promise<void> {
  for (const action of actions) {
    await request(subject, action);
    await workUntilIdle(mechanics);
  }
}

export async function workUntilIdle(
  { work, tick, isBusy }: Mechanics,
  intercept: Intercept = (_write, send) => send(),
): Promise<void> {
  for (let round = 0; await isBusy(); round += 1) {
    assert(round < roundsMax, "the script's request has not finished");
    await work(intercept);
    await tick();
  }
}
