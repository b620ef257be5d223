import { expect, it } from 'vitest';
import { getDriver } from '../index.ts';
import { toMarkAnnotations } from '../operations/operation-mark.ts';

import {
  buildOperation,
  check,
  databaseWith,
  metadata,
  ready,
  spec,
} from './check.test-support.ts';
import { reportRestarts } from './update.ts';

it('deletes a late resource of a deleted database, and keeps its volumes', () => {
  const deleted = databaseWith({ status: 'deleted' });
  const { writes } = check(deleted, null, { postgreses: [ready] });
  expect(writes).toEqual(['delete postgreses']);
  const restored = { ...ready, spec: { deletionPolicy: 'WipeOut' } };
  const kept = check(deleted, null, { postgreses: [restored] });
  expect(kept.writes).toEqual(['add /spec/deletionPolicy', 'delete postgreses']);
});

it.each([
  ['kubedb', 'postgreses'],
  ['cloudnative-pg', 'clusters'],
] as const)('makes three reads and no write for an idle database on %s', (operator, plural) => {
  const id = '01900000-0000-7000-8000-000000000000';
  const annotations = toMarkAnnotations({ id, type: 'restart', change: {} }, spec);
  const resource = { ...ready, metadata: { ...metadata, annotations } };
  const pods = [{ metadata, status: { conditions: [{ type: 'Ready', status: 'True' }] } }];
  expect(check(databaseWith({ operator }), null, { [plural]: [resource], pods })).toMatchObject({
    reads: [`get ${plural}`, 'get-operation', 'list pods'],
    writes: [],
  });
});

it.each([
  ['create', null],
  // A retry: the first attempt has already chosen the operator.
  ['create', 'cloudnative-pg'],
  ['recreate', 'cloudnative-pg'],
  ['update', 'cloudnative-pg'],
] as const)(
  "a %s with the operator %s fails with a version that the operator doesn't offer",
  (type, operator) => {
    const images = [{ major: 17 }, { major: 18 }];
    const catalogue = {
      metadata: { ...metadata, name: 'standard' },
      spec: { images },
    };
    const cluster = { metadata, spec: { imageCatalogRef: { name: 'standard', major: 17 } } };
    const clusters = type === 'update' ? [cluster] : [];
    const checkWith = (version: string) => {
      const isUpdate = type === 'update';
      const database = databaseWith({ operator, spec: isUpdate ? spec : { ...spec, version } });
      const operation = buildOperation(type, { change: isUpdate ? { version } : {} });
      const objects = { clusters, clusterimagecatalogs: [catalogue] };
      return check(database, operation, objects, { wasCreated: isUpdate });
    };
    expect(checkWith('18-standard').writes).not.toEqual([]);
    expect(checkWith('images.example.com/postgresql:17')).toMatchObject({
      writes: [],
      operation: { status: 'failed', reason: expect.stringContaining('that the cluster offers') },
    });
  },
);

it('never replaces a lost database with an empty one, unless it was never created', () => {
  const database = databaseWith({});
  const offer = { metadata: { name: '17.2' }, spec: { version: '17.2' } };
  const objects = { postgresversions: [offer] };
  const recreate = (wasCreated: boolean) =>
    check(database, buildOperation('recreate'), objects, { wasCreated });
  expect(recreate(true)).toMatchObject({
    writes: [],
    operation: { status: 'failed', reason: expect.stringContaining('are gone') },
  });
  expect(recreate(false).writes).toEqual(['create postgreses']);
});

it('starts a new database that was halted with kubectl before it had volumes', () => {
  const database = databaseWith({});
  const metadata = { name: database.resourceName };
  const objects = {
    postgresversions: [{ metadata: { name: '17.2' }, spec: { version: '17.2' } }],
    postgreses: [{ metadata, spec: { halted: true }, status: { phase: 'Halted' } }],
  };
  const creation = buildOperation('create');
  const { writes } = check(database, creation, objects, { wasCreated: false });
  expect(writes).toContain('add /spec/halted');
});

it('deletes a database that never had an operator, even with its data', () => {
  const database = databaseWith({ engine: 'mysql', operator: null });
  for (const removesData of [false, true]) {
    const deletion = buildOperation('delete', { removesData });
    expect(check(database, deletion, {})).toMatchObject({
      status: 'gone',
      operation: { kind: 'settled', status: 'done' },
    });
  }
  const created = check(database, buildOperation('create'), {});
  expect(created).toMatchObject({ status: 'present', operation: { kind: 'open' } });
});

it.each(['recreate', 'halt'] as const)(
  'starts no %s while the resource is being deleted',
  (type) => {
    const database = databaseWith({});
    const terminating = {
      ...ready,
      metadata: { ...metadata, deletionTimestamp: '2026-01-01T00:00:00Z' },
    };
    const operation = buildOperation(type, { change: { halted: type === 'halt' } });
    expect(check(database, operation, { postgreses: [terminating] })).toMatchObject({
      writes: [],
      operation: { kind: 'open', step: 'starting' },
    });
  },
);

it('cancels a creation that waits for an operator', () => {
  const database = databaseWith({ engine: 'mysql', operator: null });
  const cancelled = buildOperation('create', { isCancelled: true });
  expect(check(database, cancelled, {}).operation).toMatchObject({
    kind: 'settled',
    status: 'cancelled',
  });
});

it.each([
  ['is cancelled', { isCancelled: true }, 'cancelled'],
  ['misses its deadline', { deadline: new Date(0) }, 'deadline'],
])('is missing if its creation %s, so that it can be created again', (_how, change, status) => {
  const database = databaseWith({});
  const { operation, reading } = check(database, buildOperation('recreate', change), {});
  expect(operation).toMatchObject({ kind: 'settled', status });
  expect(reading?.health).toBe('missing');
});

it('keeps showing why a creation failed, and leaves nothing behind after a deletion', () => {
  const health = {
    health: 'missing',
    healthReason: 'NotCreated',
    healthMessage: 'no 99.9',
  } as const;
  const database = databaseWith(health);
  const never = { wasCreated: false };
  const { reading } = check(database, null, {}, never);
  expect(reading).toMatchObject({ reason: 'NotCreated', message: 'no 99.9' });
  const deletion = buildOperation('delete', { step: 'progressing' });
  expect(check(database, deletion, {}, never)).toMatchObject({ status: 'gone' });
  expect(check(database, deletion, {})).toMatchObject({ status: 'deleted' });
});

it("doesn't recreate a database with volumes that Kubernetes is about to delete", () => {
  const database = databaseWith({ operator: 'cloudnative-pg' });
  const operation = buildOperation('recreate');
  const owner = { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', name: 'orders', uid: '0' };
  const owned = { metadata: { ...metadata, ownerReferences: [owner] } };
  expect(check(database, operation, { persistentvolumeclaims: [owned] })).toMatchObject({
    writes: [],
    operation: { status: 'failed', reason: expect.stringContaining('are gone') },
  });
  const { writes } = check(database, operation, { persistentvolumeclaims: [{ metadata }] });
  expect(writes).toEqual(['create clusters']);
});

it('withdraws a cancelled request, even if that request is no longer valid', () => {
  const database = databaseWith({});
  const change = { version: '17.4' };
  const update = buildOperation('update', { change, step: 'pending', isCancelled: true });
  // The catalogue doesn't offer 17.4 any more.
  const objects = { postgreses: [ready], postgresopsrequests: [{ metadata }] };
  expect(check(database, update, objects)).toMatchObject({
    writes: ['delete postgresopsrequests'],
    operation: { kind: 'open' },
  });
});

it.each([
  [1, 'initializing', ['delete persistentvolumeclaims', 'delete jobs']],
  [1, 'ready', ['delete jobs']],
  [2, 'initializing', []],
])('scales to %i beside a joining replica whose volume is %s', (replicas, state, writes) => {
  const driver = getDriver('postgres', 'cloudnative-pg');
  const database = databaseWith({ operator: driver.operator });
  const desired = driver.toResource({ ...database, userLabel: 'alice' }, { ...spec, replicas });
  const status = { phase: 'Creating a new replica', readyInstances: 1 };
  const clusters = [{ ...desired, status }];
  const scale = buildOperation('scale', { step: 'progressing', change: { replicas } });
  const update = check(database, scale, {
    clusters,
    jobs: [{ metadata }],
    pods: [],
    persistentvolumeclaims: [{ metadata: { annotations: { 'cnpg.io/pvcStatus': state } } }],
  });
  expect(update.writes).toEqual(writes);
});

it('restarts the users of a password whose rotation is cancelled halfway', () => {
  const database = databaseWith({});
  const stuck = { step: 'progressing', startedAt: new Date(0), isCancelled: true } as const;
  const rotation = buildOperation('rotate-credentials', stuck);
  expect(check(database, rotation, { postgreses: [ready] })).toMatchObject({
    writes: ['restart users'],
    operation: { status: 'cancelled' },
  });
});

it('still says that a rotation was cancelled when it names the restarts', () => {
  const stuck = { step: 'progressing', startedAt: new Date(0), isCancelled: true } as const;
  const rotation = buildOperation('rotate-credentials', stuck);
  const update = check(databaseWith({}), rotation, { postgreses: [ready] });
  expect(reportRestarts(update, ['web']).operation?.reason).toMatch(/cancelled.*Restarting.*web/);
});

it('makes no request for the current size, which KubeDB would reject', () => {
  const database = databaseWith({});
  const change = { storage: '10Gi' };
  const postgreses = [{ ...ready, spec: { storage: { resources: { requests: change } } } }];
  const update = check(database, buildOperation('grow', { change }), {
    postgreses,
  });
  expect(update).toMatchObject({ writes: [], operation: { status: 'done' } });
});

it.each([
  ['create', '16', {}, [], 'create postgreses'],
  ['update', '15.1', { version: '16' }, [ready], 'create postgresopsrequests'],
] as const)('resolves a major version for %s', (type, version, change, postgreses, write) => {
  const database = databaseWith({ spec: { ...spec, version } });
  const postgresversions = [{ metadata: { name: '16.4' }, spec: { version: '16.4' } }];
  const operation = buildOperation(type, { change });
  const update = check(
    database,
    operation,
    { postgreses, postgresversions },
    { wasCreated: type === 'update' },
  );
  expect(update).toMatchObject({ writes: [write], change: { version: '16.4' } });
});

it.each([
  ['its only pod after a drain', 1, 0, 'unhealthy'],
  ["a new replica's pod", 2, 1, 'degraded'],
])("gives the scheduler's reason for %s", (_case, instances, readyInstances, health) => {
  const status = {
    phase: 'Waiting for the instances to become active',
    phaseReason: 'Some instances are not yet active. Please wait.',
    readyInstances,
    conditions: [{ type: 'Initialized', status: 'True' }],
  };
  const message = '0/1 nodes are available: 1 node(s) were unschedulable.';
  const rejected = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message };
  const pending = { metadata, status: { phase: 'Pending', conditions: [rejected] } };
  const serving = { metadata, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  const objects = {
    clusters: [{ metadata, spec: { instances }, status }],
    pods: readyInstances === 0 ? [pending] : [serving, pending],
  };
  expect(check(databaseWith({ operator: 'cloudnative-pg' }), null, objects).reading).toMatchObject({
    health,
    reason: 'Unschedulable',
    message: `Pod ${metadata.name} cannot be scheduled: ${message}`,
  });
});

it.each([
  ['user', true],
  ['drift', undefined],
] as const)('declines synchronous replication for the origin %s: %s', (origin, expected) => {
  const operation = buildOperation('scale', { change: { synchronous: false }, origin });
  // No instance is ready, and the operation doesn't wait for one.
  const clusters = [{ metadata, spec: { instances: 1 } }];
  const checked = check(databaseWith({ operator: 'cloudnative-pg' }), operation, { clusters });
  expect(checked.operation).toMatchObject({ status: 'done' });
  expect(checked.spec?.synchronousDeclined).toBe(expected);
});
