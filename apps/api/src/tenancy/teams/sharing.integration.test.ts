/**
 * What the members of a team can do together. ../authorization/scope.integration.test.ts covers
 * non-members.
 */

import { connectForTest } from '@windlass/postgres/testing';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openSse } from '../../testing/sse-client.ts';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';
import { finishOldestRevision, showDeployment } from '../../testing/worker-stand-in.ts';

const deployments = '/api/v1/deployments';
const requests = '/api/v1/deployments/requests';
const databases = '/api/v1/databases';
const teams = [
  { namespace: 'shop-prod', team: 'shop', users: ['alice', 'bob'] },
  { namespace: 'shop-test', team: 'shop', users: ['alice'] },
  { namespace: 'blog', team: 'blog', users: ['alice', 'carol', 'dave'] },
];

let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({
    env: {
      QUOTA_DATABASES_MAX: '2',
      QUOTA_DATABASE_STORAGE_MAX: '0',
    },
  });
  await api.setTeams(teams);
});
afterAll(() => api.stop());

const deploy = (user: string, identifier: string, namespace: string) =>
  api.call(user, 'POST', `${requests}/create`, {
    body: { identifier, namespace, image: 'shop:broken' },
  });

const fetchItems = async (user: string, path: string, ...fields: string[]) =>
  (await api.call(user, 'GET', path)).body.items.map((item: Record<string, unknown>) =>
    fields.map((field) => String(item[field])).join(' '),
  );

describe('two colleagues', () => {
  it("repair each other's application, and both see who did what", async () => {
    const stream = await openSse(`${api.url}/api/v1/events?deployment=cart`, 'bob');
    const cart = (await deploy('alice', 'cart', 'shop-prod')).body;
    await deploy('bob', 'search', 'shop-prod');
    await finishOldestRevision(api, 'cart', { kind: 'failure' });
    await finishOldestRevision(api, 'search', { kind: 'failure', deadLetter: true });

    const body = { image: 'shop:fixed' };
    const patched = await api.call('bob', 'PATCH', `${requests}/${cart.id}`, { body });
    expect(patched).toMatchObject({ status: 202, body: { userId: 'alice', team: 'shop' } });
    expect(await fetchItems('alice', '/api/v1/dead-letters', 'userId', 'team')).toEqual([
      'bob shop',
    ]);
    const [letter] = await fetchItems('alice', '/api/v1/dead-letters', 'id');
    const replayed = await api.call('alice', 'POST', `/api/v1/dead-letters/${letter}/replay`);
    expect(replayed).toMatchObject({ status: 202, body: { userId: 'bob', team: 'shop' } });

    for (const user of ['alice', 'bob']) {
      const entries = await fetchItems(user, '/api/v1/audit', 'userId', 'action', 'target');
      expect(entries.filter((each: string) => !each.includes('team.join'))).toEqual([
        'alice dead-letter.replay search',
        'bob request.update cart',
        // The two failures.
        'bob request.create search',
        'alice request.create cart',
        'bob request.create search',
        'alice request.create cart',
      ]);
      const history = await fetchItems(user, `${deployments}/cart/history`, 'createdBy');
      expect(history).toEqual(['bob', 'alice']);
    }
    await eventually(() => expect(stream.events).toHaveLength(4));
    stream.close();
    expect(await api.requests.countUsage('bob')).toEqual({ deployments: 0, replicas: 0 });
    const again = await deploy('bob', 'cart', 'shop-prod');
    expect(again.body).toMatchObject({ code: 'identifier-taken', request: cart.id });
  });

  it('share the kept data of a database, which counts for their namespace', async () => {
    const create = (user: string, name: string) =>
      api.call(user, 'POST', databases, {
        body: { name, namespace: 'blog', engine: 'postgres' },
        headers: { 'x-request-id': name },
      });
    const { id } = (await create('carol', 'posts')).body.database;
    const { pool, close } = await connectForTest(api.databaseUrl, 1);
    const deleteKeepingData = () =>
      pool.query(`
        UPDATE databases SET status = 'deleted';
        UPDATE database_operations SET status = 'done', settled = true, ended_at = now()`);
    try {
      for (const user of ['dave', 'root']) {
        await deleteKeepingData();
        expect((await create(user, 'posts')).body).toMatchObject({
          database: { id, userId: 'carol', team: 'blog' },
          operation: { type: 'recreate', createdBy: user },
        });
      }
    } finally {
      await close();
    }
    expect((await create('dave', 'drafts')).status).toBe(202);
    expect((await create('carol', 'comments')).body.code).toBe('quota-exceeded');
  });
});

describe('lists', () => {
  it('show the team, and filter by it', async () => {
    for (const namespace of ['shop-test', 'blog', 'default']) {
      await showDeployment(api, (await deploy('alice', `in-${namespace}`, namespace)).body);
    }
    const shown = (user: string, query: string) =>
      fetchItems(user, `${deployments}?${query}`, 'identifier', 'team');
    expect(await shown('alice', '')).toEqual([
      'in-blog blog',
      'in-default null',
      'in-shop-test shop',
    ]);
    expect(await shown('root', 'team=shop')).toEqual(['in-shop-test shop']);
    expect(await shown('bob', 'team=shop')).toEqual([]);
    expect(await shown('alice', 'team=shop&namespace=blog')).toEqual([]);
    expect(await shown('alice', 'team=unknown')).toEqual([]);
    expect(await shown('carol', 'user=alice')).toEqual(['in-blog blog']);
    expect(await fetchItems('alice', `${requests}?team=shop`, 'identifier')).toEqual([
      'in-shop-test',
      'search',
      'cart',
    ]);
    expect(await fetchItems('alice', `${databases}?team=blog&user=dave`, 'name')).toEqual([
      'drafts',
    ]);
    expect(await fetchItems('alice', `${databases}?team=shop`, 'name')).toEqual([]);
  });
});
