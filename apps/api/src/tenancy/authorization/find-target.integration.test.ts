/** Both forms of a name reach the same resource, on every route. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  allRoutes,
  callRoute,
  createResources,
  getResourceKind,
} from '../../testing/access-fixture.ts';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';
import {
  finishOldestOperation,
  finishOldestRevision,
  hideDeployment,
} from '../../testing/worker-stand-in.ts';

const image = 'nginx:1.27';
const engine = 'postgres';
let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ nats: null });
  await api.setTeams([
    { namespace: 'shop', team: 'shop', users: ['ada'] },
    { namespace: 'lab', team: 'lab', users: ['bob'] },
    { namespace: 'blog', team: 'blog', users: ['ada'] },
  ]);
});
afterAll(() => api.stop());

/** @param request such as `GET deployments/web` */
function send(request: string, body?: object, user = 'ada') {
  const [method = '', path = ''] = request.split(' ');
  return api.call(user, method, `/api/v1/${path}`, { body });
}

it.each([
  ['shop', 'plain', 'plain.shop'],
  ['default', 'long.default', 'long'],
])('in %s, responds for %s as for %s', async (namespace, stored, otherForm) => {
  // Each route changes both alike, so their responses can be compared.
  const twinName = `twin-${stored}`;
  const twin = await createResources(api, 'ada', { name: twinName, namespace });
  const resources = await createResources(api, 'ada', { name: stored, namespace });
  const routes = (await allRoutes()).filter(
    (route) => route.includes('{id}') && /deployments|databases/.test(getResourceKind(route)),
  );
  for (const route of routes) {
    const expected = await callRoute(api, 'ada', route, { ...twin, id: twinName });
    const response = await callRoute(api, 'ada', route, { ...resources, id: otherForm });
    expect.soft(response.status, route).toBe(expected.status);
  }
});

it('updates what a PUT names with either form, and keeps its stored name', async () => {
  const { id } = (await send('PUT deployments/web', { image, namespace: 'shop' })).body;
  // An admin's plain name would need its namespace in the body.
  const byAdmin = await send('PUT deployments/web.shop', { image: 'nginx:1.28' }, 'root');
  expect(byAdmin.body).toMatchObject({ id, identifier: 'web', revision: 2 });
  expect((await send('PUT deployments/web.shop', { image, namespace: 'blog' })).status).toBe(400);
  expect((await send('GET deployments/web.blog/history')).status).toBe(404);

  const { database } = (await send('PUT databases/orders.shop', { engine })).body;
  const again = await send('PUT databases/orders', { engine, namespace: 'shop' });
  expect(again.body.database).toMatchObject({ id: database.id, name: 'orders.shop' });
});

it('creates the name as it is written, once the other form is deleted', async () => {
  await send('PUT deployments/gone', { image, namespace: 'shop' });
  await finishOldestRevision(api, 'gone');
  expect((await send('DELETE deployments/gone.shop')).status).toBe(202);
  expect((await send('PUT deployments/gone.shop', { image })).body.code).toBe(
    'deletion-in-progress',
  );
  await finishOldestRevision(api, 'gone');
  await hideDeployment(api, 'shop', 'gone');
  const { body } = await send('PUT deployments/gone.shop', { image });
  expect(body).toMatchObject({ identifier: 'gone.shop', namespace: 'shop' });
});

it("doesn't let a repeated deletion continue with the same name in the default namespace", async () => {
  await send('PUT databases/twice.default', { engine });
  const { database } = (await send('PUT databases/twice', { engine, namespace: 'shop' })).body;
  await finishOldestOperation(api, database.resourceName);
  expect((await send('DELETE databases/twice?data=delete')).status).toBe(202);
  await finishOldestOperation(api, database.resourceName);
  expect((await send('DELETE databases/twice?data=delete')).status).toBe(404);
  expect((await send('PUT databases/twice', { engine, namespace: 'lab' }, 'bob')).status).toBe(202);
  expect((await send('DELETE databases/twice?data=delete')).status).toBe(404);
});

it("doesn't take a copy for a database of that name in the default namespace", async () => {
  await send('PUT databases/source.shop', { engine });
  await send('PUT databases/copy.default', { engine });
  const restore = { database: 'source.shop', backup: 'nightly' };
  const { body } = await send('PUT databases/copy', { engine, restore });
  expect(body.detail).toBe('The database source has no operator yet.');
});
