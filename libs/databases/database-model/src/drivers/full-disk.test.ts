import type { Pod } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { cloudNativePgDriver } from './cloudnative-pg/driver.ts';
import { describeExpansion } from './full-disk.ts';
import { checkInstances } from './instances.ts';

function toPod(role: string, ready: boolean, exitCode = 4, volume = 'pgdata'): Pod {
  const container = { name: 'postgres', image: '', imageID: '', restartCount: 1, ready };
  const status = ready ? 'True' : 'False';
  return {
    metadata: { name: role, labels: { 'cnpg.io/cluster': 'db', 'cnpg.io/instanceRole': role } },
    spec: { containers: [], volumes: [{ name: volume }] },
    status: {
      conditions: ['Ready', 'ContainersReady'].map((type) => ({ type, status })),
      containerStatuses: [{ ...container, lastState: { terminated: { exitCode } } }],
    },
  };
}

const full = 'Not enough disk space';
const [primary, replica] = [toPod('primary', true), toPod('replica', true)];

it.each([
  ['the primary', full, 1, [toPod('primary', false), replica], 'unhealthy DiskFull'],
  ['a replica', full, 1, [primary, toPod('replica', false)], 'degraded DiskFull'],
  ['an operator that is down', 'Old', 2, [toPod('primary', false), replica], 'unhealthy DiskFull'],
  ['a WAL volume', full, 0, [toPod('primary', false, 4, 'pg-wal')], 'unhealthy WalVolumeFull'],
  ['another crash', 'Other', 1, [primary, toPod('replica', false, 1)], 'degraded Other'],
  ['a phase that is out of date', full, 1, [primary], 'degraded Recovering'],
])('recognizes %s', (_name, phase, readyInstances, pods, expected) => {
  const resource = { metadata: {}, spec: { instances: 2 }, status: { phase, readyInstances } };
  const { health, reason } = checkInstances(cloudNativePgDriver.read(resource), pods, 0);
  expect(`${health} ${reason}`).toBe(expected);
});

it.each([
  ['10Gi', 'Resizing', 'storage provider'],
  ['10Gi', 'FileSystemResizePending', 'new pods'],
  ['20Gi', 'Other', 'five minutes'],
])('says what a claim with %s and the condition %s waits for', (storage, type, expected) => {
  const status = { capacity: { storage }, conditions: [{ type, status: 'True' }] };
  const claims = [{ metadata: { name: 'db-1' }, status }];
  expect(describeExpansion(claims, '20Gi', { healthReason: 'DiskFull' })).toContain(expected);
});
