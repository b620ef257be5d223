import { expect, it } from 'vitest';
import { type Diagnosis, type Finding, toDiagnosis } from './diagnosis.ts';
import { groupProblems, limitProblems } from './groups.ts';

const warning: Finding = { severity: 'warning', state: 'degraded', since: null, title: '' };
const critical: Finding = { ...warning, severity: 'critical' };
const noStore = { ...warning, sharedIssue: 'No store' };
const noUploads = { ...warning, sharedIssue: 'No uploads' };

const database = (name: string, main: Finding, ...others: Finding[]) =>
  toDiagnosis({ kind: 'database', name }, main, others);
const dependant = (name: string): Diagnosis => ({
  ...toDiagnosis({ kind: 'deployment', name }, critical),
  dependency: { name: 'orders', namespace: 'shop', text: '' },
});
const toNames = (problems: readonly Diagnosis[]) => problems.map(({ name }) => name).join(' ');
const group = (...problems: Diagnosis[]) =>
  groupProblems(problems).map((each) =>
    toNames([each.problem, ...each.dependants, ...each.repeats]),
  );

it('puts dependants below the outage of their database, but not below its warning', () => {
  expect(group(dependant('web'), database('orders', critical))).toEqual(['orders web']);
  expect(group(dependant('web'), database('orders', warning))).toEqual(['web', 'orders']);
  expect(group(dependant('web'), dependant('worker'))).toEqual(['web', 'worker']);
});

it('only groups resources that share all their findings', () => {
  const groups = group(
    database('a', noStore),
    database('b', noStore, warning),
    database('c', noStore, warning),
    database('d', noStore, noUploads),
    database('e', noStore),
    database('f', noStore, noUploads),
  );
  expect(groups).toEqual(['a e', 'b', 'c', 'd f']);
});

it('shortens a list without losing a cause, or a different warning', () => {
  const outage = [dependant('web'), dependant('worker'), database('orders', critical)];
  expect(toNames(limitProblems(outage, 2))).toBe('web orders');
  const warnings = [database('a', noStore), database('b', noStore), database('c', warning)];
  expect(toNames(limitProblems(warnings, 2))).toBe('a c');
});
