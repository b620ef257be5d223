import { expect, it } from 'vitest';
import { toDeployment } from '../spec/index.ts';
import { identity, live, plan, spec } from './testing/plan.ts';
import { volumeClaimLabel, volumeClaimRow } from './volume-claim-row.ts';

const item = { name: 'data', size: '2Gi', storageClassName: 'fsat' };
const applied = { revision: 1, spec: { ...spec, volumeClaims: [item] } };
const [claim = {}] = volumeClaimRow.render(applied.spec, identity, toDeployment(spec, identity));
const fast = { ...item, storageClassName: 'fast' };

it.each([
  [fast, {}, true],
  [{ name: 'data', size: '2Gi' }, {}, true],
  [{ ...item, size: '1Gi' }, {}, true],
  [{ ...item, size: '3Gi' }, {}, true],
  [{ ...item, accessMode: 'ReadWriteMany' }, {}, true],
  [fast, { metadata: { deletionTimestamp: 'now' } }, true],
  [fast, { spec: { storageClassName: 'fast' } }, false],
  [item, { spec: { storageClassName: 'theirs' } }, false],
  [fast, { status: { phase: 'Bound' } }, false],
  [fast, { spec: { volumeName: 'restored' } }, false],
  [fast, { spec: { dataSourceRef: { name: 'snapshot' } } }, false],
  [fast, { metadata: { labels: { [volumeClaimLabel]: null } } }, false],
])('%j replaces a pending claim with %j: %s', (next, edit, isReplaced) => {
  const result = plan(
    { patch: { image: 'new', volumeClaims: [next] }, applied },
    {
      dependents: { PersistentVolumeClaim: [live(claim, { status: { phase: 'Pending' } }, edit)] },
    },
  );
  expect(result.kind === 'calls' && result.calls.some((call) => 'after' in call)).toBe(isReplaced);
});
