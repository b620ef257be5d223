import { describe, expect, it } from 'vitest';
import { getDriver } from '../drivers/index.ts';
import { markName, toMarkAnnotations } from '../operations/operation-mark.ts';
import type { DatabaseSpec } from '../spec/index.ts';
import {
  buildOperation,
  check,
  databaseWith,
  metadata,
  ready,
  spec,
} from './check.test-support.ts';

const cloudNativePg = getDriver('postgres', 'cloudnative-pg');
const onCloudNativePg = databaseWith({ operator: cloudNativePg.operator });
const onKubeDb = databaseWith({});
const stuck = { step: 'progressing', startedAt: new Date(0) } as const;

function toCluster(change: Partial<DatabaseSpec>, annotations: object = {}) {
  const identity = { ...onCloudNativePg, userLabel: 'alice' };
  const manifest = cloudNativePg.toResource(identity, { ...spec, ...change });
  const status = { phase: 'Cluster in healthy state', readyInstances: 1 };
  return { ...manifest, metadata: { ...metadata, annotations: { ...annotations } }, status };
}

describe('the annotation with the operation', () => {
  const toMark = (skipOnFailure: string) =>
    expect.objectContaining({
      patch: { metadata: { annotations: { [markName]: expect.any(String) } } },
      skipOnFailure,
    });

  it("can't keep a submission from being recorded", () => {
    const { plan } = check(onKubeDb, buildOperation('restart'), { postgreses: [ready] });
    expect(plan.writes.at(-1)).toEqual(toMark('always'));
  });

  it('is still written if the operator has finished before the submission was recorded', () => {
    const postgresopsrequests = [{ metadata, status: { phase: 'Successful' } }];
    const objects = { postgreses: [ready], postgresopsrequests };
    const { plan, operation } = check(onKubeDb, buildOperation('restart'), objects);
    expect(operation).toMatchObject({ status: 'done' });
    expect(plan.writes.at(-1)).toEqual(toMark('unless-outdated'));
    // Otherwise, frequent edits of the resource would keep the operation from ending.
    const last = check(onKubeDb, buildOperation('restart'), objects, { isLastPass: true });
    expect(last.plan.writes.at(-1)).toEqual(toMark('always'));
  });
});

describe('the last step', () => {
  const lastStep = { kind: 'stop', cause: 'cancellation' } as const;
  const restart = (objects: object, more: object) =>
    check(onKubeDb, buildOperation('restart', more), { postgreses: [ready], ...objects });
  const toRequests = (phase: string) => ({
    postgresopsrequests: [{ metadata, status: { phase } }],
  });

  it('is saved before its writes, and repeated after them', () => {
    const first = restart(toRequests('Progressing'), { ...stuck, isCancelled: true });
    expect(first.plan.evidence).toEqual({ lastStep });
    const repeated = restart({}, { step: 'progressing', lastStep });
    expect(repeated.operation).toEqual(first.operation);
  });

  it("doesn't stop a request that has succeeded after all", () => {
    const { operation } = restart(toRequests('Successful'), { ...stuck, lastStep });
    expect(operation).toMatchObject({ status: 'done' });
  });
});

describe('the code of a failure', () => {
  const toRequest = (phase: string) => ({
    postgreses: [ready],
    postgresopsrequests: [{ metadata, status: { phase } }],
  });

  it.each([
    ['operator-failed', buildOperation('restart', stuck), toRequest('Failed')],
    ['write-rejected', buildOperation('restart', stuck), toRequest('Denied')],
    ['resource-missing', buildOperation('restart'), {}],
    ['changed-outside', buildOperation('restart', stuck), {}],
    ['backups-unavailable', buildOperation('backup'), { postgreses: [ready] }],
    ['volumes-lost', buildOperation('recreate'), {}],
  ])('is %s', (code, operation, objects) => {
    expect(check(onKubeDb, operation, objects).operation).toMatchObject({ status: 'failed', code });
  });

  it.each([
    ['write-rejected', buildOperation('restart'), { postgreses: [ready] }],
    [
      'failed',
      buildOperation('restart', { step: 'pending', isCancelled: true }),
      toRequest('Pending'),
    ],
    [
      'stop-rejected',
      buildOperation('restart', { ...stuck, isCancelled: true }),
      toRequest('Progressing'),
    ],
  ])('is %s if Kubernetes rejects a write', (code, operation, objects) => {
    const write = check(onKubeDb, operation, objects).plan.writes.find((each) => 'kind' in each);
    expect(write?.explainRejection?.('no')).toMatchObject({ code });
  });
});

it.each([
  ['superseded', ['add /spec/instances', 'add /spec/enablePDB']],
  ['done', []],
])('cancels a new scale after one that is %s', (markedStatus, writes) => {
  const id = '01900000-0000-7000-8000-000000000000';
  const mark = toMarkAnnotations({ id, type: 'scale', change: { replicas: 7 } }, spec);
  const scale = buildOperation('scale', { change: { replicas: 3 }, isCancelled: true });
  const clusters = [toCluster({ replicas: 7 }, mark)];
  expect(check(onCloudNativePg, scale, { clusters }, { markedStatus })).toMatchObject({
    writes,
    operation: { status: 'cancelled' },
  });
});

it('keeps the record of an unfinished creation that has left volumes', () => {
  const objects = { persistentvolumeclaims: [{ metadata }] };
  const deleted = check(onKubeDb, buildOperation('delete'), objects, { wasCreated: false });
  expect(deleted.status).toBe('deleted');
});

it('warns if a database is recreated from a restore that has never finished', () => {
  const database = databaseWith({ spec: { ...spec, restoredFrom: { name: 'nightly' } } });
  const recreation = buildOperation('recreate', { step: 'progressing' });
  const { operation } = check(database, recreation, { postgreses: [ready] }, { wasCreated: false });
  expect(operation).toMatchObject({ status: 'done', reason: expect.stringContaining('missing') });
});

it('takes over the backup configuration that an earlier resource has left', () => {
  const database = databaseWith({ spec: { ...spec, backupSchedule: '@daily' } });
  const objects = { postgreses: [ready], backupconfigurations: [{ metadata }] };
  const { writes } = check(database, buildOperation('recreate'), objects);
  expect(writes).toEqual(['apply backupconfigurations']);
});

describe('a read that fails', () => {
  it("doesn't keep a stuck scale from being undone", () => {
    const scale = buildOperation('scale', { ...stuck, change: { replicas: 7 }, isCancelled: true });
    const failures = { 'list jobs': 'denied' } as const;
    const clusters = [toCluster({ replicas: 7 })];
    const { writes } = check(onCloudNativePg, scale, { clusters }, { failures });
    expect(writes).toContain('add /spec/instances');
  });

  it('fails the operation if it needs a permission for the schedule', () => {
    const database = { ...onCloudNativePg, spec: { ...spec, backupSchedule: '@daily' } };
    const pods = [{ metadata, status: { conditions: [{ type: 'Ready', status: 'True' }] } }];
    const objects = { clusters: [toCluster(database.spec)], pods };
    const failures = { 'list scheduledbackups': 'denied' } as const;
    const { operation } = check(database, buildOperation('create'), objects, { failures });
    expect(operation).toMatchObject({ status: 'failed' });
  });

  it("doesn't hold back a deletion if it was only for the health", () => {
    const failures = { 'list pods': 'unavailable' } as const;
    const deletion = buildOperation('delete');
    expect(check(onKubeDb, deletion, { postgreses: [ready] }, { failures })).toMatchObject({
      writes: ['delete postgreses'],
      operation: { kind: 'open', hasFailed: true },
    });
  });
});
