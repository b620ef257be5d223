import { describe, expect, it } from 'vitest';
import {
  describeSlowestFiles,
  describeTask,
  summarizeChecks,
  summarizeTests,
  type Task,
} from './test-summary.ts';

describe('the last line', () => {
  it('counts all tests, including those of cached tasks', () => {
    const cached = { ...task(0, report(5, 5, 0)), cacheStatus: 'local-cache-hit' } as const;
    const line = '13 passed, 0 failed, 2 skipped';
    expect(summarizeTests([task(0, report(10, 8, 0)), cached], true)).toEqual({
      line,
      exitCode: 0,
    });
  });

  it('counts failed tests once, and each other failure as one', () => {
    // The second runner failed after its tests had passed.
    const tasks = [task(1, report(10, 7, 3)), task(1, report(5, 5, 0)), task(1)];
    const line = '12 passed, 5 failed, 0 skipped';
    expect(summarizeTests(tasks, false)).toEqual({ line, exitCode: 1 });
  });

  it.each([
    ['no test ran', null, true, '0 passed, 1 failed, 0 skipped'],
    ['all were skipped', report(3, 0, 0), true, '0 passed, 1 failed, 3 skipped'],
    ['the run was interrupted', report(3, 3, 0), false, '3 passed, 1 failed, 0 skipped'],
  ])('reports a failure if %s', (_name, given, isSuccess, line) => {
    expect(summarizeTests([task(0, given)], isSuccess)).toEqual({ line, exitCode: 1 });
  });
});

describe('the last line of the checks', () => {
  const check = (status: number) => ({ ...task(status), taskId: 'check:lint' });
  const build = { ...task(0), taskId: 'postgres:build' };

  it.each([
    ['all passed', [build, check(0), check(0)], true, '2 checks passed, 0 failed', 0],
    ['two failed', [check(0), check(1), check(1)], false, '1 checks passed, 2 failed', 1],
    ['none ran', [build], true, '0 checks passed, 1 failed', 1],
    ['the run was interrupted', [check(0)], false, '1 checks passed, 1 failed', 1],
  ])('if %s', (_name, tasks, isSuccess, line, exitCode) => {
    expect(summarizeChecks(tasks, isSuccess)).toEqual({ line, exitCode });
  });
});

it('lists the slowest files of all tasks, including failed files', () => {
  const locks = [
    ' ✓ |slow| quick.slow.test.ts (1 test) 900ms',
    ' ❯ |stack| failed.slow.test.ts (3 tests | 1 failed) 70000ms',
    '     ✓ a test in that file 65000ms',
  ];
  const tasks = [
    { ...task(0), output: ' ✓ |slow| store.slow.test.ts (12 tests | 1 skipped) 8000ms\n' },
    { ...task(1), taskId: 'windlass:slow-locks', output: locks.join('\n') },
  ];
  expect(describeSlowestFiles(tasks, 2).map((line) => line.trim().replaceAll(/ +/g, ' '))).toEqual([
    'The 2 slowest files:',
    '70 s slow-locks failed.slow.test.ts',
    '8.0 s pgbouncer store.slow.test.ts',
  ]);
  expect(describeSlowestFiles(tasks, 0)).toEqual([]);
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
