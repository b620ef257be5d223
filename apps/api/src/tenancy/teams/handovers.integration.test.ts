/** What a team sees of the time before it got its namespace. Each test has its own namespace. */
import { required } from '@windlass/base';
import { queryOnce } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { lendNamespace } from '../../testing/previews.ts';
import type { TestTeam } from '../../testing/teams.ts';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';
import {
  finishOldestOperation,
  finishOldestRevision,
  hideDeployment,
  showDeployment,
} from '../../testing/worker-stand-in.ts';

let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({ nats: null });
});
afterAll(() => api.stop());

const image = 'nginx:1.27';
const engine = 'postgres';
const env = [
  { name: 'PASSWORD', value: 'hunter2' },
  { name: 'KEY', valueFrom: { secretKeyRef: { name: 'keys', key: 'key' } } },
];

/** @param request such as `GET deployments/web` */
function send(user: string, request: string, body?: object) {
  const [method = '', path = ''] = request.split(' ');
  return api.call(user, method, `/api/v1/${path}`, { body });
}

/** Gives the namespace to Ada. She runs a deployment with a dead letter, and a database. */
async function createResources(namespace: string, team: Partial<TestTeam> = {}) {
  await api.setTeams([{ namespace, team: namespace, users: ['ada'], uid: 'first', ...team }]);
  const name = `web.${namespace}`;
  const { body: request } = await send('ada', `PUT deployments/${name}`, { image, env });
  await finishOldestRevision(api, name);
  await showDeployment(api, request);
  await send('ada', `PUT deployments/${name}`, { image: 'nginx:broken', env });
  await finishOldestRevision(api, name, { kind: 'failure', deadLetter: true });
  const [letter] = (await send('ada', 'GET dead-letters')).body.items;
  const { body } = await send('ada', `PUT databases/orders.${namespace}`, { engine });
  const { database, operations } = body;
  await finishOldestOperation(api, database.resourceName);
  const paths = [
    `deployments/${name}/history`,
    `deployments/requests/${request.id}`,
    `dead-letters/${letter.id}`,
    `databases/${database.id}`,
    `databases/${database.id}/operations`,
    `operations/${operations[0].id}`,
  ];
  return { namespace, name, request, database, letter, paths };
}

type Resources = Awaited<ReturnType<typeof createResources>>;

/** Gives the namespace to Bob. The wait puts all that was written into an earlier millisecond. */
async function handOver({ namespace }: Resources, change: Partial<TestTeam>): Promise<void> {
  await queryOnce(api.databaseUrl, 'SELECT pg_sleep(0.002)');
  await api.setTeams([{ namespace, team: namespace, users: ['bob'], uid: 'first', ...change }]);
}

/** A namespace that is newer than all objects that a worker has seen. */
const recreated = { uid: 'second', createdAt: '2100-01-01T00:00:00Z' };

async function listReadable(user: string, { paths }: Resources): Promise<string[]> {
  const readable: string[] = [];
  for (const path of paths) {
    if ((await send(user, `GET ${path}`)).status === 200) readable.push(path);
  }
  return readable;
}

/** The lists in which Bob finds one of the resources. */
async function listMentions(): Promise<string[]> {
  const paths = [
    'deployments',
    'deployments/requests',
    'databases',
    'dead-letters',
    'audit',
    'overview',
  ];
  const texts = new Map<string, unknown>();
  for (const path of paths) texts.set(path, (await send('bob', `GET ${path}`)).body);
  return paths.filter((path) => /web\.|orders\./.test(JSON.stringify(texts.get(path))));
}

async function countEvents({ namespace }: Resources): Promise<number> {
  const scope = { userId: 'bob', teams: { own: [namespace], all: [namespace] } };
  return (await api.journal.readActivity(scope, {}, '0-0', 100)).items.length;
}

async function deleteResources(user: string, { name, database }: Resources): Promise<void> {
  await send(user, `DELETE deployments/${name}`);
  await finishOldestRevision(api, name);
  await send(user, `DELETE databases/${database.id}?data=delete`);
  await finishOldestOperation(api, database.resourceName);
}

it('hides what was deleted before the team got the namespace, except from admins', async () => {
  const resources = await createResources('sold');
  await deleteResources('ada', resources);
  expect(await listReadable('ada', resources)).toEqual(resources.paths);
  await handOver(resources, { uid: 'second' });

  expect(await listMentions()).toEqual([]);
  expect(await countEvents(resources)).toBe(0);
  expect(await listReadable('bob', resources)).toEqual([]);
  expect(await listReadable('root', resources)).toEqual(resources.paths);
  expect((await send('bob', 'PUT deployments/web.sold', { image })).status).toBe(202);
  expect((await send('bob', 'GET deployments/web.sold/history')).body.items).toHaveLength(1);
  const rollback = await send('bob', 'POST deployments/web.sold/rollback', { revision: 1 });
  expect(rollback.status).toBe(404);
});

it('hides what vanished with the earlier namespace, and lets only an admin free its name', async () => {
  const resources = await createResources('lost');
  const { name, request, database, letter } = resources;
  await hideDeployment(api, 'lost', name);
  await handOver(resources, recreated);

  expect(await listMentions()).toEqual([]);
  expect(await listReadable('bob', resources)).toEqual([]);
  expect(await api.secretUsers.find('lost', 'keys')).toEqual([]);
  for (const [attempt, body] of [
    [`GET deployments/${name}`],
    [`POST deployments/${name}/rollback`, { revision: 1 }],
    [`POST deployments/${name}/restart`, {}],
    [`PATCH deployments/requests/${request.id}`, { replicas: 2 }],
    [`POST dead-letters/${letter.id}/replay`, {}],
    [`POST databases/${database.id}/recreate`, {}],
  ] as const) {
    const { status } = await send('bob', attempt, body);
    expect({ attempt, status }).toEqual({ attempt, status: 404 });
  }
  for (const [attempt, body] of [
    [`PUT deployments/${name}`, { image }],
    ['POST deployments/requests/create', { identifier: 'web', namespace: 'lost', image }],
    ['PUT databases/orders.lost', { engine }],
  ] as const) {
    expect((await send('bob', attempt, body)).body.detail).toContain('Ask an admin to delete it');
  }

  await deleteResources('root', resources);
  expect(await listReadable('bob', resources)).toEqual([]);
  expect((await send('bob', `PUT deployments/${name}`, { image })).status).toBe(202);
  expect((await send('bob', 'PUT databases/orders.lost', { engine })).status).toBe(202);
});

it("hides them before a worker has noticed that they're missing, until they run again", async () => {
  const resources = await createResources('quick');
  await handOver(resources, recreated);
  // A late observation of the old object.
  await showDeployment(api, resources.request);
  expect(await listReadable('bob', resources)).toEqual([]);

  await showDeployment(api, resources.request, { uid: 'new' });
  await queryOnce(
    api.databaseUrl,
    "UPDATE databases SET resource_version = 7 WHERE namespace = 'quick'",
  );
  expect(await listReadable('bob', resources)).toEqual(resources.paths);
});

it('gives a team the history of the resources that run in its namespace', async () => {
  const resources = await createResources('moved');
  await handOver(resources, { team: 'other' });
  expect(await listReadable('bob', resources)).toEqual(resources.paths);
  const { items } = (await send('bob', 'GET audit?user=ada')).body;
  const targets = items.map(({ target }: { target: string }) => target);
  expect(new Set(targets)).toEqual(new Set(['orders.moved', 'web.moved']));
});

it('lets the same team rebuild a lost cluster from its records', async () => {
  const resources = await createResources('rebuilt');
  await hideDeployment(api, 'rebuilt', resources.name);
  await api.setTeams([]);
  await handOver(resources, { ...recreated, users: ['ada'] });
  expect(await listReadable('ada', resources)).toEqual(resources.paths);
  expect((await send('ada', 'PUT deployments/web.rebuilt', { image })).status).toBe(202);
});

it('hides from a preview what its predecessor has left by ending without a cleanup', async () => {
  const namespace = 'pr-1';
  const inPool = { hosts: ['*.pr.test'], pool: { name: 'pr', hours: 72 } };
  await api.setTeams([{ namespace, team: namespace, users: ['ada'], ...inPool }]);
  await lendNamespace(api, namespace, 'first');
  const resources = await createResources(namespace, inPool);
  await deleteResources('ada', resources);
  const lent = required(await api.previews.findPreview({ namespace }), 'the preview');
  await api.previews.releasePreview(lent, []);

  const { headers } = await lendNamespace(api, namespace, 'second');
  const read = (path: string) => api.call('ada', 'GET', `/api/v1/${path}`, { headers });
  for (const path of resources.paths) {
    expect({ path, status: (await read(path)).status }).toEqual({ path, status: 404 });
  }
  expect((await read('deployments/requests')).body.items).toEqual([]);
  expect(await listReadable('ada', resources)).toEqual(resources.paths);
});
