import { getDriver } from '@windlass/database-model';
import { expect, it } from 'vitest';

import {
  buildOperation,
  check,
  databaseWith,
  metadata,
  ready,
  spec,
} from '../testing/database-check.ts';

it('deletes a late resource of a deleted database, unless the database was recreated', async () => {
  const deleted = databaseWith({ status: 'deleted' });
  const { writes } = await check(deleted, null, { postgreses: [ready] });
  expect(writes).toEqual(['delete postgreses']);
  const late = await check(deleted, null, { postgreses: [ready] }, { isLeaseLost: true });
  expect(late.writes).toEqual([]);
  const restored = { ...ready, spec: { deletionPolicy: 'WipeOut' } };
  const kept = await check(deleted, null, { postgreses: [restored] });
  expect(kept.writes).toEqual(['add /spec/deletionPolicy', 'delete postgreses']);
});

it.each([
  ['create', null],
  // A retry: the first attempt has already chosen the operator.
  ['create', 'cloudnative-pg'],
  ['recreate', 'cloudnative-pg'],
  ['update', 'cloudnative-pg'],
] as const)(
  "a %s with the operator %s fails with a version that the operator doesn't offer",
  async (type, operator) => {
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
      const operation = buildOperation(database, type, { change: isUpdate ? { version } : {} });
      const objects = { clusters, clusterimagecatalogs: [catalogue] };
      return check(database, operation, objects, { wasCreated: isUpdate });
    };
    expect((await checkWith('18-standard')).writes).not.toEqual([]);
    expect(await checkWith('images.example.com/postgresql:17')).toMatchObject({
      writes: [],
      operation: { status: 'failed', reason: expect.stringContaining('that the cluster offers') },
    });
  },
);

it('never replaces a lost database with an empty one, unless it was never created', async () => {
  const database = databaseWith({});
  const offer = { metadata: { name: '17.2' }, spec: { version: '17.2' } };
  const objects = { postgresversions: [offer] };
  const recreate = (wasCreated: boolean) =>
    check(database, buildOperation(database, 'recreate'), objects, { wasCreated });
  expect(await recreate(true)).toMatchObject({
    writes: [],
    operation: { status: 'failed', reason: expect.stringContaining('are gone') },
  });
  expect((await recreate(false)).writes).toEqual(['create postgreses']);
});

it('starts a new database that was halted with kubectl before it had volumes', async () => {
  const database = databaseWith({});
  const metadata = { name: database.resourceName };
  const objects = {
    postgresversions: [{ metadata: { name: '17.2' }, spec: { version: '17.2' } }],
    postgreses: [{ metadata, spec: { halted: true }, status: { phase: 'Halted' } }],
  };
  const creation = buildOperation(database, 'create');
  const { writes } = await check(database, creation, objects, { wasCreated: false });
  expect(writes).toContain('add /spec/halted');
});

it('deletes a database that never had an operator, even with its data', async () => {
  const database = databaseWith({ engine: 'mysql', operator: null });
  for (const removesData of [false, true]) {
    const deletion = buildOperation(database, 'delete', { removesData });
    expect(await check(database, deletion, {})).toMatchObject({
      status: 'gone',
      operation: { kind: 'settled', status: 'done' },
    });
  }
  const created = await check(database, buildOperation(database, 'create'), {});
  expect(created).toMatchObject({ status: 'present', operation: { kind: 'open' } });
});

it.each(['recreate', 'halt'] as const)(
  'starts no %s while the resource is being deleted',
  async (type) => {
    const database = databaseWith({});
    const terminating = {
      ...ready,
      metadata: { ...metadata, deletionTimestamp: '2026-01-01T00:00:00Z' },
    };
    const operation = buildOperation(database, type, { change: { halted: type === 'halt' } });
    expect(await check(database, operation, { postgreses: [terminating] })).toMatchObject({
      writes: [],
      operation: { kind: 'open', step: 'starting' },
    });
  },
);

it('cancels a creation that waits for an operator', async () => {
  const database = databaseWith({ engine: 'mysql', operator: null });
  const cancelled = buildOperation(database, 'create', { isCancelled: true });
  expect((await check(database, cancelled, {})).operation).toMatchObject({
    kind: 'settled',
    status: 'cancelled',
  });
});

it.each([
  ['is cancelled', { isCancelled: true }, 'cancelled'],
  ['misses its deadline', { deadline: new Date(0) }, 'deadline'],
])(
  'is missing if its creation %s, so that it can be created again',
  async (_how, change, status) => {
    const database = databaseWith({});
    const { operation, reading } = await check(
      database,
      buildOperation(database, 'recreate', change),
      {},
    );
    expect(operation).toMatchObject({ kind: 'settled', status });
    expect(reading?.health).toBe('missing');
  },
);

it('keeps showing why a creation failed, and leaves nothing behind after a deletion', async () => {
  const health = {
    health: 'missing',
    healthReason: 'NotCreated',
    healthMessage: 'no 99.9',
  } as const;
  const database = databaseWith(health);
  const never = { wasCreated: false };
  const { reading } = await check(database, null, {}, never);
  expect(reading).toMatchObject({ reason: 'NotCreated', message: 'no 99.9' });
  const deletion = buildOperation(database, 'delete', { step: 'progressing' });
  expect(await check(database, deletion, {}, never)).toMatchObject({ status: 'gone' });
  expect(await check(database, deletion, {})).toMatchObject({ status: 'deleted' });
});

it("doesn't recreate a database with volumes that Kubernetes is about to delete", async () => {
  const database = databaseWith({ operator: 'cloudnative-pg' });
  const operation = buildOperation(database, 'recreate');
  const owner = { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', name: 'orders', uid: '0' };
  const owned = { metadata: { ...metadata, ownerReferences: [owner] } };
  expect(await check(database, operation, { persistentvolumeclaims: [owned] })).toMatchObject({
    writes: [],
    operation: { status: 'failed', reason: expect.stringContaining('are gone') },
  });
  const { writes } = await check(database, operation, { persistentvolumeclaims: [{ metadata }] });
  expect(writes).toEqual(['create clusters']);
});

it('withdraws a cancelled request, even if that request is no longer valid', async () => {
  const database = databaseWith({});
  const change = { version: '17.4' };
  const update = buildOperation(database, 'update', { change, step: 'pending', isCancelled: true });
  // The catalogue doesn't offer 17.4 any more.
  const objects = { postgreses: [ready], postgresopsrequests: [{ metadata }] };
  expect(await check(database, update, objects)).toMatchObject({
    writes: ['delete postgresopsrequests'],
    operation: { kind: 'open' },
  });
});

it.each([
  [1, 'initializing', ['delete persistentvolumeclaims', 'delete jobs']],
  [1, 'ready', ['delete jobs']],
  [2, 'initializing', []],
])('scales to %i beside a joining replica whose volume is %s', async (replicas, state, writes) => {
  const driver = getDriver('postgres', 'cloudnative-pg');
  const database = databaseWith({ operator: driver.operator });
  const desired = driver.toResource({ ...database, userLabel: 'alice' }, { ...spec, replicas });
  const status = { phase: 'Creating a new replica', readyInstances: 1 };
  const clusters = [{ ...desired, status }];
  const scale = buildOperation(database, 'scale', { step: 'progressing', change: { replicas } });
  const update = await check(database, scale, {
    clusters,
    jobs: [{ metadata }],
    pods: [],
    persistentvolumeclaims: [{ metadata: { annotations: { 'cnpg.io/pvcStatus': state } } }],
  });
  expect(update.writes).toEqual(writes);
});

it('restarts the users of a password whose rotation is cancelled halfway', async () => {
  const database = databaseWith({});
  const stuck = { step: 'progressing', startedAt: new Date(0), isCancelled: true } as const;
  const rotation = buildOperation(database, 'rotate-credentials', stuck);
  expect(await check(database, rotation, { postgreses: [ready] })).toMatchObject({
    writes: ['restart users'],
    operation: { status: 'cancelled' },
  });
});

it('makes no request for the current size, which KubeDB would reject', async () => {
  const database = databaseWith({});
  const change = { storage: '10Gi' };
  const postgreses = [{ ...ready, spec: { storage: { resources: { requests: change } } } }];
  const update = await check(database, buildOperation(database, 'grow', { change }), {
    postgreses,
  });
  expect(update).toMatchObject({ writes: [], operation: { status: 'done' } });
});

it.each([
  ['create', '16', {}, [], 'create postgreses'],
  ['update', '15.1', { version: '16' }, [ready], 'create postgresopsrequests'],
] as const)('resolves a major version for %s', async (type, version, change, postgreses, write) => {
  const database = databaseWith({ spec: { ...spec, version } });
  const postgresversions = [{ metadata: { name: '16.4' }, spec: { version: '16.4' } }];
  const operation = buildOperation(database, type, { change });
  const update = await check(
    database,
    operation,
    { postgreses, postgresversions },
    { wasCreated: type === 'update' },
  );
  expect(update).toMatchObject({ writes: [write], change: { version: '16.4' } });
});
