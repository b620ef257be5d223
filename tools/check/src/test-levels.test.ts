import { readFileSync } from 'node:fs';
import { fail, ok, required } from '@windlass/base';
import { expect, it } from 'vitest';
import { levels, selectTargets } from './test-levels.ts';

const slow = required(levels['test-slow'], 'the slow level');

it('runs one suite after the steps that all suites need', () => {
  expect(selectTargets(slow, 'locks')).toEqual(ok(['before-slow-tests', 'slow-locks']));
  expect(selectTargets(slow, 'tools')).toEqual(
    fail('SUITE must be one of locks, streams, platform, control-plane, not tools.'),
  );
});

it('has a job on GitHub for each slow suite', () => {
  const file = new URL('../../../.github/workflows/tests.yml', import.meta.url);
  const jobs = [...readFileSync(file, 'utf8').matchAll(/SUITE=([\w-]+)/g)];
  expect(jobs.map(([, suite]) => `slow-${suite}`)).toEqual(
    slow.targets.filter((target) => target.startsWith('slow-')),
  );
});
