import { defaultSpec } from '@windlass/database-model';
import { expect, it } from 'vitest';
import { kubeDbDrivers } from './drivers.ts';
import { nextRequest, type OpsRequest, resourceChange } from './requests.ts';

function request(name: string, type: string, phase?: string): OpsRequest {
  const status = phase === undefined ? {} : { status: { phase } };
  return {
    metadata: { name, creationTimestamp: `2026-12-20T12:00:0${name}Z` },
    spec: { type },
    ...status,
  };
}

it('runs one request at a time, and skips all but the newest of each type', () => {
  const running = request('2', 'Restart', 'Progressing');
  const waiting = [request('1', 'HorizontalScaling'), request('3', 'HorizontalScaling')];
  expect(nextRequest([...waiting, running])).toEqual({ request: running, isSkipped: false });
  expect(nextRequest(waiting)).toMatchObject({ request: waiting[0], isSkipped: true });
  expect(nextRequest(waiting.slice(1))).toMatchObject({ isSkipped: false });
  expect(nextRequest([request('1', 'Restart', 'Successful')])).toBeNull();
});

const [postgres] = kubeDbDrivers;
if (postgres === undefined) throw new Error('KubeDB has no engines');

it('changes the field that the request names', () => {
  const scaling = {
    metadata: {},
    spec: { type: 'HorizontalScaling', horizontalScaling: { replicas: 3 } },
  };
  expect(resourceChange(postgres, scaling, { metadata: {} })).toEqual([
    { op: 'add', path: '/spec/replicas', value: 3 },
  ]);
});

it('merges new parameters with old ones, so reconfiguring removes the old first', () => {
  const inline = { 'user.conf': "work_mem = '1GB'\n" };
  const database = { metadata: {}, spec: { configuration: { inline } } };
  const applyConfig = { 'user.conf': "max_connections = '200'\n" };
  const changed = (configuration: object) =>
    resourceChange(postgres, { metadata: {}, spec: { configuration } }, database)[0];
  const both = { 'user.conf': "work_mem = '1GB'\nmax_connections = '200'\n" };
  expect(changed({ applyConfig })).toMatchObject({ value: { inline: both } });

  const { spec } = postgres.requests.make({
    name: 'orders-1',
    identity: { name: '', resourceName: '', namespace: '', userId: '', userLabel: '' },
    type: 'reconfigure',
    change: { config: { max_connections: '200' } },
    spec: defaultSpec,
    resource: database,
    timeoutSeconds: 1,
  });
  expect(resourceChange(postgres, { metadata: {}, spec }, database)).toEqual([
    { op: 'add', path: '/spec/configuration', value: { inline: applyConfig } },
  ]);
});
