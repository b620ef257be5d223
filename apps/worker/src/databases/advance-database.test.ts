import {
  type DatabaseSpec,
  getDriver,
  type OperationType,
  type SpecChange,
} from '@windlass/database-model';
import type { KubeObject } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';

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

describe('backups with CloudNativePG', () => {
  const driver = getDriver('postgres', 'cloudnative-pg');
  const identity = { ...databaseWith({}), userLabel: 'alice' };
  const unscheduled = { ...spec, version: '17-standard' };
  const scheduled = { ...unscheduled, backupSchedule: '0 3 * * *' };
  const store = { metadata, spec: { configuration: { destinationPath: 's3://backups/shop/' } } };
  const served = { objectstores: [store], scheduledbackups: [] };
  const pods = [{ metadata, status: { conditions: [{ type: 'Ready', status: 'True' }] } }];
  const running = (from: DatabaseSpec) => {
    const status = { phase: 'Cluster in healthy state', readyInstances: 1 };
    return { ...served, pods, clusters: [{ ...driver.toResource(identity, from), status }] };
  };
  const run = (
    from: DatabaseSpec,
    type: OperationType,
    objects: Parameters<typeof check>[2],
    change: SpecChange = {},
  ) => {
    const database = databaseWith({ operator: driver.operator, spec: from });
    return check(database, buildOperation(database, type, { change }), objects);
  };

  it.each([
    ['with a store', unscheduled, served, true],
    ['after a crash', unscheduled, running(scheduled), true],
    ['without a store', unscheduled, { objectstores: [] }, false],
    ['without the plugin', unscheduled, {}, false],
    ['after an explicit null', { ...unscheduled, backupsDeclined: true }, served, false],
    ['that already runs without them', unscheduled, running(unscheduled), false],
  ])('are the default for a new database, or not: %s', async (_case, from, objects, isOn) => {
    const created = await run(from, 'create', objects);
    expect(created.spec?.backupSchedule).toEqual(isOn ? '34 1 * * *' : null);
  });

  it('are only scheduled when the database runs', async () => {
    expect((await run(scheduled, 'create', served)).writes).toEqual(['create clusters']);
    expect(await run(scheduled, 'create', running(scheduled))).toMatchObject({
      writes: ['apply scheduledbackups'],
      operation: { status: 'done' },
    });
  });

  it.each([
    ['Barman Cloud plugin', { clusters: running(unscheduled).clusters }],
    ['ObjectStore windlass-backups', { ...running(unscheduled), objectstores: [] }],
  ])("aren't turned on without the %s", async (missing, objects) => {
    const change = { backupSchedule: '@daily' };
    expect(await run(unscheduled, 'schedule-backups', objects, change)).toMatchObject({
      writes: [],
      operation: { status: 'failed', reason: expect.stringContaining(missing) },
    });
  });

  it("report a halt that couldn't upload the last changes", async () => {
    const conditions = [
      { type: 'cnpg.io/hibernation', status: 'True', reason: 'Hibernated' },
      { type: 'ContinuousArchiving', status: 'False', lastTransitionTime: '2026-12-27T10:00:00Z' },
    ];
    const resource = driver.toResource(identity, { ...scheduled, halted: true });
    const objects = { ...served, clusters: [{ ...resource, status: { conditions } }] };
    expect((await run(scheduled, 'halt', objects, { halted: true })).operation).toMatchObject({
      status: 'done',
      reason: expect.stringContaining('only on its volume'),
    });
  });

  it('outlive the database, whose deletion names their folder', async () => {
    const resource = driver.toResource(identity, scheduled);
    const request = { type: 'backup', change: {}, spec, timeoutSeconds: 1 } as const;
    const backup = driver.backups.sessions.make({ ...request, name: 'first', identity, resource });
    expect(backup.metadata.ownerReferences).toBeUndefined();
    expect(await run(scheduled, 'delete', { ...served, backups: [backup] })).toMatchObject({
      writes: [],
      operation: { reason: expect.stringContaining(' s3://backups/shop/orders-x7k2p/ ') },
    });
  });
});

it.each([
  ['kubedb', { postgreses: [ready] }],
  ['cloudnative-pg', { clusters: [{ metadata }] }],
] as const)('declines backups on %s without changing the cluster', async (operator, objects) => {
  const database = databaseWith({ operator });
  const change = { backupSchedule: null };
  const declined = await check(
    database,
    buildOperation(database, 'schedule-backups', { change }),
    objects,
  );
  expect(declined).toMatchObject({ writes: [], spec: { backupsDeclined: true } });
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

it('never restores a backup into a database that already has data', async () => {
  const restoredFrom = { namespace: 'default', repository: 'orders', name: 'nightly' };
  const database = databaseWith({ spec: { ...spec, restoredFrom } });
  const served = { restoresessions: [] };
  for (const objects of [{ postgreses: [ready] }, { persistentvolumeclaims: [{ metadata }] }]) {
    const retried = await check(database, buildOperation(database, 'create'), {
      ...served,
      ...objects,
    });
    expect(retried).toMatchObject({
      writes: [],
      operation: { status: 'failed', reason: expect.stringContaining('already has data') },
    });
  }
  const first = await check(database, buildOperation(database, 'create'), served);
  expect(first.writes).toEqual(['create postgreses', 'apply restoresessions']);
});

describe('a restore from an archive', () => {
  const restoredFrom = { store: 'lost', archive: 'old', time: '2026-12-27T09:30:00Z' };
  const restored = { ...spec, version: 'pg:15', restoredFrom };
  const database = databaseWith({ operator: 'cloudnative-pg', spec: restored });
  const operation = buildOperation(database, 'create', { step: 'progressing' });
  const cluster = {
    metadata: { ...metadata, creationTimestamp: '2026-12-27T10:00:00Z' },
    spec: { bootstrap: { recovery: { source: 'windlass-restore' } } },
    status: { phase: 'Setting up primary' },
  };
  const stores = { objectstores: [{ metadata }], scheduledbackups: [] };
  const pod = (phase: string, creationTimestamp = '2026-12-27T10:01:00Z') => ({
    metadata: { creationTimestamp, labels: { 'cnpg.io/jobRole': 'full-recovery' } },
    status: { phase },
  });
  const checkWith = (...pods: readonly KubeObject[]) =>
    check(database, operation, { ...stores, clusters: [cluster], pods }, { wasCreated: false });

  it("starts with the original's image, if the store exists", async () => {
    const start = (objects: typeof stores) =>
      check(database, buildOperation(database, 'create'), objects, { wasCreated: false });
    expect((await start(stores)).writes).toEqual(['create clusters']);
    expect(await start({ ...stores, objectstores: [] })).toMatchObject({
      writes: [],
      operation: { status: 'failed', reason: expect.stringContaining('store lost') },
    });
  });

  it('fails at the second failed pod, and no longer looks like progress', async () => {
    const reason = expect.stringMatching(/no target backup.*omit the time/);
    expect(await checkWith(pod('Failed'), pod('Failed'))).toMatchObject({
      writes: ['delete clusters'],
      operation: { status: 'failed', reason },
      reading: { health: 'missing', message: reason },
    });
  });

  it('continues after one failure, and never deletes restored data', async () => {
    const open = { writes: [], operation: { kind: 'open' } };
    const earlier = pod('Failed', '2026-12-27T09:59:00Z');
    expect(await checkWith(earlier, pod('Failed'), pod('Running'))).toMatchObject(open);
    expect(await checkWith(pod('Failed'), pod('Failed'), pod('Succeeded'))).toMatchObject(open);
  });

  it.each([
    ['0/6000028', {}, 'done', { provenUntil: 'noon' }],
    ['0/5000028', {}, 'failed', { isIncomplete: true }],
    ['0/5000028', { isIncomplete: true }, 'done', { isIncomplete: true }],
  ] as const)('that stops at %s, with %j, is %s', async (lsn, before, status, after) => {
    const source = {
      store: 's',
      archive: 'a',
      mark: { archive: 'a', lsn: '0/06000000', at: 'noon' },
    };
    const copy = { ...database, spec: { ...restored, restoredFrom: { ...source, ...before } } };
    const running = {
      metadata: { ...metadata, annotations: { 'windlass.dev/restored': `redo done at ${lsn}` } },
      spec: { instances: 1 },
      status: { phase: 'Cluster in healthy state', readyInstances: 1 },
    };
    const pods = [{ metadata, status: { conditions: [{ type: 'Ready', status: 'True' }] } }];
    const update = await check(copy, operation, { clusters: [running], pods });
    expect(update).toMatchObject({ writes: [], operation: { status } });
    expect(update.spec?.restoredFrom).toEqual({ ...source, ...after });
  });

  it('waits until the volume of an earlier attempt is gone', async () => {
    const objects = { ...stores, persistentvolumeclaims: [{ metadata }] };
    const update = await check(database, buildOperation(database, 'create'), objects);
    expect(update).toMatchObject({ writes: [], operation: { step: 'starting' } });
  });

  it('forgets its source when an instance is ready', async () => {
    const clusters = [{ ...cluster, status: { readyInstances: 1 } }];
    const { writes } = await check(database, operation, { clusters });
    expect(writes).toEqual(['remove /spec/bootstrap', 'remove /spec/externalClusters']);
  });
});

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

it.each(['resize', 'delete'] as const)('lets %s supersede a stuck resize', async (type) => {
  const database = databaseWith({});
  const stuck = { step: 'progressing', startedAt: new Date(0), change: { cpu: '64' } } as const;
  const update = await check(
    database,
    buildOperation(database, 'resize', stuck),
    { postgreses: [ready] },
    { later: [{ type, change: {} }] },
  );
  expect(update).toMatchObject({ operation: { status: 'superseded' }, spec });
  expect(update.isCorrected ?? false).toBe(type === 'resize');
});

it.each([
  ['10Gi', ['delete postgresopsrequests'], /^$/],
  ['2000Gi', [], /restore a backup/],
])('only withdraws a stuck grow if no volume grows: %s', async (storage, writes, reason) => {
  const database = databaseWith({});
  const stuck = {
    step: 'progressing',
    startedAt: new Date(0),
    change: { storage: '2000Gi' },
  } as const;
  const claim = { metadata, spec: { resources: { requests: { storage } } } };
  const objects = {
    postgreses: [ready],
    postgresopsrequests: [{ metadata }],
    persistentvolumeclaims: [claim],
  };
  const later = [
    { type: 'restart', change: {} },
    { type: 'grow', change: { storage: '10Gi' } },
  ] as const;
  const update = await check(database, buildOperation(database, 'grow', stuck), objects, { later });
  expect(update).toMatchObject({ writes, operation: { reason: expect.stringMatching(reason) } });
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
