/**
 * Disturbs a worker at each of its writes. See docs/internals/crash-tests.md.
 *
 * A `Scenario` sets up a `World` (scenario.ts), in which a user has just requested a change. A run lets the worker
 * and the cluster take turns until nothing changes any more. `explore` records an undisturbed run,
 * whose writes are the *points*. Then it repeats the run in a new world for each point and fault:
 *
 *     die-before      The worker dies before the write.
 *     die-after       The worker dies after the write.
 *     lose-response   The write succeeds, but the worker gets an error.
 *     pause           The worker pauses before the write, until another one has finished the change.
 *     pause-longer    The same, until the other one has finished the `followUp` too.
 *     cancel, …       The user intervenes before the write: see `interventions`.
 *
 * Each run must keep the world's invariants. Unless the user has intervened, it must also end in the
 * same state as the undisturbed run.
 *
 * The variable CRASH selects the runs: `all`, `SCENARIO`, or `SCENARIO/POINT/FAULT`, in which the
 * point can be `*`. Without the variable, a fixed sample runs.
 */
import { listDifferences } from './differences.ts';
import { type Disturbance, Fault, type Run, runScenario } from './run.ts';
import type { Scenario } from './scenario.ts';
import type { Write } from './writes.ts';

export type { Scenario, World } from './scenario.ts';

export type ExploreOptions = {
  /** For the command that repeats a failure. */
  readonly testFile: string;
  /**
   * The sample has one in this many runs, by the target of the write. To include all faults, choose
   * numbers that share no factor with the number of faults.
   */
  readonly sampleEvery: Readonly<Record<Write['target'], number>>;
  /** Adds the runs that matter most to the sample. */
  readonly isAlwaysSampled?: (disturbance: Disturbance) => boolean;
  /** Replaces the variable CRASH. */
  readonly selection?: string;
};

export type Report = {
  readonly points: number;
  /** The disturbed runs that were tried, and how many there are in all. */
  readonly runs: number;
  readonly possibleRuns: number;
  /** Each has the problems of one run, the command that repeats it, and its writes. */
  readonly failures: readonly string[];
};

/** For `it.runIf`. */
export function isSelected(scenario: Pick<Scenario, 'name'>): boolean {
  const [name] = (process.env['CRASH'] ?? 'all').split('/');
  return name === 'all' || name === scenario.name;
}

export async function explore(scenario: Scenario, options: ExploreOptions): Promise<Report> {
  const undisturbed = await runScenario(scenario, null);
  const possible = listDisturbances(undisturbed).filter(
    ({ fault }) => scenario.onlyFault === undefined || fault === scenario.onlyFault,
  );
  const counts = { points: undisturbed.writes.length, possibleRuns: possible.length };
  const describe = (run: Run, id: string, problems: readonly string[]) =>
    [...problems, `CRASH=${id} npx vitest run ${options.testFile}`, ...run.trace].join('\n');
  const selected = selectDisturbances(possible, options);
  const needsFollowUp = selected.some(({ fault }) => fault === Fault.PauseLonger);
  const followed = needsFollowUp ? await runScenario(scenario, 'follow-up') : undisturbed;
  const broken = [undisturbed, followed].find(({ violations }) => violations.length > 0);
  if (broken !== undefined)
    return { ...counts, runs: 0, failures: [describe(broken, scenario.name, broken.violations)] };
  const failures = [];
  for (const disturbance of selected) {
    const { point, fault } = disturbance;
    const run = await runScenario(scenario, disturbance);
    const expected = fault === Fault.PauseLonger ? followed : undisturbed;
    const differences = run.hasIntervened ? [] : listDifferences(expected.state, run.state);
    const problems = [...run.violations, ...differences];
    if (problems.length > 0)
      failures.push(describe(run, `${scenario.name}/${point}/${fault}`, problems));
  }
  return { ...counts, runs: selected.length, failures };
}

/** One line for the output of a test file. */
export function summarize(reports: readonly Report[]): string {
  const sum = (name: 'points' | 'runs' | 'possibleRuns') =>
    reports.reduce((total, report) => total + report[name], 0);
  return `${reports.length} scenarios, ${sum('points')} points, ${sum('runs')} of ${sum('possibleRuns')} runs`;
}

function listDisturbances({ writes, world }: Run): readonly Disturbance[] {
  const faults = [...Object.values(Fault), ...Object.keys(world.interventions)].filter(
    (fault) => fault !== Fault.PauseLonger || world.followUp !== null,
  );
  return writes.flatMap((write, index) =>
    faults.map((fault) => ({ point: index + 1, write, fault })),
  );
}

function selectDisturbances(
  possible: readonly Disturbance[],
  { sampleEvery, isAlwaysSampled = () => false, selection = process.env['CRASH'] }: ExploreOptions,
): readonly Disturbance[] {
  const isSampled = (each: Disturbance, index: number) =>
    index % sampleEvery[each.write.target] === 0 || isAlwaysSampled(each);
  if (selection === undefined) return possible.filter(isSampled);
  const [, point, fault] = selection.split('/');
  if (point === undefined) return possible;
  const isAtPoint = (each: Disturbance) => point === '*' || each.point === Number(point);
  const selected = possible.filter((each) => isAtPoint(each) && each.fault === fault);
  if (selected.length === 0) throw new Error(`There is no run ${selection}.`);
  return selected;
}
