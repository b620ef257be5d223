/** Each test has its own pool. The tests do the worker's part through the stores. */
import { required } from '@windlass/base';
import { fullDiskReasons } from '@windlass/database-model';
import { createReconcilerStore } from '@windlass/database-store';
import { connectPostgres, type Postgres } from '@windlass/postgres';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  allRoutes,
  callRoute,
  createResources,
  getResourceKind,
  type Resources,
} from '../testing/access-fixture.ts';
import { race } from '../testing/race.ts';
import type { TestTeam } from '../testing/teams.ts';
import { type Response, startTestApi, type TestApi } from '../testing/test-api.ts';
import {
  confirmPreviewsDuring,
  finishOldestOperation,
  finishOldestRevision,
  hideDeployment,
} from '../testing/worker-stand-in.ts';

type Lent = { id: string; pool: string; name: string; namespace: string; expiresAt: string };

const image = 'nginx:1.27';
const engine = 'postgres';
const token = 'a-token-for-prometheus';
const everything = { userId: null };
const firstPage = { limit: 200, after: null };
const teams: TestTeam[] = [
  { namespace: 'prod', team: 'shop', users: ['ada'], roles: { pipeline: 'deployer' } },
  { namespace: 'blog', team: 'blog', users: ['blogger'] },
];
let api: TestApi;
let postgres: Postgres;
let routes: readonly string[];

beforeAll(async () => {
  api = await startTestApi({ nats: null, env: { METRICS_TOKEN: token } });
  const log = createLog({ app: 'test', level: 'error', format: 'json' });
  const shared = { tls: null, log, metrics: createMetrics('test') };
  postgres = await connectPostgres({ url: api.databaseUrl, poolMax: 1, ...shared });
  routes = (await allRoutes()).filter((route) => !/\/(login|ping)$/.test(route));
});
afterAll(async () => {
  await postgres.close();
  await api.stop();
});

/** Until they are checked, its namespaces count as occupied. */
async function addPool(name: string, count = 1): Promise<void> {
  const roles = { pipeline: 'deployer', 'on-call': 'responder' } as const;
  const shared = { team: 'shop', users: ['ada'], roles, hosts: [`*.${name}.test`] };
  for (let number = 1; number <= count; number += 1)
    teams.push({ ...shared, namespace: `${name}-${number}`, pool: { name, hours: 72 } });
  await api.setTeams(teams);
  await api.previews.syncPools();
}

/** @param request such as `GET deployments/web` */
function send(preview: Lent | null, request: string, body?: object, user = 'ada') {
  const [method = '', path = ''] = request.split(' ');
  const headers = preview ? { 'x-preview-id': preview.id } : {};
  return api.call(user, method, `/api/v1/${path}`, { body, headers });
}

async function attempt(...request: Parameters<typeof send>): Promise<number> {
  return (await send(...request)).status;
}

/** Repeats the request after a 202, as a client must. */
async function put(path: string): Promise<Response> {
  const response = await send(null, `PUT previews/${path}`);
  return response.status === 202 ? put(path) : response;
}

async function open(path: string): Promise<Lent> {
  const { status, body } = await confirmPreviewsDuring(api, put(path));
  expect({ status, body }).toMatchObject({ status: 200, body: { state: 'open' } });
  return body;
}

async function close(preview: Lent): Promise<void> {
  expect(await attempt(preview, `DELETE previews/${preview.pool}/${preview.name}`)).toBe(204);
}

async function readRow({ namespace }: Lent) {
  return required(await api.previews.findPreview({ namespace }), 'a row');
}

async function release(preview: Lent): Promise<void> {
  await close(preview);
  await api.previews.releasePreview(await readRow(preview), []);
}

function create(namespace: string, name = 'web'): Promise<Resources> {
  return createResources(api, 'ada', { name: `${name}.${namespace}`, namespace });
}

async function remove({ name, namespace }: Resources): Promise<void> {
  expect(await attempt(null, `DELETE deployments/${name}`)).toBe(202);
  await finishOldestRevision(api, name);
  await hideDeployment(api, namespace, name);
  const { resourceName } = (await send(null, `GET databases/${name}`)).body;
  await finishOldestOperation(api, resourceName);
  expect(await attempt(null, `DELETE databases/${name}?data=delete`)).toBe(202);
  await finishOldestOperation(api, resourceName);
}

/** Calls the routes with each name and ID of the resources. Returns those with another status. */
async function findExceptions(
  tried: readonly string[],
  resources: Resources,
  { preview, user = 'ada' }: { readonly preview?: Lent; readonly user?: string },
  statuses: readonly number[],
): Promise<string[]> {
  const headers = preview ? { 'x-preview-id': preview.id } : {};
  const exceptions: string[] = [];
  for (const route of tried) {
    const ids = route.includes('{id}') ? resources.names[getResourceKind(route)] : [''];
    const takesOnlyNames = /^PUT |\/adopt$/.test(route);
    for (const id of takesOnlyNames ? ids.slice(0, 1) : ids) {
      const { status } = await callRoute(api, user, route, { ...resources, id, headers });
      if (!statuses.includes(status)) exceptions.push(`${route} ${id}: ${status}`);
    }
  }
  return exceptions;
}

const hasId = (route: string) => route.includes('{id}');

it('fills ten namespaces from fifty concurrent requests for twenty names, and shares none', async () => {
  await addPool('race', 10);
  const toName = (index: number) => `pr-${index % 20}`;
  const responses = await confirmPreviewsDuring(
    api,
    race((index) => put(`race/${toName(index)}`)),
  );
  const { items } = (await send(null, 'GET previews')).body;
  const lent: Lent[] = items.filter(({ pool }: Lent) => pool === 'race');
  expect(new Set(lent.map(({ name }) => name)).size).toBe(10);
  for (const [index, { body }] of responses.entries()) {
    const own = lent.find(({ name }) => name === toName(index));
    const granted = { id: own?.id, namespace: own?.namespace };
    expect(body).toMatchObject(own ? granted : { code: 'quota-exceeded' });
  }
});

// Above, a client whose reservation was overwritten would just repeat its request.
it('never overwrites a reservation', async () => {
  await addPool('reserved', 10);
  const input = {
    pool: 'reserved',
    createdBy: 'ada',
    namespaces: teams.map((each) => each.namespace),
  };
  const names = Array.from({ length: 20 }, (_, index) => `pr-${index}`);
  // On a busy machine, a call can time out while it waits for a connection.
  const results = await Promise.all(
    names.map((name) =>
      eventually(async () => [await api.previews.openPreview({ ...input, name })]),
    ),
  );
  const namespaces = results.flatMap(([row]) => row?.namespace ?? []);
  expect([namespaces.length, new Set(namespaces).size]).toEqual([10, 10]);
});

it('evicts nothing from a full pool, lists the expiries, and still renews', async () => {
  await addPool('full', 2);
  const [first, second] = [await open('full/one'), await open('full/two')];
  expect((await send(null, 'PUT previews/full/three')).body).toMatchObject({
    code: 'quota-exceeded',
    detail: `The pool full is full: one expires at ${first.expiresAt}, two expires at ${second.expiresAt}. Close a preview, or wait until one expires.`,
  });
  const { items } = (await send(null, 'GET previews')).body;
  expect(items).toEqual(expect.arrayContaining([first, second]));
  const renewed = await open('full/one');
  expect([renewed.id, renewed.expiresAt > first.expiresAt]).toEqual([first.id, true]);

  expect(await attempt(second, 'DELETE previews/full/one')).toBe(403);
  await close(first);
  const closing = { status: 202, body: { state: 'closing' } };
  expect(await send(null, 'PUT previews/full/one')).toMatchObject(closing);
  const audit = await api.journal.listAudit(everything, { target: 'full/one' }, firstPage);
  const accepted = audit.items.filter(({ outcome }) => outcome === 'accepted');
  const actions = new Set(accepted.map(({ action }) => action));
  expect([...actions]).toEqual(['preview.close', 'preview.renew', 'preview.open']);
});

it('abandons a preview only if nobody else has opened it, and nothing was deployed', async () => {
  await addPool('given-up', 5);
  const abandon = (name: string, opener = 'first') =>
    attempt(null, `POST previews/given-up/${name}/abandon`, { opener }, 'pipeline');
  const unused = await open('given-up/unused?opener=first');
  await open('given-up/unused?opener=first');
  expect(await abandon('unused', 'second')).toBe(409);
  expect(await abandon('unused')).toBe(204);
  expect(await readRow(unused)).toMatchObject({ state: 'closing' });

  for (const query of ['?opener=second', '']) {
    const name = query === '' ? 'renewed' : 'shared';
    for (const each of ['?opener=first', query, '?opener=first'])
      await open(`given-up/${name}${each}`);
    expect(await abandon(name)).toBe(409);
    expect(await abandon(name, 'second')).toBe(409);
  }
  for (const [kind, body] of Object.entries({
    deployments: { image },
    databases: { engine: 'postgres' },
  })) {
    const used = await open(`given-up/${kind}?opener=first`);
    expect(await attempt(used, `PUT ${kind}/web.${used.namespace}`, body)).toBe(202);
    expect(await abandon(kind)).toBe(409);
  }
});

it('shows other teams nothing of a pool', async () => {
  const probe = async (preview: Lent | null) => {
    const responses = [
      await send(preview, 'GET previews', undefined, 'blogger'),
      await send(preview, 'PUT previews/hidden/one', undefined, 'blogger'),
      await send(preview, 'DELETE previews/hidden/one', undefined, 'blogger'),
      await send(preview, 'PUT deployments/web', { image, namespace: 'hidden-1' }, 'blogger'),
    ];
    return responses.map(({ body }) => body);
  };
  const withoutPool = await probe(null);
  await addPool('hidden');
  const preview = await open('hidden/one');
  expect(await probe(null)).toEqual(withoutPool);
  expect(await probe(preview)).toEqual(await probe({ ...preview, id: 'unknown' }));
});

it('rejects a stale ID on every route, even if the successor has the same name', async () => {
  // `callRoute` uses these names.
  await addPool('a-pool');
  const stale = await open('a-pool/a-run');
  await close(stale);
  expect(await attempt(stale, 'GET deployments')).toBe(410);
  await release(stale);
  const successor = await open('a-pool/a-run');
  const resources = await create(successor.namespace);
  expect(await attempt(stale, `DELETE deployments/${resources.name}`, undefined, 'root')).toBe(410);
  expect(await findExceptions(routes, resources, { preview: stale }, [410])).toEqual([]);
  expect(await attempt(successor, `POST deployments/${resources.name}/restart`)).toBe(202);
});

it.each([
  ['ada', 'default'],
  ['root', 'prod'],
])("keeps %s out of %s while they send a preview's ID", async (user, namespace) => {
  const name = `${user}-${namespace}`;
  await addPool(name);
  const preview = await open(`${name}/one`);
  const resources = await createResources(api, 'ada', { name, namespace });
  const tried = routes.filter((route) => /\{id\}|secrets|^POST .*(create|databases)$/.test(route));
  expect(await findExceptions(tried, resources, { preview, user }, [400, 404, 409])).toEqual([]);
  for (const list of ['deployments', 'databases', 'dead-letters'])
    expect((await send(preview, `GET ${list}`, undefined, user)).body.items).toEqual([]);
});

it('counts a change until it has finished, so that the cleanup can wait for it', async () => {
  await addPool('busy');
  const preview = await open('busy/one');
  const waiting = [
    send(preview, 'PUT deployments/a.busy-1?wait=applied', { image }),
    send(null, 'PUT deployments/b.busy-1?wait=applied', { image }),
  ];
  await eventually(async () => (await readRow(preview)).requests === 2);
  for (const name of ['a.busy-1', 'b.busy-1'])
    await eventually(() => finishOldestRevision(api, name));
  await Promise.all(waiting);
  expect(await attempt(preview, 'POST deployments/missing/restart')).toBe(404);
  await eventually(async () => (await readRow(preview)).requests === 0);
});

it('only accepts deletions while a namespace is closing or free', async () => {
  await addPool('ended');
  const preview = await open('ended/one');
  const resources = await create('ended-1');
  await close(preview);
  const changes = routes.filter((route) => /^P.*(\{id\}|secrets|create$|databases$)/.test(route));
  expect(await findExceptions(changes, resources, {}, [409])).toEqual([]);
  await remove(resources);
  await release(preview);
  expect(await attempt(null, 'PUT deployments/web.ended-1', { image })).toBe(409);
});

it('rejects plain names, adoption and backups in a preview, but not in an occupied namespace', async () => {
  await addPool('rules', 2);
  const preview = await open('rules/one');
  const resources = await create('rules-1');
  const { name, namespace } = resources;
  for (const sent of [preview, null]) {
    expect(await attempt(sent, 'PUT deployments/plain', { image, namespace })).toBe(400);
    expect(await attempt(sent, 'POST databases', { name: 'plain', engine, namespace })).toBe(400);
    const rejections = [
      await send(sent, `POST deployments/${name}/unadopt`),
      await send(sent, 'POST databases/old/adopt', { namespace }),
      await send(sent, `POST databases/${name}/operations`, { type: 'backup' }),
      await send(sent, `PUT databases/${name}`, { engine, backupSchedule: '0 3 * * *' }),
    ];
    for (const { body } of rejections) expect(body.detail).toContain('preview');
  }
  const [, id] = resources.names.databases;
  expect((await send(preview, 'GET databases/web')).body.id).toBe(id);
  expect(await attempt(null, `POST databases/${id}/unadopt`, undefined, 'root')).toBe(409);
  expect((await send(preview, `GET databases/${name}`)).body.spec.backupsDeclined).toBe(true);
  expect(await attempt(null, 'PUT deployments/plain', { image, namespace: 'rules-2' })).toBe(202);
});

it('lets a deployer do only what a responder may in an occupied namespace', async () => {
  await addPool('taken');
  const resources = await createResources(api, 'ada', { name: 'kept', namespace: 'taken-1' });
  const tried = routes.filter((route) => /\{id\}|secrets|^POST (?!.*previews)/.test(route));
  const listDenied = (user: string) =>
    findExceptions(tried, resources, { user }, [200, 202, 204, 404, 409, 503]);
  const denied = await listDenied('pipeline');
  expect(denied).toContain('POST /api/v1/deployments/{id}/runs kept: 403');
  expect(denied).toEqual(await listDenied('on-call'));

  const asPipeline = (request: string, body?: object) => send(null, request, body, 'pipeline');
  const copy = { engine, restore: { database: 'kept', backup: 'nightly' } };
  const ids = resources.names['dead-letters'];
  for (const { status, body } of [
    await asPipeline('PUT deployments/new.taken-1', { image }),
    await asPipeline('PUT databases/copy', copy),
    await asPipeline('POST databases/kept/operations', { type: 'halt' }),
    await asPipeline('POST deployments/kept/restart?acceptRisk=all'),
  ])
    expect([status, body.detail]).toEqual([403, expect.stringContaining('it is occupied')]);
  const { body } = await asPipeline('POST dead-letters/replay', { ids });
  expect(body).toMatchObject({ replayed: 0, rejected: 1 });
  expect(await attempt(null, 'PUT deployments/new.taken-1', { image })).toBe(202);
});

it('lets a deployer delete deployments in an open preview, but no data', async () => {
  await addPool('pruned');
  const preview = await open('pruned/one');
  const { name, names } = await create('pruned-1');
  const paths = [`deployments/${name}`, `deployments/requests/${names.requests[0]}`];
  const asPipeline = (sent: Lent | null, request: string) =>
    attempt(sent, request, undefined, 'pipeline');
  const ofOwners = [
    ...paths.map((path) => `${path}?data=delete`),
    ...names.databases.map((id) => `databases/${id}`),
    'secrets/pruned-1/shop',
  ];
  for (const sent of [preview, null]) {
    for (const path of ofOwners)
      expect(await asPipeline(sent, `DELETE ${path}`), `${path} needs an owner`).toBe(403);
    for (const path of paths) {
      expect(await attempt(sent, `DELETE ${path}`, undefined, 'on-call')).toBe(403);
      expect(await asPipeline(sent, `DELETE ${path}`)).toBe(202);
      await finishOldestRevision(api, name, { kind: 'failure' });
    }
  }

  // An owner's deletion of the data has failed. A deployer can only repeat it without the data.
  await send(preview, `DELETE deployments/${name}?data=delete`);
  await finishOldestRevision(api, name, { kind: 'failure', deadLetter: true });
  const [{ id }] = (await send(preview, 'GET dead-letters')).body.items;
  expect(await asPipeline(preview, `POST dead-letters/${id}/replay`)).toBe(403);
  const several = await send(preview, 'POST dead-letters/replay', { ids: [id] }, 'pipeline');
  expect(several.body).toMatchObject({ replayed: 0, rejected: 1 });
  expect(await asPipeline(preview, `DELETE deployments/${name}`)).toBe(202);
  const where = { identifier: name, status: 'OPEN' };
  expect(await postgres.prisma.revision.findMany({ where, select: { patch: true } })).toEqual([
    { patch: {} },
  ]);
});

it("doesn't let a deployer delete a deployment anywhere else", async () => {
  await addPool('fenced', 3);
  const [own, other] = [await open('fenced/own'), await open('fenced/other')];
  const tryToDelete = async ({ name, names }: Resources, sent: Lent | null) => {
    const paths = [`deployments/${name}`, `deployments/requests/${names.requests[0]}`];
    const calls = paths.map((path) => attempt(sent, `DELETE ${path}`, undefined, 'pipeline'));
    return [...new Set(await Promise.all(calls))];
  };
  const inProduction = await create('prod', 'fenced');
  const inOccupied = await create('fenced-3');
  for (const resources of [inProduction, inOccupied]) {
    expect(await tryToDelete(resources, null)).toEqual([403]);
    expect(await tryToDelete(resources, own)).toEqual([404]);
  }
  const inOther = await create(other.namespace);
  expect(await tryToDelete(inOther, own)).toEqual([404]);
  // An expired preview gets the same state.
  await close(other);
  expect(await tryToDelete(inOther, null)).toEqual([403]);
  expect(await tryToDelete(inOther, other)).toEqual([410]);

  // A request in the preview has the ID of production's request as its key.
  const headers = { 'x-request-id': inProduction.names.requests[0] ?? '' };
  const decoy = `/api/v1/deployments/decoy.${own.namespace}`;
  await api.call('pipeline', 'PUT', decoy, { body: { image }, headers });
  expect(await tryToDelete(inProduction, null)).toEqual([403]);
  await tryToDelete(inProduction, own);
  const { body } = await send(null, `GET deployments/requests/${inProduction.names.requests[0]}`);
  expect(body).toMatchObject({ namespace: 'prod', type: 'CREATE' });
});

it('leaves no history for the next preview, but keeps that from before the lending', async () => {
  await addPool('past');
  const older = await create('past-1', 'older');
  await remove(older);
  const first = await open('past/one');
  const resources = await create('past-1');
  await remove(resources);
  await release(first);

  const preview = await open('past/two');
  const tried = routes.filter(hasId).filter((route) => !/^PUT |adopt$/.test(route));
  expect(await findExceptions(tried, resources, { preview }, [404])).toEqual([]);
  // It has the same names and idempotency keys.
  const { name } = await create('past-1');
  expect((await send(preview, `GET deployments/${name}/history`)).body.items).toHaveLength(1);
  expect(await attempt(preview, `POST deployments/${name}/rollback`, { revision: 1 })).toBe(404);
  expect(await attempt(null, `GET deployments/requests/${older.names.requests[0]}`)).toBe(200);
  expect(await attempt(null, `GET databases/${older.names.databases[1]}`)).toBe(200);
});

it("keeps a preview off another one's hosts, until that is cleaned up", async () => {
  await addPool('hosts', 2);
  const first = await open('hosts/one');
  const deploy = ({ namespace }: Lent, label: string, path = '/') =>
    attempt(null, `PUT deployments/web.${namespace}`, {
      image,
      service: { ports: [{ port: 80 }] },
      ingress: { host: `${label}.hosts.test`, path },
    });
  expect(await deploy(first, 'api-one')).toBe(202);
  const second = await open('hosts/api-one');
  expect(await deploy(first, 'api-one', '/new')).toBe(422);
  expect(await deploy(second, 'api-one', '/other')).toBe(422);
  await finishOldestRevision(api, 'web.hosts-1');
  expect((await send(first, 'GET previews')).body.items).toMatchObject([
    { host: 'one.hosts.test', url: 'https://api-one.hosts.test/' },
  ]);

  await send(first, 'DELETE deployments/web.hosts-1');
  await finishOldestRevision(api, 'web.hosts-1');
  await release(first);
  expect(await deploy(second, 'api-one')).toBe(202);
});

/** What the gauges of the API and the reconciler count. */
async function readAlertCounts(): Promise<Record<string, number>> {
  const settled = await createReconcilerStore(postgres).listSettled(null, 100);
  return {
    deadLetters: await api.deadLetters.countOpen(),
    overdue: await api.databases.countOverdue(),
    archives: await api.databases.countArchiveFailures(),
    disks: await api.databases.countFillingDisks(),
    revisions: (await api.status.readStalledRevisions()).count,
    operations: (await api.databases.readStalledOperations()).count,
    reconciled: settled.filter(({ isPreview }) => !isPreview).length,
  };
}

/** Adds one to each of these counts. */
async function breakEverything(namespace: string): Promise<void> {
  const { prisma } = postgres;
  const [id = ''] = (await create(namespace)).names.operations;
  const overdue = { startedAt: new Date(0), deadline: new Date(0) };
  await prisma.databaseOperation.update({ where: { id }, data: overdue });
  await send(null, `PUT deployments/stalled.${namespace}`, { image });
  const { database } = (await send(null, `PUT databases/full.${namespace}`, { engine })).body;
  await finishOldestOperation(api, database.resourceName, 'done', 'cloudnative-pg');
  const data = { healthReason: fullDiskReasons[0] ?? '', archivingFailsSince: new Date(0) };
  await prisma.database.update({ where: { id: database.id }, data });
}

it('leaves a broken preview out of alerts and the status, but not an occupied namespace', async () => {
  await addPool('broken', 2);
  const preview = await open('broken/one');
  const before = await readAlertCounts();
  await breakEverything('broken-1');
  await breakEverything('broken-2');
  for (const [name, count] of Object.entries(await readAlertCounts()))
    expect.soft(count - 1, name).toBe(before[name]);

  const headers = { authorization: `Bearer ${token}` };
  const listBroken = ({ body }: Response) => [...new Set(JSON.stringify(body).match(/broken-\d/g))];
  const unselected = [
    () => api.call(null, 'GET', '/metrics/problems', { headers }),
    () => send(null, 'GET overview?team=shop'),
    () => send(null, 'GET overview', undefined, 'root'),
  ];
  for (const read of unselected)
    await eventually(async () => expect(listBroken(await read())).toEqual(['broken-2']));
  expect(listBroken(await send(preview, 'GET overview'))).toEqual(['broken-1']);
  expect(listBroken(await send(null, 'GET overview?namespace=broken-1'))).toEqual(['broken-1']);
});
