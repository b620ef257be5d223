/** Who can read and change what, on every route. scope.slow.test.ts has the rarer cases. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { expectHidden, expectReachable, expectReadOnlyViewer } from '../../testing/scope-checks.ts';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';

const create = '/api/v1/deployments/requests/create';
const requests = '/api/v1/deployments/requests';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi();
});
afterAll(() => api.stop());

describe('users cannot read or change resources outside their scope', () => {
  it.each([['member', 'owner', 'shop']])(
    'every route lets %s reach what %s created in %s',
    async (user, creator, namespace) => {
      await expectReachable(api, user, creator, namespace);
    },
  );

  it.each([
    ['blogger', 'owner', 'shop'],
    ['leaver', 'leaver', 'shop'],
    ['stranger', 'owner', 'default'],
  ])('every route hides from %s what %s created in %s', async (user, creator, namespace) => {
    await expectHidden(api, user, creator, namespace);
  });

  it('a viewer can read everything but credentials, and has no extra write access', async () => {
    await expectReadOnlyViewer(api);
  });

  it('in a shared namespace, filters, keys and streams show nothing of other users', async () => {
    const headers = { 'x-request-id': 'secret-key' };
    const body = { identifier: 'owners-web', image: 'nginx:1.27' };
    const created = (await api.call('owner', 'POST', create, { body, headers })).body;
    const filtered = await api.call('nosy', 'GET', `${requests}?identifier=owners-web`);
    expect(filtered.body.items).toEqual([]);
    // Another user can use the same idempotency key.
    const reused = await api.call('nosy', 'POST', create, {
      body: { ...body, identifier: 'nosys' },
      headers,
    });
    expect(reused.status).toBe(202);
    expect(reused.body.id).not.toBe(created.id);
    const stream = await api.call('nosy', 'GET', `/api/v1/events?request=${created.id}`);
    expect(stream.status).toBe(404);
    const asAdmin = await api.call('root', 'GET', `${requests}/${created.id}`);
    expect(asAdmin.status).toBe(200);
  });
});
