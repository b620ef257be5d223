import { describe, expect, it } from 'vitest';
import { summarize, type TaskRecord, type TestReport } from './test-summary.ts';

describe('the last line', () => {
  it('counts all tests, including those of cached tasks', () => {
    const tasks = [task('raft:test', 0), task('wal:test', 0, 1, cached)];
    const reports = { 'raft:test': report(10, 8, 0), 'wal:test': report(5, 5, 0) };
    expect(lastLine(tasks, reports, true)).toEqual(['13 passed, 0 failed, 2 skipped', 0]);
  });

  it('counts failed tests once, and each other failure as one', () => {
    const tasks = [task('raft:test', 1), task('wal:test', 1), task('check:lint', 1)];
    // The runner of wal:test failed after its tests had passed.
    const reports = { 'raft:test': report(10, 7, 3), 'wal:test': report(5, 5, 0) };
    expect(lastLine(tasks, reports, false)).toEqual(['12 passed, 5 failed, 0 skipped', 1]);
  });

  it.each([
    ['no test ran', [task('check:lint', 0)], {}, true, '0 passed, 1 failed, 0 skipped'],
    [
      'all were skipped',
      [],
      { 'raft:test': report(3, 0, 0) },
      true,
      '0 passed, 1 failed, 3 skipped',
    ],
    [
      'the run was interrupted',
      [],
      { 'raft:test': report(3, 3, 0) },
      false,
      '3 passed, 1 failed, 0 skipped',
    ],
  ])('reports a failure if %s', (_name, tasks, reports, isSuccess, line) => {
    expect(lastLine(tasks, reports, isSuccess)).toEqual([line, 1]);
  });
});

it('shows the time of the slowest tasks that ran', () => {
  const tasks = [task('raft:test', 0, 2), task('wal:test', 0, 31), task('base:test', 0, 4, cached)];
  const { lines } = summarize({ tasks, reports: new Map(), isSuccess: true });
  expect(lines.slice(0, -1).join('\n')).toBe(`
2 of 3 tasks ran; the slowest:
    31.0 s  wal:test
     2.0 s  raft:test
`);
});

const cached = 'local-cache-hit';

function lastLine(
  tasks: readonly TaskRecord[],
  reports: Readonly<Record<string, TestReport>>,
  isSuccess: boolean,
) {
  const run = { tasks, reports: new Map(Object.entries(reports)), isSuccess };
  const { lines, exitCode } = summarize(run);
  return [lines.at(-1), exitCode];
}

function task(
  taskId: string,
  status: number,
  seconds = 1,
  cacheStatus: TaskRecord['cacheStatus'] = 'cache-miss',
): TaskRecord {
  const [startTime, endTime] = [0, seconds * 1_000].map((ms) => new Date(ms).toISOString());
  return { taskId, status, startTime: startTime ?? '', endTime: endTime ?? '', cacheStatus };
}

function report(numTotalTests: number, numPassedTests: number, numFailedTests: number): TestReport {
  return { numTotalTests, numPassedTests, numFailedTests };
}
