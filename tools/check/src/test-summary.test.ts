import { describe, expect, it } from 'vitest';
import { describeTask, summarize, type Task } from './test-summary.ts';

describe('the last line', () => {
  it('counts all tests, including those of cached tasks', () => {
    const cached = { ...task(0, report(5, 5, 0)), cacheStatus: 'local-cache-hit' } as const;
    const line = '13 passed, 0 failed, 2 skipped';
    expect(summarize([task(0, report(10, 8, 0)), cached], true)).toEqual({ line, exitCode: 0 });
  });

  it('counts failed tests once, and each other failure as one', () => {
    // The second runner failed after its tests had passed.
    const tasks = [task(1, report(10, 7, 3)), task(1, report(5, 5, 0)), task(1)];
    const line = '12 passed, 5 failed, 0 skipped';
    expect(summarize(tasks, false)).toEqual({ line, exitCode: 1 });
  });

  it.each([
    ['no test ran', null, true, '0 passed, 1 failed, 0 skipped'],
    ['all were skipped', report(3, 0, 0), true, '0 passed, 1 failed, 3 skipped'],
    ['the run was interrupted', report(3, 3, 0), false, '3 passed, 1 failed, 0 skipped'],
  ])('reports a failure if %s', (_name, given, isSuccess, line) => {
    expect(summarize([task(0, given)], isSuccess)).toEqual({ line, exitCode: 1 });
  });
});

describe('a task', () => {
  const toLines = (given: Task) => describeTask(given, '/repo').replaceAll(/ +/g, ' ').split('\n ');

  it('that has passed gets one line', () => {
    expect(toLines(task(0, report(3, 3, 0)))).toEqual(['✓ windlass:pgbouncer 2.0 s 3 tests']);
  });

  it('with a failed test shows the test, its error and its command', () => {
    const error = 'Error: no rows\n  at /repo/a.test.ts:3:1\n  at /repo/node_modules/vitest/x.js';
    const assertionResults = [
      { fullName: 'writes', failureMessages: [] },
      { fullName: 'reads', failureMessages: [error] },
    ];
    const file = { name: '/repo/a.test.ts', status: 'failed', message: '', assertionResults };
    expect(toLines(task(1, { ...report(2, 1, 1), testResults: [file] })).slice(1)).toEqual([
      'FAIL reads',
      'Error: no rows',
      'at a.test.ts:3:1',
      'Repeat it with: WINDLASS_TEST_POSTGRES=pgbouncer npx vitest run a.test.ts',
    ]);
  });

  it('that has failed otherwise shows its output and its command', () => {
    expect(toLines(task(1))).toEqual([
      '✗ windlass:pgbouncer 2.0 s',
      'the output',
      'Repeat it with: npx nx run windlass:pgbouncer',
    ]);
  });
});

function task(status: number, report: Task['report'] = null): Task {
  const times = { startTime: '2026-01-01T00:00:00Z', endTime: '2026-01-01T00:00:02Z' };
  const results = { status, report, output: 'the output\n' };
  return { taskId: 'windlass:pgbouncer', cacheStatus: 'cache-miss', ...times, ...results };
}

function report(numTotalTests: number, numPassedTests: number, numFailedTests: number) {
  return { numTotalTests, numPassedTests, numFailedTests, testResults: [] };
}
