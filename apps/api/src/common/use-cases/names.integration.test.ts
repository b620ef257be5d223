/** Both forms of a name find the same resource, outside of a route's own path too. */
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { lendNamespace } from '../../testing/previews.ts';
import { openSse } from '../../testing/sse-client.ts';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';
import { finishOldestOperation } from '../../testing/worker-stand-in.ts';

const image = 'nginx:1.27';
const engine = 'postgres';
let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ nats: null });
  const team = { team: 'shop', users: ['ada'] };
  await api.setTeams([
    { ...team, namespace: 'shop' },
    { ...team, namespace: 'staging' },
    { ...team, namespace: 'pool-1', pool: { name: 'pool', hours: 1 }, hosts: ['*.pool.test'] },
  ]);
  await create('web', 'shop');
  await create('web.staging', 'staging');
});
afterAll(() => api.stop());

/** @param request such as `GET deployments/web` */
async function send(request: string, body?: object, headers = {}, user = 'ada') {
  const [method = '', path = ''] = request.split(' ');
  return (await api.call(user, method, `/api/v1/${path}`, { body, headers })).body;
}

/** A deployment and a database. */
async function create(name: string, namespace: string): Promise<void> {
  await send(`PUT deployments/${name}`, { namespace, image });
  const { database } = await send(`PUT databases/${name}`, { namespace, engine });
  await finishOldestOperation(api, database.resourceName);
}

async function listNames(path: string, headers = {}, user = 'ada'): Promise<string[]> {
  const { items = [] } = await send(`GET ${path}`, undefined, headers, user);
  return items.map((each: { identifier?: string; name?: string }) => each.identifier ?? each.name);
}

async function follow(query: string, headers = {}) {
  const { events, close } = await openSse(`${api.url}/api/v1/events?${query}`, 'ada', headers);
  onTestFinished(close);
  await eventually(() => events.length > 0);
  /** Waits for the first change. */
  const readNames = async () => {
    await eventually(() => events.length > 1);
    return [...new Set(events.flatMap(({ data }) => data.identifier ?? []))];
  };
  return { start: events[0]?.id, readNames };
}

describe('a long name finds a resource that has a plain one', () => {
  it('in /why', async () => {
    expect(await listNames('why/web.shop')).toEqual(['web', 'web']);
    expect(await listNames('why/web')).toEqual(['web', 'web']);
    expect(await listNames('why/web.other')).toEqual([]);
    expect(await listNames('why/web.shop', {}, 'stranger')).toEqual([]);
  });

  it('in the list of requests', async () => {
    expect(await listNames('deployments/requests?identifier=web.shop')).toEqual(['web']);
    expect(await listNames('deployments/requests?identifier=web')).toEqual(['web']);
    expect(await listNames('deployments/requests?identifier=web.other')).toEqual([]);
  });

  it.each(['deployment', 'database'])(
    'in the events of a %s that is created later',
    async (kind) => {
      const name = `late-${kind}`;
      const live = await follow(`${kind}=${name}.shop`);
      await create(`${name}.staging`, 'staging');
      await create(name, 'shop');
      expect(await live.readNames()).toEqual([name]);
      const resumed = await follow(`${kind}=${name}.shop&lastEventId=${live.start}`);
      expect(await resumed.readNames()).toEqual([name]);
    },
  );

  it('in the body of a PATCH', async () => {
    const [{ id }] = (await send('GET deployments/requests?identifier=web')).items;
    const patch = (identifier: string) =>
      send(`PATCH deployments/requests/${id}`, { identifier, replicas: 2 });
    expect(await patch('web.shop')).toMatchObject({ identifier: 'web', revision: 2 });
    expect(await patch('web.staging')).toMatchObject({ errors: [{ field: 'identifier' }] });
  });
});

describe('a plain name finds a resource that has a long one', () => {
  it('in the list of requests of a namespace', async () => {
    const path = 'deployments/requests?identifier=web&namespace=staging';
    expect(await listNames(path)).toEqual(['web.staging']);
  });

  it('in the body of a PATCH', async () => {
    const [{ id }] = (await send('GET deployments/requests?identifier=web.staging')).items;
    const patched = await send(`PATCH deployments/requests/${id}`, { identifier: 'web', image });
    expect(patched).toMatchObject({ identifier: 'web.staging' });
  });

  it('in a preview', async () => {
    const { headers } = await lendNamespace(api, 'pool-1', 'pr-1');
    const streams = [
      await follow('deployment=web', headers),
      await follow('database=web', headers),
    ];
    await create('web.pool-1', 'pool-1');
    expect(await listNames('why/web', headers)).toEqual(['web.pool-1', 'web.pool-1']);
    expect(await listNames('deployments/requests?identifier=web', headers)).toEqual(['web.pool-1']);
    for (const stream of streams) expect(await stream.readNames()).toEqual(['web.pool-1']);
  });
});

it.each([
  ['web.shop', 'shop'],
  ['web', 'staging'],
])('%s in a spec finds the database in %s, which has the other form', async (name, namespace) => {
  const env = [{ name: 'HOST', database: { name, key: 'host' } }];
  const { spec } = await send(`PUT deployments/user.${namespace}`, { image, env });
  expect(spec.env[0].value).toContain(`.${namespace}.`);
  // Only a database that was found can have another engine.
  const copy = { engine: 'redis', restore: { database: name } };
  expect((await send(`PUT databases/copy.${namespace}`, copy)).detail).toContain('another engine');
});
