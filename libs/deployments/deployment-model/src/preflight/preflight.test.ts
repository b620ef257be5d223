import { canonicalJson } from '@windlass/base';
import { expect, it } from 'vitest';
import { cases } from './testing/cases.ts';
import { formatVerdict, judge } from './testing/judge.ts';
import { spellings, toHostVariable } from './testing/spellings.ts';
import { risks } from './types.ts';

it.each(cases)('$name: $verdict, in each spelling', ({ verdict, before, after, situation }) => {
  expect(formatVerdict(judge(before, after, situation))).toBe(verdict);
  for (const [spelling, respell] of Object.entries(spellings)) {
    const isAffected = [before, after].some(
      (each) => canonicalJson(respell(each)) !== canonicalJson(each),
    );
    if (!isAffected) continue;
    const results = [
      judge(respell(before), after, situation),
      judge(before, respell(after), situation),
      judge(respell(before), respell(after), situation),
    ];
    expect(results.map(formatVerdict), `with ${spelling}`).toEqual([verdict, verdict, verdict]);
  }
});

it.each(risks)('overrides %s only if that risk is accepted', (risk) => {
  const others = risks.filter((each) => each !== risk).join(',');
  const refused = cases.filter(({ verdict }) => verdict.startsWith(risk));
  expect(refused).not.toEqual([]);
  for (const { name, verdict, before, after, situation } of refused) {
    const accept = (acceptedRisk: string) =>
      formatVerdict(judge(before, after, { ...situation, acceptedRisk }));
    expect(accept(others), `if ${name}`).toBe(verdict);
    for (const accepted of [risk, `${others},${risk}`, 'all'])
      expect(accept(accepted), `if ${name}`).toBe(verdict.replace(risk, 'warning'));
  }
});

const rejected = cases.filter(({ verdict }) =>
  /^(?:policy-violation|object-missing)/.test(verdict),
);

it.each(rejected)('has no override if $name', ({ verdict, before, after, situation }) => {
  expect(formatVerdict(judge(before, after, { ...situation, acceptedRisk: 'all' }))).toBe(verdict);
});

it('keeps an unknown target in the status only if a change has warned about it', () => {
  const deaf = { readinessProbe: { tcpSocket: { port: 81 } }, service: { ports: [{ port: 80 }] } };
  const reported = judge({}, deaf).lasting;
  expect(reported).toHaveLength(1);
  expect(judge(deaf, deaf, { reported })).toMatchObject({ warnings: [], lasting: reported });
  expect(judge(deaf, deaf).lasting).toEqual([]);
  expect(judge(deaf, { ...deaf, ports: [{ containerPort: 80 }] }, { reported }).lasting).toEqual(
    [],
  );
});

it.each([
  ['other wording', { message: 'Reworded.' }, 1],
  ['another port', { parameters: { port: '82' } }, 0],
] as const)(
  'recalls an unknown target by its code, after a warning with %s',
  (_name, stored, count) => {
    const deaf = {
      readinessProbe: { tcpSocket: { port: 81 } },
      service: { ports: [{ port: 80 }] },
    };
    const reported = judge({}, deaf).lasting.map((warning) => ({ ...warning, ...stored }));
    expect(judge(deaf, deaf, { reported }).lasting).toHaveLength(count);
  },
);

it('suggests the rollback that returns to the earlier stores, unless it can only do harm', () => {
  const using = (claimName: string, resource: string) => ({
    strategy: { type: 'Recreate' } as const,
    volumes: [{ name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName } }],
    env: [toHostVariable(resource)],
  });
  const listSteps = (objects = {}, more = {}) => {
    const earlier = { ...using('a', 'orders-aaaaa'), ...more };
    const situation = { rollback: 'healthy now', objects } as const;
    const { refusals } = judge(using('b', 'other-aaaaa'), earlier, situation);
    expect(refusals).not.toEqual([]);
    return refusals.flatMap(({ next = [] }) => next);
  };
  const condition = 'to return to the claim a and the database orders';
  expect(listSteps()).toMatchObject([{ action: 'rollback', acceptRisk: 'data-swap', condition }]);
  expect(listSteps({ 'PersistentVolumeClaim/a': null })).toEqual([]);
  expect(listSteps({ 'Secret/a': null }, { envFrom: [{ secretRef: { name: 'a' } }] })).toEqual([]);
});

it('explains each finding', async () => {
  const lines = cases.flatMap(({ before, after, situation }) => {
    const { refusals, warnings } = judge(before, after, situation);
    const shown = refusals.length > 0 ? refusals : warnings;
    return shown.map(({ field, message }) => `${field}: ${message}\n`);
  });
  await expect([...new Set(lines)].join('')).toMatchFileSnapshot('testdata/messages.txt');
});
