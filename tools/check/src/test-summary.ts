/** What `make test` and its siblings print, from Nx's record of the run and Vitest's reports. */
import { formatDuration } from '@windlass/base';

/** A task in Nx's record, with its results. */
export type Task = {
  /** Such as `check:lint`. */
  readonly taskId: string;
  /** Its exit code. */
  readonly status: number;
  /** ISO 8601, like endTime. */
  readonly startTime: string;
  readonly endTime: string;
  readonly cacheStatus: 'cache-miss' | 'local-cache-hit' | 'remote-cache-hit';
  readonly output: string;
  /** Null if the task isn't a run of Vitest. */
  readonly report: TestReport | null;
};

/** The fields of Vitest's JSON report that are needed here. */
type TestReport = Readonly<Record<`num${'Total' | 'Passed' | 'Failed'}Tests`, number>> & {
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    /** An error outside of the file's tests, or empty. */
    readonly message: string;
    readonly assertionResults: readonly { fullName: string; failureMessages: string[] }[];
  }[];
};

/** For each failure. The log has the rest. */
const errorLinesMax = 30;

/** One line if the task has passed. Otherwise also each error, and the command that repeats it. */
export function describeTask(task: Task, root: string): string {
  const { taskId, status, report } = task;
  const tookMs = Date.parse(task.endTime) - Date.parse(task.startTime);
  const took = task.cacheStatus === 'cache-miss' ? formatDuration(tookMs) : 'cached';
  const tests = report === null ? '' : `  ${report.numTotalTests} tests`;
  const title = `${taskId.padEnd(30)}${took.padStart(12)}${tests}`;
  if (status === 0) return `✓ ${title}`;
  const setting = taskId === 'windlass:pgbouncer' ? 'WINDLASS_TEST_POSTGRES=pgbouncer ' : '';
  const vitest = `${setting}npx vitest run`;
  const files = report?.testResults.filter((file) => file.status === 'failed') ?? [];
  const details = files.flatMap(({ name, message, assertionResults }) => [
    ...shorten(message),
    ...assertionResults.flatMap(({ fullName, failureMessages }) =>
      failureMessages.flatMap((error) => [`FAIL ${fullName}`, ...shorten(error)]),
    ),
    `Repeat it with: ${vitest} ${name}`,
  ]);
  if (files.length === 0) {
    const end = task.output.trimEnd().split('\n').slice(-errorLinesMax);
    details.push(...end, `Repeat it with: npx nx run ${taskId}`);
  }
  return [`✗ ${title}`, ...details].join('\n    ').replaceAll(`${root}/`, '');
}

function shorten(error: string): readonly string[] {
  const isNoise = /^$|^ +at .*(?:node_modules|node:|<anonymous>\))/;
  const lines = error.split('\n').filter((line) => !isNoise.test(line));
  return lines.slice(0, errorLinesMax);
}

type TimedFile = { readonly file: string; readonly tookMs: number; readonly target: string };

/**
 * Vitest's line for a finished file, such as `✓ |slow| FILE (3 tests) 1200ms`. Unlike the
 * times in its JSON report, this time includes the hooks, in which most tests start their servers.
 */
const finishedFilePattern = /\| (\S+\.test\.tsx?) \(\d+ tests?[^)]*\) (\d+)ms/g;

/** A title and one line for each file, or nothing. Cached tasks have the times of their last run. */
export function describeSlowestFiles(tasks: readonly Task[], filesMax: number): readonly string[] {
  const slowest = tasks
    .flatMap(listTimedFiles)
    .toSorted((left, right) => right.tookMs - left.tookMs)
    .slice(0, filesMax);
  if (slowest.length === 0) return [];
  const rows = slowest.map(
    ({ file, tookMs, target }) =>
      `${formatDuration(tookMs).padStart(12)}  ${target.padEnd(20)}${file}`,
  );
  return [`The ${slowest.length} slowest files:`, ...rows];
}

function listTimedFiles({ taskId, output }: Task): readonly TimedFile[] {
  const [, target = taskId] = taskId.split(':');
  const lines = [...output.matchAll(finishedFilePattern)];
  return lines.map(([, file = '', tookMs]) => ({ file, tookMs: Number(tookMs), target }));
}

export type Summary = {
  /** The last line of the output. Programs parse it, for example `.ci/run`. */
  readonly line: string;
  readonly exitCode: 0 | 1;
};

/** `N passed, N failed, N skipped`. A run without tests, or one that was interrupted, has failed. */
export function summarizeTests(tasks: readonly Task[], isSuccess: boolean): Summary {
  const count = (kind: 'Total' | 'Passed' | 'Failed') =>
    tasks.reduce((sum, { report }) => sum + (report?.[`num${kind}Tests`] ?? 0), 0);
  const passed = count('Passed');
  const skipped = count('Total') - passed - count('Failed');
  // Failures without a failed test: a check, or a test runner that broke.
  const others = tasks.filter(({ status, report }) => status !== 0 && !report?.numFailedTests);
  const failedMin = passed === 0 || !isSuccess ? 1 : 0;
  const failed = Math.max(count('Failed') + others.length, failedMin);
  const line = `${passed} passed, ${failed} failed, ${skipped} skipped`;
  return { line, exitCode: failed === 0 ? 0 : 1 };
}

/** `N checks passed, N failed`. A run that was interrupted has failed. */
export function summarizeChecks(tasks: readonly Task[], isSuccess: boolean): Summary {
  const passed = tasks.filter(({ taskId, status }) => taskId.startsWith('check:') && status === 0);
  const failedMin = passed.length === 0 || !isSuccess ? 1 : 0;
  const failed = Math.max(tasks.filter(({ status }) => status !== 0).length, failedMin);
  const line = `${passed.length} checks passed, ${failed} failed`;
  return { line, exitCode: failed === 0 ? 0 : 1 };
}
