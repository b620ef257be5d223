/** What the loop `old rows` leaves of deleted resources. */
import { queryOnce } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import {
  finishOldestOperation,
  finishOldestRevision,
  showDeployment,
} from '../testing/worker-stand-in.ts';

let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({ nats: null });
  await api.setTeams([{ namespace: 'default', team: 'shop', users: ['ada'] }]);
});
afterAll(() => api.stop());

const image = 'nginx:1.27';

/** @param request such as `GET deployments/web` */
function send(request: string, body?: object, key?: string) {
  const [method = '', path = ''] = request.split(' ');
  const headers = key === undefined ? {} : { 'x-request-id': key };
  return api.call('ada', method, `/api/v1/${path}`, { body, headers });
}

/** Makes the resources with this name look unchanged for some days, and prunes. */
async function pruneAfter(name: string, days: number): Promise<void> {
  const time = `now() - interval '${days} days'`;
  for (const statement of [
    `UPDATE deployment_requests SET updated_at = ${time} WHERE identifier = '${name}'`,
    `UPDATE deployments SET synced_at = ${time} WHERE identifier = '${name}'`,
    `UPDATE databases SET updated_at = ${time} WHERE name = '${name}'`,
  ])
    await queryOnce(api.databaseUrl, statement);
  await api.journal.pruneDeleted(30 * 86_400_000);
}

async function change(name: string, request: string, body?: object, key?: string) {
  const response = await send(request, body, key);
  await finishOldestRevision(api, name);
  return response.body;
}

async function listRevisions(name: string): Promise<number[]> {
  const { items = [] } = (await send(`GET deployments/${name}/history`)).body;
  return items.map(({ revision }: { revision: number }) => revision);
}

async function createAndDeleteDatabase(name: string, query: string) {
  const { body } = await send('POST databases', { name, engine: 'postgres' }, name);
  const { id, resourceName } = body.database;
  await finishOldestOperation(api, resourceName);
  await send(`DELETE databases/${name}${query}`);
  await finishOldestOperation(api, resourceName);
  return { database: `GET databases/${id}`, creation: `GET operations/${body.operation.id}` };
}

it("deletes a deployment's history 30 days after its deletion, but not its revision counter", async () => {
  const request = await change('web', 'PUT deployments/web', { image }, 'first');
  await showDeployment(api, request);
  await send('PUT deployments/web', { image: 'nginx:broken' });
  await finishOldestRevision(api, 'web', { kind: 'failure', deadLetter: true });
  await pruneAfter('web', 31);
  await change('web', 'DELETE deployments/web');
  await pruneAfter('web', 29);
  expect(await listRevisions('web')).toEqual([3, 2, 1]);

  await pruneAfter('web', 31);
  expect((await send(`GET deployments/requests/${request.id}`)).status).toBe(404);
  for (const table of [
    'revisions',
    'working_specs',
    'dead_letters',
    'deployments',
    'idempotency_keys',
  ])
    expect(await queryOnce(api.databaseUrl, `TABLE ${table}`)).toEqual([]);
  expect((await send('PUT deployments/web', { image }, 'first')).body.revision).toBe(4);
});

it('keeps what it takes to delete the volume claims of a deleted deployment', async () => {
  const volumeClaims = [{ name: 'files', size: '1Gi' }];
  const volumes = [{ name: 'files', persistentVolumeClaim: { claimName: 'files' } }];
  await change('store', 'PUT deployments/store', { image, volumeClaims, volumes });
  await change('store', 'PUT deployments/store', { image: 'nginx:1.28', volumeClaims, volumes });
  await change('store', 'DELETE deployments/store');
  await pruneAfter('store', 31);
  expect(await listRevisions('store')).toEqual([3, 2]);

  await change('store', 'DELETE deployments/store?data=delete');
  await pruneAfter('store', 31);
  expect(await listRevisions('store')).toEqual([]);
});

it('deletes a database with its operations and keys 30 days after its data', async () => {
  const { database, creation } = await createAndDeleteDatabase('orders', '?data=delete');
  await pruneAfter('orders', 29);
  expect((await send(creation)).status).toBe(200);
  await pruneAfter('orders', 31);
  expect((await send(database)).status).toBe(404);
  const again = await send('POST databases', { name: 'orders', engine: 'postgres' }, 'orders');
  expect(again.status).toBe(202);
});

it('keeps a deleted database whose data is kept, with the operation that its resource names', async () => {
  const { creation } = await createAndDeleteDatabase('kept', '');
  await pruneAfter('kept', 31);
  expect((await send(creation)).status).toBe(200);
});

it('keeps a deleted database that had backups, but not its other history', async () => {
  const { database, creation } = await createAndDeleteDatabase('saved', '?data=delete');
  await queryOnce(
    api.databaseUrl,
    "UPDATE databases SET last_backup_at = now() WHERE name = 'saved'",
  );
  await pruneAfter('saved', 31);
  expect((await send(database)).status).toBe(200);
  expect((await send(creation)).status).toBe(404);
});

it('measures the size of the database', async () => {
  expect(await api.journal.measureSizeBytes()).toBeGreaterThan(1_000_000);
});

it('lets only one replica prune in each period', async () => {
  const hourMs = 3_600_000;
  await api.journal.claimPruning(hourMs);
  expect(await api.journal.claimPruning(hourMs)).toBe(false);
});
