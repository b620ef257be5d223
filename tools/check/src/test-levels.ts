/** What `make lint`, `make test` and `make test-slow` run. */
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
    targets: ['before-slow-tests', ...slowSuites.map((suite) => `slow-${suite}`), 'pgbouncer'],
    logFile: '.windlass/test-slow.log',
    progressIntervalMs: 120_000,
    slowestFilesMax: 20,
    summarize: summarizeTests,
  },
};
