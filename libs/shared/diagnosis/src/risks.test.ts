import { expect, it } from 'vitest';
import { toDiagnosis } from './diagnosis.ts';
import { sortBySeverity } from './overview.ts';
import { diagnoseRisks, riskNames } from './risks.ts';
import { formatCases, listWording } from './testing/index.ts';

it('warns of each risk until it is accepted', () => {
  expect(diagnoseRisks(['plain-http', 'table-owner'], ['plain-http', 'all-secrets'])).toMatchObject(
    [{ kind: 'windlass', name: 'table-owner', severity: 'warning', state: 'unsafe-setting' }],
  );
});

it("lists a resource's warning before a risk", () => {
  const filling = toDiagnosis(
    { kind: 'database', name: 'orders', stillWorks: 'x' },
    { severity: 'warning', state: 'disk-filling', since: null, title: '' },
  );
  expect(sortBySeverity([...diagnoseRisks(riskNames, []), filling])[0]).toBe(filling);
});

it('words each risk as in the snapshot', async () => {
  const texts = diagnoseRisks(riskNames, []).map((each) => [each.name, ...listWording(each)]);
  await expect(formatCases(texts)).toMatchFileSnapshot('testdata/risks.txt');
});
