/** What the policy means for deployments that already exist. policy.test.ts tests its rules. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { uniqueName } from '../testing/deployment-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision } from '../testing/worker-stand-in.ts';

const create = '/api/v1/deployments/requests/create';
const requests = '/api/v1/deployments/requests';
const deployments = '/api/v1/deployments';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({ env: { NAMESPACE_ALLOW_LIST: 'default,shop' } });
});
afterAll(() => api.stop());

describe('a deployment created before the policy became stricter', () => {
  const usesSecret = { env: [{ name: 'K', secretKeyRef: { name: 'keys', key: 'k' } }] };
  let former: TestApi;
  beforeAll(async () => {
    former = await startTestApi({
      databaseUrl: api.databaseUrl,
      env: { SHARED_SECRETS: '*', NAMESPACE_ALLOW_LIST: '*' },
    });
  });
  afterAll(() => former.stop());

  async function createdBefore(more: object) {
    const body = {
      identifier: uniqueName('old'),
      image: 'nginx:1.27',
      namespace: 'elsewhere',
      ...more,
    };
    const response = await former.call('alice', 'POST', create, { body });
    expect(response.status).toBe(202);
    await finishOldestRevision(api, body.identifier);
    return response.body;
  }

  it('keeps its existing settings, and can still be changed', async () => {
    const { id } = await createdBefore(usesSecret);
    const body = { image: 'nginx:1.28', env: [...usesSecret.env, { name: 'A', value: '1' }] };
    expect((await api.call('alice', 'PATCH', `${requests}/${id}`, { body })).status).toBe(202);
  });

  it("regains nothing through a rollback, except the Secrets of its owner's databases", async () => {
    const database = { name: uniqueName('orders'), engine: 'postgres', namespace: 'elsewhere' };
    const { body: made } = await former.call('alice', 'POST', '/api/v1/databases', {
      body: database,
    });
    const own = { name: `${made.database.resourceName}-auth`, key: 'password' };
    for (const [secretKeyRef, status] of [
      [own, 202],
      [{ name: 'keys', key: 'k' }, 422],
    ] as const) {
      const { id, identifier } = await createdBefore({ env: [{ name: 'K', secretKeyRef }] });
      await api.call('root', 'PATCH', `${requests}/${id}`, { body: { env: null } });
      await finishOldestRevision(api, identifier);
      const path = `${deployments}/${identifier}/rollback`;
      const response = await api.call('alice', 'POST', path, { body: { revision: 1 } });
      expect(response.status).toBe(status);
    }
  });
});
