import { expect, it } from 'vitest';
import { describeRevision, diffSpecs } from './describe-change.ts';
import type { DeploymentSpec } from './types.ts';

const secretKeyRef = { name: 'checkout', key: 'db' };
const before: DeploymentSpec = {
  image: 'registry:5000/shop/co:1.9.2',
  replicas: 1,
  env: [
    { name: 'DB_URL', secretKeyRef },
    { name: 'TOKEN', value: 'old' },
  ],
};

it.each<[string, Partial<DeploymentSpec>, string]>([
  [
    'UPDATE',
    { image: 'registry:5000/shop/co:1.9.3', env: [{ name: 'TOKEN', value: 'hunter2' }] },
    'image 1.9.2 -> 1.9.3, env DB_URL removed, env TOKEN changed',
  ],
  ['UPDATE', { image: 'nginx' }, 'image registry:5000/shop/co:1.9.2 -> nginx'],
  ['UPDATE', { resources: { limits: { memory: '1Gi' } } }, 'resources.limits.memory set to 1Gi'],
  [
    'UPDATE',
    { env: [], args: ['a'], replicas: 2 },
    'args set to ["a"], env DB_URL removed, env TOKEN removed and 1 more',
  ],
  [
    'ROLLBACK',
    { replicas: 2, restartedAt: '2026-01-01T00:00:00Z' },
    'rolled back: replicas 1 -> 2',
  ],
  [
    'UPDATE',
    {
      jobs: [{ name: 'sweep', schedule: '@daily', command: ['rm'] }],
      minReadySeconds: 5,
      release: { command: ['migrate'] },
    },
    'release.command set to ["migrate"], minReadySeconds set to 5, jobs.sweep.command set to ["rm"] and 1 more',
  ],
  ['REPLAY', {}, 'no spec changes'],
  ['RESTART', {}, 'restarted'],
  ['ADOPT', { replicas: 3 }, 'adopted the live state: replicas 1 -> 3'],
])('describes %s of %j', (operation, change, words) => {
  expect(describeRevision(operation, before, { ...before, ...change })).toBe(words);
});

it('lists differences with their values, the image first', () => {
  expect(diffSpecs(null, { ...before, args: ['a'] }).slice(0, 3)).toEqual([
    { field: 'image', before: null, after: before.image },
    { field: 'args', before: null, after: '["a"]' },
    { field: 'env.DB_URL', before: null, after: 'secret checkout/db' },
  ]);
});

it('describes any field, and never shows the value of a variable of a sidecar', () => {
  const withProxy = (value: string) => ({
    image: 'a',
    replicas: 1,
    containers: [{ name: 'proxy', image: 'b', env: [{ name: 'TOKEN', value }] }],
    initContainers: [{ name: 'seed', image: 'c', env: [{ name: 'TOKEN', value }] }],
  });
  const from = (fieldPath: string) => [{ name: 'IP', valueFrom: { fieldRef: { fieldPath } } }];
  const before = { ...withProxy('old'), env: from('status.podIP') };
  const after = {
    ...withProxy('new'),
    env: from('status.hostIP'),
    lifecycle: { preStop: { sleep: { seconds: 5 } } },
  };
  expect(describeRevision('UPDATE', before, after)).toBe(
    'containers.proxy.env TOKEN changed, env IP changed, initContainers.0.env TOKEN changed and 1 more',
  );
});

it('shows where a file differs, but not all of it', () => {
  const [long, same] = ['x'.repeat(5_000), 'same\n'.repeat(100)];
  const toSpec = (content: string) => ({ ...before, files: [{ path: '/a.toml', content }] });
  const [old, next] = [toSpec(`${same}port = 80\n`), toSpec(`${same}port = 81\n${same}new\n`)];
  expect(diffSpecs(old, next)).toEqual([
    {
      field: 'files./a.toml',
      before: String.raw`line 101: "port = 80\n"`,
      after: String.raw`line 101: "port = 81\n"`,
    },
  ]);
  expect(diffSpecs(before, toSpec('ä'))).toMatchObject([{ before: null, after: '1 line' }]);
  const [inLine] = diffSpecs(toSpec(`${long}a${long}`), toSpec(`${long}b${long}`));
  expect(inLine?.after).toMatch(/^line 1: "x{80}…"$/);
  expect(describeRevision('UPDATE', old, next)).toBe('file /a.toml changed');
});
