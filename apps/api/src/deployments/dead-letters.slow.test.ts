/** The endpoints of dead letters, with a stand-in for the worker. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision } from '../testing/worker-stand-in.ts';

const create = '/api/v1/deployments/requests/create';
const requests = '/api/v1/deployments/requests';
const deployments = '/api/v1/deployments';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi();
});
afterAll(() => api.stop());

describe('the dead letters', () => {
  it('are listed with the reason and the attempts, replayed, and dropped', async () => {
    const user = 'replayer';
    const createFailedRequest = async (identifier: string) => {
      const created = await api.call(user, 'POST', create, {
        body: { identifier, image: 'nginx:1' },
      });
      await finishOldestRevision(api, identifier, { kind: 'failure', deadLetter: true });
      return created.body;
    };
    const created = await createFailedRequest('dead-one');
    const list = (await api.call(user, 'GET', '/api/v1/dead-letters')).body.items;
    expect(list).toHaveLength(1);
    expect(list[0]).toMatchObject({
      userId: user,
      identifier: 'dead-one',
      requestId: created.id,
      revision: 1,
      reason: 'it did not work',
      attempts: 1,
    });
    const path = `/api/v1/dead-letters/${list[0].id}`;
    expect((await api.call(user, 'GET', path)).body).toEqual(list[0]);
    const replayed = await api.call(user, 'POST', `${path}/replay`);
    expect(replayed.status).toBe(202);
    expect(replayed.body).toMatchObject({
      id: created.id,
      status: 'CREATED',
      revision: 2,
      deadLettered: false,
    });
    expect(replayed.location).toBe(`${requests}/${created.id}`);
    expect((await api.call(user, 'POST', `${path}/replay`)).status).toBe(409);
    expect((await api.call(user, 'GET', path)).body).toMatchObject({
      replayedRevision: 2,
      replayable: false,
      replayMessage: 'replayed as revision 2',
    });
    for (const identifier of ['dead-two', 'dead-three', 'dead-four'])
      await createFailedRequest(identifier);
    const changed = await api.call(user, 'POST', `${deployments}/dead-two/restart`);
    expect(changed.status).toBe(202);
    const some = await api.call(user, 'POST', '/api/v1/dead-letters/replay', {
      body: { limit: 2 },
    });
    expect(some.body).toEqual({
      replayed: 2,
      superseded: 0,
      ended: 0,
      rejected: 0,
      notFound: 0,
      more: true,
    });
    const rest = await api.call(user, 'POST', '/api/v1/dead-letters/replay');
    expect(rest.body).toEqual({
      replayed: 0,
      superseded: 1,
      ended: 0,
      rejected: 0,
      notFound: 0,
      more: false,
    });
    // Dead letters that can't be replayed don't block the others, and `more` is false if only such
    // letters are left.
    await createFailedRequest('dead-five');
    await createFailedRequest('dead-six');
    await api.call(user, 'POST', `${deployments}/dead-six/restart`);
    const replayOne = async () =>
      (await api.call(user, 'POST', '/api/v1/dead-letters/replay', { body: { limit: 1 } })).body;
    expect(await replayOne()).toMatchObject({ replayed: 1, more: true });
    expect(await replayOne()).toMatchObject({ replayed: 0, superseded: 1, more: false });
    const left = (await api.call(user, 'GET', '/api/v1/dead-letters')).body.items;
    expect(left).toHaveLength(2);
    await api.call(user, 'DELETE', `/api/v1/dead-letters/${left[1].id}`);
    const dropPath = `/api/v1/dead-letters/${left[0].id}`;
    expect((await api.call(user, 'DELETE', dropPath)).status).toBe(204);
    expect((await api.call(user, 'GET', '/api/v1/dead-letters')).body.items).toEqual([]);
    expect((await api.call(user, 'GET', dropPath)).body.droppedAt).toEqual(expect.any(String));
  });

  it('report whether they can be replayed, are filtered, and are replayed by ID', async () => {
    const user = 'chooser';
    const path = '/api/v1/dead-letters';
    for (const identifier of ['outdated', 'spared', 'chosen']) {
      await api.call(user, 'POST', create, { body: { identifier, image: 'nginx:1' } });
      await finishOldestRevision(api, identifier, { kind: 'failure', deadLetter: true });
    }
    await api.call(user, 'POST', `${deployments}/outdated/restart`);
    const list = async (query: string) =>
      (await api.call(user, 'GET', `${path}?${query}`)).body.items;
    const [chosen, spared, outdated] = await list('reason=NOT+work');
    expect(chosen).toMatchObject({ replayable: true, replayMessage: 'can be replayed' });
    expect(outdated).toMatchObject({ replayable: false, replayMessage: 'a newer revision exists' });
    expect(await list('replayable=false')).toEqual([outdated]);
    expect(await list('reason=refused')).toEqual([]);
    const replay = async (body: object, caller = user) =>
      (await api.call(caller, 'POST', `${path}/replay`, { body })).body;
    const ids = [chosen.id, outdated.id];
    expect(await replay({ ids }, 'stranger')).toMatchObject({ replayed: 0, notFound: 2 });
    expect(await replay({ ids, limit: 1 })).toMatchObject({ errors: [{ field: 'limit' }] });
    expect(await replay({ ids: [] })).toMatchObject({ replayed: 0, more: false });
    expect(await replay({ ids })).toMatchObject({ replayed: 1, superseded: 1, more: false });
    expect(await list('replayable=true')).toEqual([spared]);
  });
});
