/** What the audit trail records, and how it is read. */
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createResources } from '../testing/access-fixture.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';

const create = '/api/v1/deployments/requests/create';
const requests = '/api/v1/deployments/requests';
const deployments = '/api/v1/deployments';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi();
});
afterAll(() => api.stop());

describe('the audit trail', () => {
  it('is filtered by user, target and time', async () => {
    const user = 'filtered';
    for (const identifier of ['filtered-a', 'filtered-b']) {
      await api.call(user, 'POST', create, { body: { identifier, image: 'nginx:1' } });
    }
    const read = async (query: string) =>
      (await api.call(user, 'GET', `/api/v1/audit?${query}`)).body;
    const { items } = await read('user=filtered&target=filtered-a&since=0000-01-01T00:00:00Z');
    expect(items).toMatchObject([{ target: 'filtered-a' }]);
    expect((await read('since=2999-01-01T00:00:00Z')).items).toEqual([]);
    expect((await read('user=other')).code).toBe('forbidden');
    for (const since of ['yesterday', '2016-12-31T23:59:60Z']) {
      expect((await read(`since=${since}`)).errors).toMatchObject([{ field: 'query.since' }]);
    }
  });

  it('records accepted and rejected requests, with the user and address', async () => {
    const user = 'audited';
    const body = { identifier: 'audited-web', image: 'nginx:1.27' };
    const created = (await api.call(user, 'POST', create, { body })).body;
    await api.call(user, 'POST', `${deployments}/audited-web/scale`, { body: { replicas: 2 } });
    await api.call(user, 'POST', create, { body });
    await api.call(user, 'PATCH', `${requests}/${created.id}`, {
      body: { securityContext: { privileged: true } },
    });
    await api.call(user, 'GET', `${requests}/no-such-request`);
    const entries = await eventually(async (): Promise<Record<string, unknown>[]> => {
      const { items } = (await api.call(user, 'GET', '/api/v1/audit')).body;
      expect(items).toHaveLength(5);
      return items;
    });
    const recorded = entries.map((entry) => [entry['action'], entry['target'], entry['outcome']]);
    expect(recorded).toEqual([
      ['request.read', 'no-such-request', 'not-found'],
      ['request.update', 'audited-web', 'policy-violation'],
      ['request.create', 'audited-web', 'identifier-taken'],
      ['request.scale', 'audited-web', 'accepted'],
      ['request.create', 'audited-web', 'accepted'],
    ]);
    expect(entries[0]).toMatchObject({ userId: user, role: 'user', remoteAddress: '127.0.0.1' });
  });
});

it("doesn't record the polling of a deployment that isn't in the cluster, except for its logs", async () => {
  await api.call('poller', 'PUT', `${deployments}/polled`, { body: { image: 'nginx:1' } });
  for (const path of ['', '/pods', '/events', '/logs'])
    expect((await api.call('poller', 'GET', `${deployments}/polled${path}`)).status).toBe(404);
  await eventually(async () =>
    expect((await api.call('poller', 'GET', '/api/v1/audit')).body.items).toMatchObject([
      { action: 'deployment.logs', outcome: 'not-found' },
      { outcome: 'accepted' },
    ]),
  );
});

it('records who has joined and left a team, once, and only for that team', async () => {
  const own = { namespace: 'shop', team: 'shop', users: ['eve'] };
  const other = { namespace: 'pay', team: 'pay', users: ['ada'] };
  await api.setTeams([own, other]);
  const joined = [own, { ...other, groups: ['guests'] }];
  for (const teams of [joined, joined, [own, other]]) await api.setTeams(teams);
  const read = async (user: string) =>
    (await api.call(user, 'GET', '/api/v1/audit?target=guests')).body.items;
  expect(await read('ada')).toMatchObject([
    { action: 'team.leave', detail: 'group: owner' },
    { action: 'team.join' },
  ]);
  expect(await read('eve')).toEqual([]);
});

describe('rejections of other teams and of lower roles', () => {
  beforeAll(() =>
    api.setTeams([
      { namespace: 'bank', team: 'bank', users: ['ada'], roles: { rita: 'reader' } },
      { namespace: 'lab', team: 'lab', users: ['ada', 'eve'] },
    ]),
  );

  type Entry = Readonly<Record<'userId' | 'target' | 'detail', string>>;

  /** Ada only creates the resources. */
  async function listRejections(user: string, query: string): Promise<Entry[]> {
    const { items } = (await api.call(user, 'GET', `/api/v1/audit?limit=200&${query}`)).body;
    return items.filter(({ userId }: Entry) => userId !== 'ada');
  }

  it.each(['ledger', 'books.bank'])('are in the trail of %s, by any name or ID', async (name) => {
    const [short] = name.split('.');
    await createResources(api, 'ada', { name: `${short}.lab`, namespace: 'lab' });
    const { names } = await createResources(api, 'ada', { name, namespace: 'bank' });
    const attempts = [
      ['GET', `databases/${names.databases[1]}/credentials`],
      ['GET', `databases/${short}.bank/credentials`],
      ['DELETE', `deployments/requests/${names.requests[0]}`],
      ['DELETE', `dead-letters/${names['dead-letters'][0]}`],
      ['POST', `operations/${names.operations[0]}/cancel`],
    ] as const;
    for (const user of ['rita', 'eve'])
      for (const [method, path] of attempts) await api.call(user, method, `/api/v1/${path}`);

    const listUsers = async (reader: string, target = '') =>
      (await listRejections(reader, `target=${target}`)).map(({ userId }) => userId).join();
    const [byRita, byEve] = ['rita', 'eve'].map((user) => attempts.map(() => user).join());
    for (const form of [short, `${short}.bank`, names.databases[1], names.requests[0]]) {
      await eventually(async () =>
        expect(await listUsers('root', form)).toBe(`${byEve},${byRita}`),
      );
      expect(await listUsers('ada', form)).toBe(byRita);
    }
    expect(await listUsers('root', `${short}.lab`)).toBe('');
    // Eve only finds what she has written herself, and learns no name.
    expect(await listRejections('eve', `target=${short}`)).toMatchObject([
      { target: `${short}.bank`, namespace: null, detail: null },
    ]);
    expect(await listRejections('eve', `target=${names.databases[1]}`)).toMatchObject([
      { target: names.databases[1], namespace: null, detail: null },
    ]);
  });

  it('include attempts to copy a database, which tell the user nothing', async () => {
    await createResources(api, 'ada', { name: 'gold', namespace: 'bank' });
    for (const database of ['gold.bank', 'lead.bank']) {
      const body = { name: 'copy.lab', engine: 'postgres', restore: { database } };
      await api.call('eve', 'POST', '/api/v1/databases', { body });
    }
    const own = { target: 'copy.lab', namespace: null, detail: null };
    await eventually(async () =>
      expect(await listRejections('eve', 'target=copy.lab')).toMatchObject([own, own]),
    );
    expect(await listRejections('root', 'target=gold')).toMatchObject([
      { userId: 'eve', target: 'copy.lab', detail: 'Tried: gold.bank.' },
    ]);
  });

  it("can't be hidden among requests for invented names", async () => {
    await createResources(api, 'ada', { name: 'vault', namespace: 'bank' });
    const names = Array.from({ length: 60 }, (_, index) => (index === 50 ? 'vault' : `x${index}`));
    await Promise.all(
      names.map((name) => api.call('mallory', 'GET', `/api/v1/databases/${name}.bank/credentials`)),
    );
    await eventually(async () =>
      expect(await listRejections('root', 'target=vault')).toMatchObject([
        { userId: 'mallory', detail: expect.stringContaining('Tried: vault.bank.') },
      ]),
    );
    expect(JSON.stringify(await listRejections('mallory', ''))).not.toContain('Tried');
  });
});
