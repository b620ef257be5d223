/** The endpoints of databases, without a cluster: accepted, rejected and retried requests. */

import { createDatabaseStore } from '@windlass/database-store';
import { connectPostgres } from '@windlass/postgres';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually, queryOnce } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestOperation } from '../testing/worker-stand-in.ts';

const path = '/api/v1/databases';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({
    env: { QUOTA_DATABASES_MAX: '3', QUOTA_DATABASE_STORAGE_MAX: String(100 * 2 ** 30) },
  });
});
afterAll(() => api.stop());

const create = (user: string, body: object, headers = {}) =>
  api.call(user, 'POST', path, { body: { engine: 'postgres', ...body }, headers });

const operate = (user: string, name: string, body: object, headers = {}) =>
  api.call(user, 'POST', `${path}/${name}/operations`, { body, headers });

describe('a database', () => {
  it('is accepted with only a name and an engine, even without a cluster', async () => {
    const accepted = await create('alice', { name: 'orders' });
    expect(accepted).toMatchObject({
      status: 202,
      body: {
        database: {
          name: 'orders',
          operator: null,
          healthStatus: 'provisioning',
          spec: { version: null, replicas: 1, cpu: '500m', memory: '1Gi', storage: '10Gi' },
        },
        operation: { type: 'create', status: 'queued', cancellable: true },
      },
    });
    const { id } = accepted.body.database;
    expect(accepted.body.database.resourceName).toMatch(/^orders-[a-z0-9]{5}$/);
    for (const target of ['orders', id]) {
      expect((await api.call('alice', 'GET', `${path}/${target}`)).body.id).toBe(id);
      expect((await api.call('bob', 'GET', `${path}/${target}`)).status).toBe(404);
    }
    const { location } = accepted;
    expect((await api.call('alice', 'GET', location ?? '')).body.type).toBe('create');
  });

  // Otherwise, a pod could name the operator's Secrets before they are reserved.
  it('is found by the login of any operator until one is chosen', async () => {
    const { resourceName, namespace } = (await create('pat', { name: 'pending' })).body.database;
    for (const login of [`${resourceName}-app`, `${resourceName}-auth`]) {
      const found = await api.databases.findDatabaseBySource(login, namespace);
      expect(found).toMatchObject({ name: 'pending', operator: null });
    }
  });

  it('is created once per request ID, and rejected with another payload', async () => {
    const headers = { 'x-request-id': 'same' };
    const first = await create('carol', { name: 'once' }, headers);
    const second = await create('carol', { name: 'once' }, headers);
    expect([first.status, second.status]).toEqual([202, 200]);
    expect(second.body).toEqual(first.body);
    const other = await create('carol', { name: 'twice' }, headers);
    expect(other).toMatchObject({ status: 422, body: { code: 'idempotency-payload-mismatch' } });
    // A deployment may use the same request ID. The two don't conflict.
    const deployment = { identifier: 'once', image: 'nginx:1.27' };
    const requests = '/api/v1/deployments/requests/create';
    const response = await api.call('carol', 'POST', requests, { body: deployment, headers });
    expect(response.status).toBe(202);
  });

  it.each([
    [{ name: 'Orders' }, 'name'],
    [{ name: 'engines' }, 'name'],
    [{ name: 'a'.repeat(36) }, 'name'],
    [{ name: 'x', storage: '0Gi' }, 'storage'],
    [{ name: 'x', storage: 'large' }, 'storage'],
    [{ name: 'x', storage: '10' }, 'storage'],
    [{ name: 'x', cpu: '1Gi' }, 'cpu'],
    [{ name: 'x', storageClass: 'Fast SSD' }, 'storageClass'],
    [{ name: 'x', backupSchedule: 'at night' }, 'backupSchedule'],
    [{ name: 'x', backupSchedule: '0 3 * * 7' }, 'backupSchedule'],
    [{ name: 'x', replicas: 0 }, 'replicas'],
    [{ name: 'x', config: { a: "1'\nfsync = 'off" } }, 'config.a'],
  ])('%o is rejected for its field %s', async (body, field) => {
    const rejected = await create('alice', body);
    expect(rejected).toMatchObject({ status: 400, body: { errors: [{ field }] } });
  });

  it('has a unique name, and the error tells its owner what to do', async () => {
    await create('dave', { name: 'ledger' });
    const foreign = await create('bob', { name: 'ledger' });
    expect(foreign).toMatchObject({ status: 409, body: { detail: 'The name is taken.' } });
    const own = await create('dave', { name: 'ledger' });
    expect(own.body.detail).toBe('The database ledger already exists.');
  });

  it('counts towards the quotas of its user', async () => {
    for (const name of ['q1', 'q2', 'q3']) await create('erin', { name, storage: '20Gi' });
    const fourth = await create('erin', { name: 'q4' });
    expect(fourth).toMatchObject({ status: 403, body: { errors: [{ field: 'name', limit: 3 }] } });
    const grown = await operate('erin', 'q1', { type: 'grow', storage: '70Gi' });
    expect(grown).toMatchObject({ status: 403, body: { errors: [{ field: 'storage' }] } });
    expect((await operate('erin', 'q1', { type: 'grow', storage: '60Gi' })).status).toBe(202);
    // Operations count towards the quota as soon as they are accepted.
    expect((await operate('erin', 'q2', { type: 'grow', storage: '21Gi' })).status).toBe(403);
  });

  it('can be protected from deletion', async () => {
    await create('frank', { name: 'precious', deletionProtection: true });
    expect((await api.call('frank', 'DELETE', `${path}/precious?data=delete`)).status).toBe(409);
    const tag = (await api.call('frank', 'GET', `${path}/precious`)).headers.get('etag') ?? '';
    const patch = (ifMatch: string) =>
      api.call('frank', 'PATCH', `${path}/precious`, {
        body: { deletionProtection: false },
        headers: { 'if-match': ifMatch },
      });
    expect((await patch('"99"')).status).toBe(412);
    expect(await patch(tag)).toMatchObject({ status: 200, body: { deletionProtection: false } });
    // Protection wouldn't stop a deletion that is already queued.
    const { body: deletion } = await api.call('frank', 'DELETE', `${path}/precious?data=delete`);
    const protect = () =>
      api.call('frank', 'PATCH', `${path}/precious`, { body: { deletionProtection: true } });
    const late = await protect();
    expect(late).toMatchObject({ status: 409, body: { code: 'conflict' } });
    expect(late.body.next).toMatchObject([{ action: 'cancel', id: deletion.operation.id }]);
    await api.call('frank', 'POST', `/api/v1/operations/${deletion.operation.id}/cancel`);
    expect((await protect()).status).toBe(200);
  });
});

it('rejects a backup with CloudNativePG, unless a schedule is set or queued', async () => {
  const { database } = (await create('nora', { name: 'scratch', backupSchedule: null })).body;
  expect(database.spec.backupsDeclined).toBe(true);
  const leased = await api.databases.leaseDatabase(
    `${database.resourceName}.${database.namespace}`,
    60_000,
  );
  if (leased.kind !== 'leased') throw new Error(leased.kind);
  const unchanged = { status: 'present', spec: null, reading: null, operation: null } as const;
  await api.databases.recordAndRelease(leased.lease, { ...unchanged, operator: 'cloudnative-pg' });
  const backUp = async () => (await operate('nora', 'scratch', { type: 'backup' })).status;
  expect(await backUp()).toBe(409);
  await operate('nora', 'scratch', { type: 'schedule-backups', backupSchedule: '@daily' });
  expect(await backUp()).toBe(202);
});

it('warns of three replicas on CloudNativePG until synchronous is set', async () => {
  for (const [name, fields] of Object.entries({ undecided: {}, decided: { synchronous: false } })) {
    const created = await create('olga', { name, replicas: 3, backupSchedule: null, ...fields });
    await finishOldestOperation(api, created.body.database.resourceName);
  }
  const update = `UPDATE databases SET operator = 'cloudnative-pg', health = 'healthy'`;
  await queryOnce(api.databaseUrl, `${update} WHERE user_id = 'olga'`);
  const { problems } = (await api.call('olga', 'GET', '/api/v1/overview')).body;
  expect(problems.filter(({ kind }: { kind: string }) => kind === 'database')).toMatchObject([
    { name: 'undecided', state: 'asynchronous' },
  ]);
});

it('shows the health of a database as unknown while the cluster is unreadable', async () => {
  await create('lena', { name: 'remote' });
  const log = createLog({ app: 'test', level: 'error', format: 'json' });
  const shared = { tls: null, log, metrics: createMetrics('test') };
  const postgres = await connectPostgres({ url: api.databaseUrl, poolMax: 1, ...shared });
  const read = (tag = '') =>
    api.call('lena', 'GET', `${path}/remote`, { headers: { 'if-none-match': tag } });
  const getEtag = ({ headers }: Awaited<ReturnType<typeof read>>) => headers.get('etag') ?? '';
  try {
    await createDatabaseStore(postgres).recordReading('postgres', 'kubedb', 60_000);
    await postgres.pool.query(
      `UPDATE databases SET operator = 'kubedb', health = 'healthy', resource_version = 1
        WHERE name = 'remote'`,
    );
    const before = await read();
    expect(before.body.healthStatus).toBe('healthy');
    expect((await read(getEtag(before))).status).toBe(304);
    await postgres.pool.query(`UPDATE databases SET last_backup_at = '2026-01-01T03:00:00Z'`);
    expect((await read(getEtag(before))).body.lastBackupAt).toBe('2026-01-01T03:00:00.000Z');
    await postgres.pool.query(`UPDATE cluster_readings SET read_at = '2026-01-02T03:04:05Z'`);
    const during = await read(getEtag(before));
    expect(during).toMatchObject({
      status: 200,
      body: {
        healthStatus: 'unknown',
        healthReason: 'NotRead',
        healthSince: '2026-01-02T03:04:05.000Z',
        healthMessage: expect.stringContaining('2026-01-02T03:04:05.000Z'),
      },
    });
    const listItems = async (query: string) =>
      (await api.call('lena', 'GET', `${path}?${query}`)).body.items;
    expect([during.body]).toMatchObject(await listItems('health=halted&health=unknown&search=emo'));
    expect(await listItems('search=r_mote')).toEqual([]);
    const changed = await api.call('lena', 'PATCH', `${path}/remote`, {
      body: { deletionProtection: true },
      headers: { 'if-match': getEtag(during) },
    });
    expect(changed).toMatchObject({ status: 200, body: { healthStatus: 'unknown' } });
  } finally {
    await postgres.close();
  }
});

describe('an operation', () => {
  it('is checked against the state that the database will have when it starts', async () => {
    await create('gina', { name: 'shop', storage: '10Gi' });
    expect((await operate('gina', 'shop', { type: 'grow', storage: '20Gi' })).status).toBe(202);
    const smaller = await operate('gina', 'shop', { type: 'grow', storage: '15Gi' });
    expect(smaller).toMatchObject({
      status: 400,
      body: { errors: [{ field: 'storage', limit: '20Gi' }] },
    });
    expect((await operate('gina', 'shop', { type: 'halt' })).status).toBe(202);
    const halted = await operate('gina', 'shop', { type: 'restart' });
    expect(halted.body).toMatchObject({
      detail: expect.stringMatching(/^The database is halted/),
      next: [{ action: 'resume', target: { kind: 'database', name: 'shop' } }],
    });
    expect((await operate('gina', 'shop', { type: 'resume' })).status).toBe(202);
    const { body } = await api.call('gina', 'GET', `${path}/shop/operations`);
    const types = body.items.map(({ type }: { type: string }) => type);
    expect(types).toEqual(['resume', 'halt', 'grow', 'create']);
  });

  it('can be found by its type', async () => {
    await create('kim', { name: 'busy' });
    for (const type of ['restart', 'halt']) {
      expect((await operate('kim', 'busy', { type })).status).toBe(202);
    }
    const list = (query: string) => api.call('kim', 'GET', `${path}/busy/operations?${query}`);
    const { body } = await list('type=restart');
    expect(body).toMatchObject({ items: [{ type: 'restart' }], nextCursor: null });
    expect((await list('type=grow')).body.items).toEqual([]);
    const unknown = await list('type=explode');
    expect(unknown).toMatchObject({ status: 400, body: { errors: [{ field: 'query.type' }] } });
    const { nextCursor } = (await list('limit=1')).body;
    const mismatch = await list(`type=restart&cursor=${nextCursor}`);
    expect(mismatch.body.code).toBe('cursor-filter-mismatch');
  });

  it.each([
    [{ type: 'scale' }, 'replicas'],
    [{ type: 'scale', replicas: 2, cpu: '1' }, 'cpu'],
    [{ type: 'restart', replicas: 2 }, 'replicas'],
    [{ type: 'explode' }, 'type'],
  ])('%o is rejected for its field %s', async (body, field) => {
    await create('gina', { name: 'fields' });
    const rejected = await operate('gina', 'fields', body);
    expect(rejected).toMatchObject({ status: 400, body: { errors: [{ field }] } });
  });

  it('is started once, even if a user requests it several times', async () => {
    await create('jan', { name: 'pushed' });
    const [first, second] = [
      await operate('jan', 'pushed', { type: 'restart' }),
      await operate('jan', 'pushed', { type: 'restart' }),
    ];
    expect([first.status, second.status]).toEqual([202, 200]);
    expect(second.body.operation.id).toBe(first.body.operation.id);
    const remove = (query = '') => api.call('jan', 'DELETE', `${path}/pushed${query}`);
    expect((await remove()).status).toBe(202);
    expect((await remove()).status).toBe(409);
    expect((await remove('?data=delete')).status).toBe(202);
    expect((await remove()).body.detail).toMatch(/being .*deleted with its data/);
    expect((await operate('jan', 'pushed', { type: 'restart' })).status).toBe(409);
  });

  it('is rejected if it sets parameters that belong to the operator', async () => {
    await create('jan', { name: 'reachable' });
    const rejected = await operate('jan', 'reachable', {
      type: 'reconfigure',
      config: { port: '1' },
    });
    expect(rejected).toMatchObject({ status: 400, body: { errors: [{ field: 'config.port' }] } });
  });

  it('is rejected if it has too little memory, also when it creates the database', async () => {
    const rejection = { status: 400, body: { errors: [{ field: 'memory', limit: '64Mi' }] } };
    expect(await create('jan', { name: 'tiny', memory: '4Mi' })).toMatchObject(rejection);
    await create('jan', { name: 'tiny' });
    expect(await operate('jan', 'tiny', { type: 'resize', memory: '4Mi' })).toMatchObject(
      rejection,
    );
  });

  it('can be cancelled before it starts, but only by its owner', async () => {
    const { body } = await create('hugo', { name: 'maybe' });
    const cancel = (user: string) =>
      api.call(user, 'POST', `/api/v1/operations/${body.operation.id}/cancel`);
    expect((await cancel('bob')).status).toBe(404);
    expect(await cancel('hugo')).toMatchObject({ status: 202, body: { cancellable: false } });
    const retried = await api.call('hugo', 'POST', `/api/v1/operations/${body.operation.id}/retry`);
    expect(retried.body.detail).toMatch('This one is queued.');
  });

  it('is in the audit trail and on the event stream, separately from deployments', async () => {
    await create('iris', { name: 'heard' });
    const { body } = await api.call('iris', 'GET', '/api/v1/audit');
    expect(body.items[0]).toMatchObject({ action: 'database.create', target: 'heard' });
    const scope = { userId: 'iris' };
    const ofKind = (kind: 'database' | 'deployment') =>
      api.journal.readActivity(scope, { kind, identifier: 'heard' }, '1-0', 10);
    // The feed shows nothing newer than an open transaction, even one in another test's database.
    await eventually(async () => {
      expect((await ofKind('database')).items).toMatchObject([{ type: 'operation.changed' }]);
    });
    expect((await ofKind('deployment')).items).toEqual([]);
  });
});
