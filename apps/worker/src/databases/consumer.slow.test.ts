/** Tests when a worker checks a database, with a real stream, real leases and a fake cluster. */
import { defaultSpec, type Operator } from '@windlass/database-model';
import { createDatabaseStore, type DatabaseStore } from '@windlass/database-store';
import { type KubeClient, KubeError } from '@windlass/kube';
import { connectNats, createWorkQueues, ensureStreams, workerStreams } from '@windlass/nats';
import { connectPostgres } from '@windlass/postgres';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually, testNats, testPostgres } from '@windlass/testkit';
import { afterEach, expect, it } from 'vitest';
import { type ConsumerDeps, startDatabaseConsumer } from './consumer.ts';
import { leaseMs } from './execute-plan.ts';
import { requestInstanceChecks } from './instances.ts';
import { requestMissedChecks } from './status-sync.ts';

const stops: (() => unknown)[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
});

const resourceName = 'orders-abc12';
const key = `${resourceName}.default`;
const creationDeadlineMs = 200;
const notFound = { status: 404, reason: 'NotFound', about: 'object', message: '' } as const;

/** A worker without its loops, and a database that is still to be created, or has nothing left to do. */
async function setUp(operator: Operator, methods: object, { isCreated = true } = {}) {
  const [postgresServer, natsServer] = await Promise.all([testPostgres(), testNats()]);
  stops.push(postgresServer.drop, natsServer.drop);
  const { prefix } = natsServer;
  const log = createLog({ app: 'test', level: 'error', format: 'text' });
  const shared = { tls: null, log, metrics: createMetrics('test') };
  const postgres = await connectPostgres({ url: postgresServer.url, poolMax: 4, ...shared });
  stops.push(postgres.close);
  const bus = await connectNats({
    url: natsServer.url,
    credentials: null,
    name: 'test',
    ...shared,
  });
  stops.push(bus.close);
  await ensureStreams(bus, workerStreams(prefix, 1));
  const store = createDatabaseStore(postgres);
  await createDatabase(store, operator);
  if (isCreated) await settle(store, operator);

  const outcomes: string[] = [];
  const readings: string[] = [];
  const list = async () => ({ items: [{ metadata: { name: 'its-namespace' } }] });
  const missing = new Set<string | symbol>();
  stops.unshift(async () => expect([...missing]).toEqual([]));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a missing method fails the test
  const kube = new Proxy(
    { list, ...methods },
    {
      get: (target, name) => Reflect.get(target, name) ?? void missing.add(name),
    },
  ) as unknown as KubeClient;
  const queue = createWorkQueues(bus, prefix).databases;
  const deps = {
    settings: {
      otherInstallations: [],
      operationWorkers: 2,
      statusSyncIntervalSeconds: 1,
      backupEncryptionSecret: null,
    },
    store: {
      ...store,
      leaseDatabase: async (name: string, ms: number) => {
        const outcome = await store.leaseDatabase(name, ms);
        outcomes.push(outcome.kind);
        return outcome;
      },
      recordReading: async (...reading: Parameters<DatabaseStore['recordReading']>) => {
        readings.push(reading[1]);
        await store.recordReading(...reading);
      },
    },
    queue,
    kube,
    log,
    wakeActivity: () => undefined,
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  const consumerDeps = deps as unknown as ConsumerDeps;
  stops.push(startDatabaseConsumer(consumerDeps).stop);
  return {
    wake: () => queue.wake({ key, namespace: 'default' }),
    sweep: async () => queue.wakeMissing(await store.findDue()),
    sync: () => requestMissedChecks(consumerDeps, new AbortController().signal),
    syncPods: () =>
      requestInstanceChecks({ ...consumerDeps, signal: new AbortController().signal }),
    read: () => store.getDatabase({ userId: 'alice' }, 'orders'),
    outcomes,
    readings,
  };
}

async function createDatabase(store: DatabaseStore, operator: Operator): Promise<void> {
  await store.createDatabase({
    scope: { userId: 'alice' },
    actor: { userId: 'alice', role: 'user', remoteAddress: null },
    key: null,
    payloadHash: '',
    quota: { databasesMax: 0, storageBytesMax: 0 },
    deadlineMs: creationDeadlineMs,
    traceparent: null,
    name: 'orders',
    namespace: 'default',
    resourceName,
    engine: 'postgres',
    operator,
    spec: { ...defaultSpec, version: '17.2' },
    deletionProtection: false,
  });
}

async function settle(store: DatabaseStore, operator: Operator): Promise<void> {
  const created = await store.leaseDatabase(key, leaseMs);
  if (created.kind !== 'leased') throw new Error(created.kind);
  await store.recordAndRelease(created.lease, {
    reading: null,
    operator,
    operation: { kind: 'settled', status: 'done', reason: '' },
    spec: null,
    status: 'present',
  });
}

it('rechecks immediately if a wake-up arrives during a check', async () => {
  const firstCheck = Promise.withResolvers<void>();
  let checks = 0;
  const { wake, outcomes } = await setUp('kubedb', {
    serves: async () => false,
    get: async () => {
      checks += 1;
      if (checks === 1) await firstCheck.promise;
      throw new KubeError({ operation: 'get', ...notFound });
    },
  });
  await wake();
  await eventually(() => expect(checks).toBe(1));
  await wake();
  await eventually(() => expect(outcomes).toEqual(['leased', 'busy']));
  firstCheck.resolve();
  await eventually(() => expect(checks).toBe(2));
});

it('notices a missed change while the API service of another operator is down', async () => {
  let checks = 0;
  const { readings, sync, sweep } = await setUp('cloudnative-pg', {
    serves: async ({ plural }: { plural: string }) => {
      if (plural === 'clusters') return true;
      throw new KubeError({ operation: 'list', status: 503, reason: '', message: 'unavailable' });
    },
    listMetadata: async () => [
      { metadata: { name: resourceName, namespace: 'default', resourceVersion: '7' } },
    ],
    get: async () => {
      checks += 1;
      throw new KubeError({ operation: 'get', ...notFound });
    },
  });
  await sync();
  await sweep();
  await eventually(() => expect(checks).toBeGreaterThan(0));
  expect(new Set(readings)).toEqual(new Set(['cloudnative-pg']));
});

it("notices a lost primary and its return, although the operator's status never changes", async () => {
  let ready = 'False';
  const labels = { 'cnpg.io/cluster': resourceName, 'cnpg.io/instanceRole': 'primary' };
  const { syncPods, sweep, read } = await setUp('cloudnative-pg', {
    serves: async () => true,
    get: async () => ({
      metadata: { name: resourceName, resourceVersion: '7' },
      status: { phase: 'Cluster in healthy state', readyInstances: 1 },
    }),
    listAll: async () => {
      const conditions = [
        { type: 'Ready', status: ready },
        { type: 'ContainersReady', status: 'True' },
      ];
      return { items: ready === 'gone' ? [] : [{ metadata: { labels }, status: { conditions } }] };
    },
  });
  const expectHealth = (expected: object) =>
    eventually(async () => {
      await syncPods().then(sweep);
      expect(await read()).toMatchObject(expected);
    });
  await expectHealth({ health: 'unhealthy', healthReason: 'NodeNotResponding' });
  ready = 'True';
  await expectHealth({ health: 'healthy' });
  ready = 'gone';
  await expectHealth({ health: 'unhealthy', healthReason: 'NoPrimary' });
});

it('creates a database after an outage of the cluster that was longer than its deadline', async () => {
  const created: string[] = [];
  let isDown = true;
  let lateChecks = 0;
  let firstCheckAt: number | null = null;
  const { sweep } = await setUp(
    'kubedb',
    {
      serves: async () => false,
      get: async () => {
        if (created.length > 0) return { metadata: { name: resourceName } };
        if (!isDown) throw new KubeError({ operation: 'get', ...notFound });
        firstCheckAt ??= Date.now();
        if (Date.now() > firstCheckAt + creationDeadlineMs) lateChecks += 1;
        throw new KubeError({ operation: 'get', status: 0, reason: '', message: 'ECONNREFUSED' });
      },
      listAll: async () => ({ items: [{ metadata: { name: '17.2' }, spec: { version: '17.2' } }] }),
      listMetadata: async () => [],
      create: async ({ plural }: { plural: string }) => {
        created.push(plural);
        return { metadata: {} };
      },
      mergePatch: async () => ({ metadata: {} }),
    },
    { isCreated: false },
  );
  await eventually(() => sweep().then(() => expect(lateChecks).toBeGreaterThan(1)));
  isDown = false;
  await eventually(() => sweep().then(() => expect(created).toEqual(['postgreses'])));
});
