import { expect, it } from 'vitest';
import { getTokenGroups, groupLengthMax, groupsMax } from './groups.ts';

it.each([
  [
    ['a', 'b', 'a', '', 7, null],
    ['a', 'b'],
  ],
  ['Shop Developers, Berlin', ['Shop Developers, Berlin']],
  [{ a: true }, []],
  [undefined, []],
])('reads the claim %j', (claim, groups) => {
  expect(getTokenGroups(claim, {})).toEqual({ groups, groupsOmitted: false });
});

it('detects a group overage claim from Entra ID', () => {
  expect(getTokenGroups(undefined, { _claim_names: { groups: 'src1' } }).groupsOmitted).toBe(true);
  expect(getTokenGroups(undefined, { hasgroups: true }).groupsOmitted).toBe(true);
  expect(getTokenGroups(undefined, { _claim_names: { address: 'src1' } }).groupsOmitted).toBe(
    false,
  );
});

it('drops groups that exceed the limits, and reports the truncation', () => {
  const many = Array.from({ length: groupsMax + 1 }, (_, index) => `group-${index}`);
  expect(getTokenGroups(many, {})).toEqual({ groups: many.slice(0, -1), groupsOmitted: true });
  const long = 'x'.repeat(groupLengthMax + 1);
  expect(getTokenGroups([long, 'a'], {})).toEqual({ groups: ['a'], groupsOmitted: true });
});
