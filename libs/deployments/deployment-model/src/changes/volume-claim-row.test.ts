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

const bound = (storage?: string) => ({
  dependents: {
    PersistentVolumeClaim: [live(claim, { status: { phase: 'Bound', capacity: { storage } } })],
  },
});

it.each([
  ['1500Mi', '1Gi', '"storage":"1500Mi"'],
  ['1Gi', '1Gi', 'must be more than 1Gi'],
  ['1500Mi', '2Gi', 'must be at least 2Gi'],
  ['1500Mi', undefined, 'must be at least 2Gi'],
])('lowers a request of 2Gi to %s, with a capacity of %s: %s', (size, capacity, expected) => {
  const result = plan({ patch: { volumeClaims: [{ ...item, size }] }, applied }, bound(capacity));
  expect(JSON.stringify(result)).toContain(expected);
});

it.each([bound('1Gi'), {}])('leaves a claim alone that a rollback lists again: %#', (state) => {
  const restored = { ...spec, volumeClaims: [{ ...item, size: '1Gi' }] };
  const result = plan({ operation: 'ROLLBACK', patch: {}, spec: restored }, state);
  expect(result).toMatchObject({ calls: [{ kind: 'Deployment' }] });
});

it('replaces the pods while a claim that they do not use is being deleted', () => {
  const dependents = {
    PersistentVolumeClaim: [live(claim, { metadata: { deletionTimestamp: 'now' } })],
  };
  const patch = { image: 'new', volumeClaims: [item] };
  expect(plan({ patch, applied }, { dependents }).kind).toBe('calls');
});
