/** Who can read and change what. Each test tries every route of the OpenAPI document. */
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  allRoutes,
  callRoute,
  createResources,
  getResourceKind,
  missingNames,
  type Resources,
} from '../../testing/access-fixture.ts';
import { openSse } from '../../testing/sse-client.ts';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';

const create = '/api/v1/deployments/requests/create';
const requests = '/api/v1/deployments/requests';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi();
});
afterAll(() => api.stop());

describe('users cannot read or change resources outside their scope', () => {
  const shop = { namespace: 'shop', team: 'shop', users: ['owner', 'member', 'both'] };
  const blog = { namespace: 'blog', team: 'blog', users: ['blogger', 'both'] };
  const fake = { namespace: 'fake', team: 'shop', users: ['impostor'] };
  const lost = { namespace: 'lost', team: 'shop', users: ['owner', 'member'] };
  let routes: readonly string[];
  beforeAll(async () => {
    routes = await allRoutes();
  });

  /** Afterwards, `leaver` has left the team, and the namespace `lost` has lost its label. */
  async function createdEarlier(creator: string, namespace: string, name: string) {
    await api.setTeams([{ ...shop, users: [...shop.users, 'leaver'] }, blog, fake, lost]);
    const resources = await createResources(api, creator, { name, namespace });
    await api.setTeams([shop, blog, fake]);
    return resources;
  }

  it.each([
    ['owner', 'owner', 'shop'],
    ['member', 'owner', 'shop'],
    ['member', 'leaver', 'shop'],
    ['both', 'owner', 'shop'],
    ['both', 'blogger', 'blog'],
    ['root', 'owner', 'shop'],
    ['root', 'owner', 'lost'],
    ['owner', 'owner', 'default'],
  ])('every route lets %s reach what %s created in %s', async (user, creator, namespace) => {
    const name = `open-${user}-${creator}-${namespace}`;
    const resources = await createdEarlier(creator, namespace, name);
    expect(await listsWith(user, routes, resources)).toEqual(routes.filter(isList));
    for (const route of routes.filter((each) => each.includes('{id}'))) {
      const [id = ''] = resources.names[getResourceKind(route)];
      const response = await probeRoute(user, route, resources, id);
      // In a shared namespace, only admins can adopt and unadopt.
      if (route.endsWith('adopt') && namespace === 'default') continue;
      // Only admins can unadopt a Deployment that Windlass created.
      if (route.endsWith('unadopt') && response.status === 403 && user !== 'root') continue;
      // 404: no revision to roll back to. 409: an earlier request has changed it. 503: no cluster.
      const statuses = route.startsWith('PUT ') ? [202] : [200, 202, 204, 404, 409, 503];
      expect(response).toMatchObject({ route, status: expect.toBeOneOf(statuses) });
      if (response.status !== 404) continue;
      const missing = await probeRoute(
        user,
        route,
        resources,
        missingNames[getResourceKind(route)],
      );
      expect(response).not.toEqual(missing);
    }
  });

  it.each([
    ['blogger', 'owner', 'shop'],
    ['stranger', 'owner', 'shop'],
    ['leaver', 'leaver', 'shop'],
    ['impostor', 'owner', 'shop'],
    ['member', 'impostor', 'fake'],
    ['member', 'both', 'blog'],
    ['owner', 'owner', 'lost'],
    ['member', 'owner', 'default'],
    ['stranger', 'owner', 'default'],
  ])('every route hides from %s what %s created in %s', async (user, creator, namespace) => {
    const name = `closed-${user}-${creator}-${namespace}`;
    const resources = await createdEarlier(creator, namespace, name);
    const before = await acceptedEntries();
    expect(await listsWith(user, routes, resources)).toEqual([]);
    for (const route of routes.filter((each) => !isList(each) && !withoutRows.includes(each))) {
      if (mayCreate(route)) await expectTaken(user, route, resources);
      else if (route === replayAll) await api.call(user, 'POST', '/api/v1/dead-letters/replay');
      else await expectMissing(user, route, resources);
    }
    await expectNoRestore(user, resources);
    expect(await acceptedEntries()).toEqual(before);

    async function acceptedEntries() {
      const { items } = await api.journal.listAudit(
        { userId: null },
        {},
        { limit: 200, after: null },
      );
      return items.filter(({ target, outcome }) => target === name && outcome === 'accepted');
    }
  });

  it('a viewer can read everything but credentials, and has no extra write access', async () => {
    const resources = await createdEarlier('owner', 'shop', 'viewed');
    expect(await listsWith('viewer', routes, resources)).toEqual(routes.filter(isList));
    const withId = routes.filter((each) => each.includes('{id}'));
    const probe = (user: string, route: string) =>
      probeRoute(user, route, resources, resources.names[getResourceKind(route)][0] ?? '');
    const isRead = (route: string) =>
      route.startsWith('GET ') && !/\/(credentials|exec|tunnel)$/.test(route);
    for (const route of withId.filter(isRead)) {
      const { status } = await probe('root', route);
      expect(await probe('viewer', route)).toMatchObject({ route, status });
    }
    for (const route of withId.filter(mayCreate)) await expectTaken('viewer', route, resources);
    for (const route of withId.filter((each) => !isRead(each) && !mayCreate(each))) {
      await expectMissing('viewer', route, resources);
      const { text } = await probe('viewer', route);
      expect(text).toContain('you have read-only access');
    }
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

/** Routes that return nothing that a user has created, or whose access has a test of its own. */
const withoutRows = [
  'GET /api/v1/overview',
  'GET /api/v1/why/{name}',
  'GET /api/v1/unknown-objects',
  'GET /api/v1/login',
  'GET /api/v1/ping',
  'GET /api/v1/me',
  'GET /api/v1/databases/engines',
  'GET /api/v1/locks',
  'GET /api/v1/locks/cluster',
  'POST /api/v1/locks/force-release',
  'GET /api/v1/streams',
  // These need a cluster: see secrets/secrets.integration.test.ts.
  'GET /api/v1/secrets/{namespace}',
  'PATCH /api/v1/secrets/{namespace}/{name}',
  'DELETE /api/v1/secrets/{namespace}/{name}',
];
const replayAll = 'POST /api/v1/dead-letters/replay';

function isList(route: string): boolean {
  return route.startsWith('GET ') && !route.includes('{id}') && !withoutRows.includes(route);
}

/** Names are unique among all users, so these routes have to reveal that a name is taken. */
function mayCreate(route: string): boolean {
  return /^PUT |^POST .*\/(create|databases|adopt)$/.test(route);
}

/** The lists in which the user finds the resources. */
async function listsWith(user: string, routes: readonly string[], resources: Resources) {
  const found: string[] = [];
  for (const route of routes.filter(isList)) {
    if ((await listed(user, route, resources)).includes(resources.name)) found.push(route);
  }
  return found;
}

/** Everything the user gets from a list, with and without filters, or from the event stream. */
async function listed(user: string, route: string, resources: Resources): Promise<string> {
  const path = route.replace('GET ', '');
  if (path === '/api/v1/events') return JSON.stringify(await pastEvents(user, resources));
  const filters = ['', '&team=shop', `&namespace=${resources.namespace}`, '&user=owner'];
  const pages = filters.map((filter) => api.call(user, 'GET', `${path}?limit=200${filter}`));
  return JSON.stringify((await Promise.all(pages)).map(({ body }) => body.items));
}

let markers = 0;

/** The events so far. The user creates one more, which comes last. */
async function pastEvents(user: string, { name }: Resources) {
  markers += 1;
  const identifier = `marker-${markers}`;
  await api.call(user, 'POST', create, { body: { identifier, image: 'nginx:1.27' } });
  const stream = await openSse(`${api.url}/api/v1/events?lastEventId=1-0`, user);
  try {
    await eventually(() => stream.events.some(({ data }) => data.identifier === identifier));
    return stream.events.filter(({ data }) => data.identifier === name);
  } finally {
    stream.close();
  }
}

/** Without the ID, so that responses can be compared. */
async function probeRoute(user: string, route: string, resources: Resources, id: string) {
  const { status, body } = await callRoute(api, user, route, { ...resources, id });
  return { route, status, text: JSON.stringify(body).replaceAll(id, '{id}') };
}

async function expectMissing(user: string, route: string, resources: Resources): Promise<void> {
  const kind = getResourceKind(route);
  const missing = await probeRoute(user, route, resources, missingNames[kind]);
  expect(missing).toMatchObject({ route, status: 404 });
  for (const id of resources.names[kind]) {
    expect(await probeRoute(user, route, resources, id)).toEqual(missing);
  }
}

/** A body can name a database too. Its backups have all its data. */
async function expectNoRestore(user: string, { names }: Resources): Promise<void> {
  for (const database of names.databases) {
    const body = { engine: 'postgres', restore: { database, backup: 'nightly' } };
    const responses = [
      await api.call(user, 'POST', '/api/v1/databases', { body: { ...body, name: 'copy' } }),
      await api.call(user, 'PUT', '/api/v1/databases/copy', { body }),
    ];
    expect(responses.map(({ status }) => status)).toEqual([404, 404]);
  }
}

/** Also as a retry of the creation, and in a namespace in which the user may create. */
async function expectTaken(user: string, route: string, resources: Resources): Promise<void> {
  const { name, names } = resources;
  for (const more of [{}, { key: name }, { namespace: 'default' }]) {
    const { status, body } = await callRoute(api, user, route, { ...resources, id: name, ...more });
    const ids = Object.values(names).flatMap((each) => each.filter((id) => id !== name));
    const leaked = [...ids, 'already exists'].filter((text) => JSON.stringify(body).includes(text));
    const rejected = expect.toBeOneOf([409, 422]);
    expect({ route, status, leaked }).toEqual({ route, status: rejected, leaked: [] });
  }
}
