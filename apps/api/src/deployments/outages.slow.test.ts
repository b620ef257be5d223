/** A database of one team, and deployments of two teams. The tests build on each other. */
import type { Diagnosis } from '@windlass/diagnosis';
import { eventually, queryOnce } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import {
  finishOldestOperation,
  finishOldestRevision,
  showDeployment,
} from '../testing/worker-stand-in.ts';

const token = 'a-token-for-prometheus';
const crashing = {
  health: 'Degraded',
  healthReason: 'CrashLoopBackOff',
  readyReplicas: 0,
} as const;

let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ env: { METRICS_TOKEN: token }, nats: null });
  await api.setTeams([
    { namespace: 'shop', team: 'shop', users: ['ada'] },
    { namespace: 'blog', team: 'blog', users: ['bob'] },
  ]);
  const resourceName = await createDatabase();
  const url = { database: { name: 'orders', key: 'url' } };
  const web = await deploy('web', 'shop', url);
  const early = await deploy('early', 'shop', url);
  const feed = await deploy('feed', 'blog', { value: `${resourceName}.shop.svc:5432` });
  await deploy('worker', 'shop', url);
  await deploy('unrelated', 'shop', { value: `${resourceName}.example.com` });

  await showDeployment(api, early, { health: 'Progressing' });
  await sql(`UPDATE deployments SET unhealthy_since = now() - interval '1 h'`);
  await sql(`UPDATE databases SET health = 'unhealthy'`);
  for (const each of [web, early, feed]) await showDeployment(api, each, crashing);
});
afterAll(() => api.stop());

const sql = (statement: string) => queryOnce(api.databaseUrl, statement);

async function createDatabase(): Promise<string> {
  const body = { name: 'orders', namespace: 'shop', engine: 'postgres' };
  const { database } = (await api.call('ada', 'POST', '/api/v1/databases', { body })).body;
  await finishOldestOperation(api, database.resourceName);
  return database.resourceName;
}

async function deploy(name: string, namespace: string, variable: object) {
  const body = { namespace, image: 'shop:1', env: [{ name: 'DB', ...variable }] };
  const response = await api.call('root', 'PUT', `/api/v1/deployments/${name}`, { body });
  await finishOldestRevision(api, name);
  await showDeployment(api, response.body);
  return response.body;
}

async function why(user: string, name: string): Promise<Diagnosis> {
  return (await api.call(user, 'GET', `/api/v1/why/${name}`)).body.items[0];
}

it('names the database, unless the deployment was unhealthy first', async () => {
  expect((await why('ada', 'web')).dependency?.text).toMatch(
    /^web is failing, and its database orders has been down for .+ unlikely to help\.$/,
  );
  expect(await why('ada', 'early')).not.toHaveProperty('dependency');
});

it.each(['why/feed', 'overview'])('%s only names a database that the caller sees', async (path) => {
  const read = async (user: string) =>
    JSON.stringify((await api.call(user, 'GET', `/api/v1/${path}`)).body);
  await eventually(async () => {
    expect(await read('viewer')).toContain('feed is failing, and its database orders in shop');
  });
  expect(await read('bob')).not.toMatch(/orders|its database/i);
});

it.each([
  ['ada', 'early (failing), web (failing), worker'],
  ['viewer', 'early (failing), feed in blog (failing), web (failing), worker'],
])('lists the affected deployments that %s sees', async (user, names) => {
  expect((await why(user, 'orders')).causes).toContain(`This affects ${names}`);
});

it('only exports a cause within a team, and keeps all problems', () =>
  eventually(async () => {
    const { body } = await api.call(null, 'GET', '/metrics/problems', {
      headers: { authorization: `Bearer ${token}` },
    });
    expect(body).toContain('windlass_problems 4\n');
    expect(body.match(/^windlass_problem_cause.*/gm)).toEqual([
      'windlass_problem_cause{kind="deployment",name="web",namespace="shop",team="shop",severity="critical",database="orders"} 1',
    ]);
  }));

it('keeps the start of an outage when the health changes, and offers to resume', async () => {
  await sql(`UPDATE databases SET down_since = now() - interval '5 h';
             UPDATE databases SET health = 'unknown';
             UPDATE databases SET health = 'halted', spec = spec || '{"halted": true}'`);
  expect((await why('ada', 'web')).dependency?.text).toMatch(/down for 5 h.* \(it is halted\)/);
  expect(await why('ada', 'orders')).toMatchObject({
    severity: 'none',
    next: [{ action: 'resume' }],
  });
});

it('remembers an outage that has ended', async () => {
  await sql(`UPDATE databases SET health = 'healthy', spec = spec || '{"halted": false}'`);
  expect((await why('ada', 'web')).dependency?.text).toMatch(/was down for 5 h.*, until/);
  expect(await why('ada', 'orders')).not.toHaveProperty('dependants');
});

it("mentions a database's waits for locks to those who see it, and only for its users", async () => {
  const readAt = new Date().toISOString();
  const sessions = { connections: 5, connectionsMax: 100, oldestTransactionSeconds: 90 };
  const usage = {
    checkedAt: readAt,
    validMs: 3_600_000,
    storage: '10Gi',
    disk: null,
    activity: { readAt, ...sessions, hasLockWaits: true },
    exhaustedAt: null,
    problem: null,
  };
  await sql(`UPDATE databases SET usage = '${JSON.stringify(usage)}'`);
  const mentions = async (user: string, name: string) =>
    (await why(user, name)).causes.some((cause) => cause.includes('waiting for locks'));
  expect(await mentions('ada', 'worker')).toBe(true);
  expect(await mentions('ada', 'unrelated')).toBe(false);
  expect(await mentions('viewer', 'feed')).toBe(true);
  expect(await mentions('bob', 'feed')).toBe(false);
});

it('tells a deleted database from a new one with its name', async () => {
  await sql(`UPDATE databases SET status = 'gone'`);
  await createDatabase();
  await sql(`UPDATE databases SET health = 'unhealthy'`);
  expect((await why('ada', 'worker')).causes.join()).toContain('(it was deleted)');
  expect(await why('ada', 'orders')).not.toHaveProperty('dependants');
});
