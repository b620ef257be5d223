import { expect, it } from 'vitest';
import { isConflicting } from './other-groups.ts';

/** Groups: 1 was split, 2 and 3 are its halves after a forced recovery. */
const cases = [
  ['the other half', [1, 2], { groups: [1, 3] }, true],
  [
    'the other half, which has lost its history, but has this region in its settings',
    [1, 2],
    { groups: [3], peers: ['east'] },
    true,
  ],
  ['the group that has replaced this one', [1], { groups: [1, 2] }, true],
  ['the group that was replaced by this one', [1, 2], { groups: [1], peers: ['east'] }, false],
  ['a member of this group that has left the other half', [1, 2], { groups: [1, 3, 2] }, false],
  ['a region that was reset', [1, 2], { groups: [1, 3, 0], peers: ['east'] }, false],
  ['a new region', [1, 2], { groups: [], peers: ['east'] }, false],
  ['a group of other regions', [1, 2], { groups: [4] }, false],
] as const;

it.each(cases)('decides on a conflict with %s', (_name, groups, other, expected) => {
  const own = { id: 'east', peers: [], groups };
  expect(isConflicting(own, { id: 'west', peers: [], ...other })).toBe(expected);
});
