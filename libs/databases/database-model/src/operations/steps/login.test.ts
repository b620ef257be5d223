import type { KubeObject } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { getDriver, type OperationType, type SpecChange } from '../../index.ts';
import {
  buildOperation,
  check,
  databaseWith,
  metadata,
  spec,
} from '../../planner/check.test-support.ts';

const driver = getDriver('postgres', 'cloudnative-pg');
const rotate = 'rotate-read-only-credentials';
const foreign = { metadata: { name: 'orders-x7k2p-reader', resourceVersion: '5' } };
const setAt = (ms: number) => ({
  metadata: {
    ...foreign.metadata,
    labels: { 'cnpg.io/cluster': metadata.name },
    annotations: { 'windlass.dev/password-requested-at': new Date(ms).toISOString() },
    ownerReferences: [{ apiVersion: '', kind: 'Cluster', name: metadata.name, uid: metadata.uid }],
  },
});

/** The operation was accepted at the time 0. The Cluster already runs with its change. */
function run(wasOn: boolean, type: OperationType, change: SpecChange, secret: KubeObject) {
  const before = { ...spec, readOnlyLogin: wasOn };
  const after = { ...before, ...change };
  const database = databaseWith({ operator: driver.operator, spec: before });
  const managedRolesStatus = {
    byStatus: { reconciled: ['windlass_reader'] },
    passwordStatus: { windlass_reader: after.readOnlyLogin ? { resourceVersion: '5' } : {} },
  };
  const manifest = driver.toResource({ ...database, userLabel: '' }, after, new Date(0));
  const clusters = [{ ...manifest, metadata, status: { managedRolesStatus } }];
  const operation = buildOperation(type, { change });
  return check(database, operation, { clusters, secrets: [secret] });
}

const [on, off] = [{ readOnlyLogin: true }, { readOnlyLogin: false }];

it.each([
  ['restarts after a rotation', true, rotate, {}, setAt(0), 'done', ['restart users']],
  [
    'restarts if a repair set a password',
    true,
    'set-access',
    on,
    setAt(0),
    'done',
    ['restart users'],
  ],
  ['restarts nothing after another repair', true, 'set-access', on, setAt(-1), 'done', []],
  [
    'deletes its Secret when it is off',
    true,
    'set-access',
    off,
    setAt(-1),
    'done',
    ['delete secrets'],
  ],
  ['never deletes a foreign Secret', true, 'set-access', off, foreign, 'done', []],
  ['never uses a foreign Secret', false, 'set-access', on, foreign, 'failed', []],
  ["doesn't rotate a login that is off", false, rotate, {}, setAt(-1), 'failed', []],
] as const)('%s', (_name, wasOn, type, change, secret, status, writes) => {
  expect(run(wasOn, type, change, secret)).toMatchObject({ operation: { status }, writes });
});
