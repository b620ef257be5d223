/** What a name stands for, and the denials in advance. scope-checks.ts tests what stays hidden. */
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';
import { finishOldestRevision, hideDeployment } from '../../testing/worker-stand-in.ts';

const image = 'nginx:1.27';
let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ nats: null, env: { NAMESPACE_ALLOW_LIST: 'default,dev-*' } });
  const shop = { team: 'shop', users: ['ada'], roles: { ci: 'deployer' } } as const;
  await api.setTeams([
    { ...shop, namespace: 'shop' },
    { ...shop, namespace: 'staging' },
    // Until it is checked, it counts as occupied.
    { ...shop, namespace: 'pool-1', hosts: ['*.pool.test'], pool: { name: 'pool', hours: 1 } },
    { namespace: 'blog', team: 'blog', users: ['linus'] },
  ]);
  await api.previews.syncPools();
});
afterAll(() => api.stop());

/** @param request such as `PUT deployments/web` */
function send(request: string, body?: object, user = 'ada') {
  const [method = '', path = ''] = request.split(' ');
  return api.call(user, method, `/api/v1/${path}`, { body });
}

async function resolve(text: string, user = 'ada') {
  return (await send(`GET names/${text}`, undefined, user)).body;
}

async function createAndDelete(name: string, namespace: string): Promise<void> {
  await send(`PUT deployments/${name}.${namespace}`, { image });
  await finishOldestRevision(api, `${name}.${namespace}`);
  await send(`DELETE deployments/${name}.${namespace}`);
  await finishOldestRevision(api, `${name}.${namespace}`);
  await hideDeployment(api, namespace, name);
}

it('finds either form of a name, but neither in a pool nor in the namespace of others', async () => {
  await send('PUT deployments/web', { image, namespace: 'shop' });
  await send('PUT deployments/web.pool-1', { image });
  await send('PUT deployments/web.blog', { image }, 'linus');
  const web = {
    kind: 'deployment',
    name: 'web',
    namespace: 'shop',
    team: 'shop',
    state: 'present',
  };
  for (const text of ['web', 'web.shop', 'web?namespace=shop&role=owner'])
    expect(await resolve(text)).toEqual(web);
  expect(await resolve('web?namespace=pool-1')).toMatchObject({ name: 'web.pool-1' });
  const inStaging = { name: 'web.staging', state: 'missing' };
  expect(await resolve('web?namespace=staging&role=owner')).toMatchObject(inStaging);
  await send('PUT deployments/web.staging', { image });
  expect(await resolve('web')).toMatchObject({ status: 400, namespaces: ['shop', 'staging'] });
});

it('finds an old deployment behind more deleted ones than a search returns', async () => {
  await send('PUT deployments/many.shop', { image });
  const namespaces = Array.from({ length: 101 }, (_, index) => `dev-${index}`);
  for (const namespace of namespaces) await createAndDelete('many', namespace);
  expect(await resolve('many?role=owner')).toMatchObject({ name: 'many.shop', state: 'present' });
});

it('prefers a deployment to a database, unless it is deleted', async () => {
  await createAndDelete('cart', 'shop');
  expect(await resolve('cart')).toMatchObject({ name: 'cart.shop', state: 'deleted' });
  expect(await resolve('cart?role=deployer')).toMatchObject({ name: 'cart', state: 'missing' });
  const { database } = (await send('PUT databases/cart.staging', { engine: 'postgres' })).body;
  for (const text of ['cart', database.id])
    expect(await resolve(text)).toMatchObject({ kind: 'database', name: 'cart.staging' });
  expect((await resolve(`${database.id}?kind=database&role=owner`, 'ci')).status).toBe(403);
  await send('PUT deployments/cart.shop', { image });
  expect(await resolve('cart')).toMatchObject({ kind: 'deployment', name: 'cart.shop' });
});

it('denies what the change would be denied, and audits that under the resource', async () => {
  await send('PUT deployments/kept.shop', { image });
  const { detail } = await resolve('kept?role=owner', 'ci');
  expect(detail).toBe('You are a deployer in shop. This needs the role owner.');
  await eventually(async () => {
    const [newest] = (await send('GET audit?target=kept.shop')).body.items;
    expect(newest).toMatchObject({ userId: 'ci', target: 'kept.shop', namespace: 'shop', detail });
  });
  const inOccupied = (await send('PUT deployments/new.pool-1', { image }, 'ci')).body.detail;
  expect(inOccupied).toContain('occupied');
  expect((await resolve('new.pool-1?role=deployer', 'ci')).detail).toBe(inOccupied);
});

it('lets viewers only read, and asks admins for the namespace of others', async () => {
  await send('PUT deployments/theirs.shop', { image });
  for (const user of ['viewer', 'root'])
    expect(await resolve('theirs', user)).toMatchObject({ state: 'present' });
  const readOnly = { status: 403, detail: 'You have read-only access to shop.' };
  expect(await resolve('theirs?role=responder', 'viewer')).toMatchObject(readOnly);
  expect(await resolve('theirs?role=responder', 'root')).toMatchObject({ namespaces: ['shop'] });
  expect(await resolve('theirs.shop?role=responder', 'root')).toMatchObject({ state: 'present' });
});

it("lists the caller's namespaces if one is not theirs", async () => {
  for (const namespace of ['blog', 'my-dev-1']) {
    const detail = `${namespace} is not one of your namespaces (shop, staging, default, dev-*).`;
    expect(await resolve(`web.${namespace}`)).toMatchObject({ status: 404, detail });
    expect((await send(`GET namespaces/${namespace}`)).body).toMatchObject({ status: 404, detail });
  }
  expect((await send('GET namespaces/dev-1')).status).toBe(204);
  expect((await send('GET namespaces/blog', undefined, 'viewer')).status).toBe(204);
});
