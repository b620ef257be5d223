import { describe, expect, it } from 'vitest';
import { type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { findDrift } from './drift.ts';
import { identity } from './testing/plan.ts';
import { findUndelivered } from './undelivered.ts';

const minuteMs = 60_000;
const time = new Date(0).toISOString();
const spec: DeploymentSpec = {
  image: 'shop:1',
  replicas: 1,
  service: { type: 'LoadBalancer', ports: [{ port: 80 }] },
  volumeClaims: [{ name: 'disk', size: '2Gi' }],
  volumes: [{ name: 'disk', mountPath: '/data', persistentVolumeClaim: { claimName: 'disk' } }],
};
const usual = {
  request: '2Gi',
  capacity: '1Gi',
  conditions: [] as string[],
  manager: 'windlass',
  readyReplicas: 1,
};

function toState(differences: Partial<typeof usual>) {
  const { request, capacity, conditions, manager, readyReplicas } = { ...usual, ...differences };
  const fieldsV1 = { 'f:spec': { 'f:resources': { 'f:requests': { 'f:storage': {} } } } };
  const claim = {
    metadata: { name: 'disk', managedFields: [{ manager, time, fieldsV1 }] },
    spec: { resources: { requests: { storage: request } } },
    status: {
      capacity: capacity === '' ? {} : { storage: capacity },
      conditions: conditions.map((type) => ({ type, status: 'True' })),
    },
  };
  const deployment = { ...toDeployment(spec, identity), status: { readyReplicas } };
  return { deployment, dependents: { PersistentVolumeClaim: [claim] } };
}

describe('a volume', () => {
  const pending = ['FileSystemResizePending'];

  it.each([
    ['has grown', { capacity: '2048Mi' }, 60, false],
    ['is not bound', { capacity: '' }, 60, false],
    ['was just asked to grow', {}, 1, false],
    ['is ignored by its driver', {}, 3, true],
    ['is growing', { conditions: ['Resizing'] }, 9, false],
    ['never stops growing', { conditions: ['Resizing'] }, 11, true],
    ['fails to grow', { conditions: ['Resizing', 'ControllerResizeError'] }, 3, true],
    ['waits for its node', { conditions: pending }, 11, true],
    ['waits for a pod to mount it', { conditions: pending, readyReplicas: 0 }, 60, false],
    ['others have asked to grow', { request: '3Gi', capacity: '2Gi', manager: 'kubectl' }, 3, true],
  ])('that %s', (title, differences, minutes, isReported) => {
    const found = findUndelivered({ spec }, toState(differences), minutes * minuteMs);
    const isTooSmall = !['has grown', 'is not bound'].includes(title);
    const reasons = found.overdue.map(({ reason }) => reason);
    expect(reasons).toEqual(isReported ? ['VolumeNotExpanded'] : []);
    expect(found.pending).toHaveLength(isTooSmall && !isReported ? 1 : 0);
  });

  it.each([
    ['others have lowered', { request: '1Gi', manager: 'kubectl' }, ['ObjectChanged']],
    ['others have raised', { request: '3Gi', manager: 'kubectl' }, []],
    ['is below a sufficient capacity', { request: '1Gi', capacity: '2Gi', manager: 'a' }, []],
    ['an open revision has lowered', { request: '1500Mi' }, []],
  ])('whose request %s', (_title, differences, reasons) => {
    const drift = findDrift({ identity, spec, uid: null }, toState(differences));
    const ofClaim = drift.filter(({ kind }) => kind === 'PersistentVolumeClaim');
    expect(ofClaim.map(({ reason }) => reason)).toEqual(reasons);
  });
});

it.each([
  [[], 9, ['still-pending']],
  [[], 11, ['LoadBalancerPending']],
  [[{ ip: '192.0.2.1' }], 11, []],
])('a load balancer with the addresses %j after %i minutes', (ingress, minutes, reasons) => {
  const service = {
    metadata: { name: 'web', creationTimestamp: time },
    spec: { type: 'LoadBalancer' },
    status: { loadBalancer: { ingress } },
  };
  const state = { deployment: toDeployment(spec, identity), dependents: { Service: [service] } };
  const found = findUndelivered({ spec }, state, minutes * minuteMs);
  const pending = found.pending.map(({ code }) => code);
  expect([...found.overdue.map(({ reason }) => reason), ...pending]).toEqual(reasons);
});
