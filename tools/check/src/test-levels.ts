/** What `make lint`, `make test`, `make test-slow` and `make test-nightly` run. */
import { fail, ok, type Result } from '@windlass/base';
import { slowSuites } from './slow-suites.ts';
import { type Summary, summarizeChecks, summarizeTests, type Task } from './test-summary.ts';

export type Level = {
  /** Nx targets of the root's package.json. They run one after the other. */
  readonly targets: readonly string[];
  /** Relative to the root of the repository. */
  readonly logFile: string;
  readonly progressIntervalMs: number;
  /** How many of the slowest test files are listed at the end. */
  readonly slowestFilesMax: number;
  readonly summarize: (tasks: readonly Task[], isSuccess: boolean) => Summary;
};

/** Tests of our own tools, and repetitions with other versions of a program. */
const nightlyTargets = ['slow-tools', 'helm3', 'pgbouncer'];

const slowTargets = slowSuites
  .map((suite) => `slow-${suite}`)
  .filter((target) => !nightlyTargets.includes(target));

/** By the name of the make target. */
export const levels: Readonly<Record<string, Level>> = {
  lint: {
    targets: ['checks'],
    logFile: '.windlass/lint.log',
    progressIntervalMs: 30_000,
    slowestFilesMax: 0,
    summarize: summarizeChecks,
  },
  test: {
    targets: ['before-tests', 'test-all', 'integration-all'],
    logFile: '.windlass/test.log',
    progressIntervalMs: 30_000,
    slowestFilesMax: 0,
    summarize: summarizeTests,
  },
  'test-slow': {
    targets: ['before-slow-tests', ...slowTargets],
    logFile: '.windlass/test-slow.log',
    progressIntervalMs: 120_000,
    slowestFilesMax: 20,
    summarize: summarizeTests,
  },
  'test-nightly': {
    targets: nightlyTargets,
    logFile: '.windlass/test-nightly.log',
    progressIntervalMs: 120_000,
    slowestFilesMax: 10,
    summarize: summarizeTests,
  },
};

/** The targets of a level, without those of the other suites. Fails if it has no such suite. */
export function selectTargets(
  { targets }: Level,
  suite: string | undefined,
): Result<readonly string[], string> {
  if (suite === undefined) return ok(targets);
  const suites = targets.filter((target) => target.startsWith('slow-'));
  if (!suites.includes(`slow-${suite}`)) {
    const names = suites.map((target) => target.replace('slow-', ''));
    return fail(`SUITE must be one of ${names.join(', ')}, not ${suite}.`);
  }
  return ok(targets.filter((target) => !suites.includes(target) || target === `slow-${suite}`));
}
