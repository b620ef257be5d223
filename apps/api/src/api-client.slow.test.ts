/** @windlass/api-client, against the real API. */
import { createApiClient } from '@windlass/api-client';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createAdoptionCalls } from './testing/adoption-calls.ts';
import { startTestApi, type TestApi } from './testing/test-api.ts';
import { finishOldestOperation, finishOldestRevision } from './testing/worker-stand-in.ts';

let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({ kubernetes: true, kubedb: true });
});
afterAll(() => api.stop());

const { deploy } = createAdoptionCalls(() => api);

it('the TypeScript client has teams, adoption and PUT, as in its README', async () => {
  const { namespace } = api;
  await deploy('cart');
  await api.setTeams([{ namespace, team: 'shop', groups: ['développeurs'] }]);
  const client = createApiClient({ baseUrl: api.url, userId: 'cy', groups: ['a', 'développeurs'] });
  expect((await client.me()).teams).toEqual(['shop']);

  const { request } = await client.adoptDeployment('cart', { namespace });
  await finishOldestRevision(api, 'cart');
  const { spec, waited } = await client.waitForRequest(request.id);
  expect(waited.outcome).toBe('applied');
  expect((await client.putDeployment('cart', { ...spec, namespace })).changed).toBe(false);
  expect((await client.unadoptDeployment('cart')).request.operation).toBe('UNADOPT');

  const body = { namespace, engine: 'postgres' } as const;
  const { database, operations } = await client.putDatabase('orders', body);
  const id = operations[0]?.id ?? '';
  await finishOldestOperation(api, database.resourceName);
  expect(await client.waitForOperation(id)).toMatchObject({ type: 'create', status: 'done' });
  const listed = await client.list('/api/v1/databases', { query: { team: 'shop' } }).next();
  expect(listed.value).toMatchObject({ name: 'orders', userId: 'cy' });
});
