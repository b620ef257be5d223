import { expect, it } from 'vitest';
import type { DeploymentSpec } from '../spec/index.ts';
import { countStorageBytes } from './storage.ts';

const request = (storage: string) => ({ spec: { resources: { requests: { storage } } } });
const deployment = (identifier: string, fields: Partial<DeploymentSpec>) => ({
  identifier,
  spec: { image: 'a', replicas: 1, ...fields },
});
const claim = (name: string, size: string) => deployment('web', { volumeClaims: [{ name, size }] });
const volumes = [{ name: 'scratch', ephemeral: { volumeClaimTemplate: request('1k') } }];

it('counts each claim once, with its largest size', () => {
  const specs = [claim('a', '2k'), claim('a', '1k'), claim('b', '30')];
  expect(countStorageBytes(specs)).toBe(2_030);
  expect(countStorageBytes(specs, [{ metadata: { name: 'b' }, ...request('50') }])).toBe(2_050);
});

it.each<[Partial<DeploymentSpec>, number]>([
  [{ replicas: 0 }, 1_000],
  [{ replicas: 3 }, 3_000],
  [{ autoscale: { min: 1, max: 5, cpu: 80 } }, 5_000],
  [{ jobs: [{ name: 'report', schedule: '@daily' }] }, 2_000],
])('counts an ephemeral volume for each pod of %j', (fields, bytes) => {
  const specs = ['web', 'web', 'shop'].map((name) => deployment(name, { volumes, ...fields }));
  expect(countStorageBytes(specs)).toBe(2 * bytes);
});

it("lets a size that it can't parse exceed any quota", () => {
  expect(countStorageBytes([claim('a', '1e015')])).toBeGreaterThan(Number.MAX_SAFE_INTEGER);
});

it('counts an expansion that is still running after its request was lowered', () => {
  const status = { allocatedResources: { storage: '9k' } };
  expect(countStorageBytes([], [{ metadata: {}, ...request('2k'), status }])).toBe(9_000);
});
