import { expect, it } from 'vitest';
import { members } from '../fleet/members.ts';
import { planSteps } from './plan.ts';

it('migrates first, upgrades one member after the other, and rolls back all but the lock managers', () => {
  const steps = planSteps();
  expect(steps.map(({ schema }) => schema).lastIndexOf('old')).toBe(0);
  expect(steps.map(({ upgraded }) => upgraded.length).join(' ')).toBe(
    '0 0 1 2 3 4 5 6 7 8 9 10 9 8 7 6 5 4 3',
  );
  expect(members).toHaveLength(10);
  expect(steps.at(-1)?.upgraded).toEqual(['lockmgr-0', 'lockmgr-1', 'lockmgr-2']);
});

it('upgrades the API before any worker, and the worker next, as the file in flight needs', () => {
  const firstReplaced = planSteps().find(({ upgraded }) => upgraded.length === 2);
  expect(firstReplaced?.upgraded).toEqual(['api', 'worker']);
});
