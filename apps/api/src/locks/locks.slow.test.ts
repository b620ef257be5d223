/** Tests against real nodes: three in the region `east`, and one in `west`. */
import { readFileSync } from 'node:fs';
import { nodeClients } from '@windlass/lock-client/testing';
import { LockScope } from '@windlass/proto/lock/v1';
import { eventually, type LockmgrRegions, startRegions } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';

vi.setConfig({ testTimeout: 240_000, hookTimeout: 240_000 });

const adminToken = 'a-token-of-operators';
/** On a busy machine, elections take long, and leaders change. */
const patiently = { deadlineMs: 75_000 };
const soon = { deadlineMs: 5_000 };
const forceRelease = '/api/v1/locks/force-release';
const longestUser = 'ü'.repeat(127);

let regions: LockmgrRegions<'east' | 'west'>;
let clients: ReturnType<typeof nodeClients>;
let api: TestApi;
/** The only node in LOCKS_ADDRESS. */
let address: string;

beforeAll(async () => {
  regions = await startRegions({ sizes: { east: 3, west: 1 }, env: { ADMIN_TOKEN: adminToken } });
  address = regions.clusters.east.addresses[1] ?? '';
  clients = nodeClients(address);
  api = await startTestApi({
    nats: null,
    env: { LOCKS_ADDRESS: address, LOCKS_TOKEN: adminToken, ADMIN_USERS: `root,${longestUser}` },
  });
});
afterAll(async () => {
  clients.close();
  await api.stop();
  await regions.stop();
});

async function otherApi(env: Readonly<Record<string, string>>): Promise<TestApi> {
  const other = await startTestApi({ nats: null, databaseUrl: api.databaseUrl, env });
  onTestFinished(other.stop);
  return other;
}

/** Opens a session, and requests the lock. `granted` is its token. */
async function acquire(clientName: string, key: string, scope: LockScope = LockScope.REGIONAL) {
  const { locks } = clients;
  const open = () => locks.openSession({ clientName, ttlMs: 300_000, scope }, soon);
  const { sessionId } = await eventually(open, patiently);
  const request = { sessionId, sequence: 1n, acquire: { key, scope, waitMs: 200_000 } };
  const granted = eventually(() => locks.acquire(request, patiently), patiently);
  return { sessionId, granted: granted.then(({ grant }) => Number(grant?.token)) };
}

/** Waits until a viewer gets a matching response. */
async function shown(path: string, expected: object, at = api) {
  const { body } = await eventually(async () => {
    const response = await at.call('viewer', 'GET', `/api/v1/locks${path}`);
    expect(response.body).toMatchObject(expected);
    return response;
  }, patiently);
  return body;
}

/** Retries during an election. */
function release(body: object, at = api) {
  return eventually(async () => {
    const response = await at.call('root', 'POST', forceRelease, {
      body: { scope: 'REGIONAL', reason: 'it hangs', ...body },
    });
    expect(response.body.detail ?? '').not.toMatch(/locks are unavailable|did not respond/);
    return response;
  }, patiently);
}

async function readAuditEntries(key: string): Promise<readonly string[]> {
  const { items } = (await api.call('root', 'GET', '/api/v1/audit')).body;
  return items
    .filter(({ target }: Record<string, string>) => target === key)
    .map(({ userId, action, outcome }: Record<string, string>) => `${userId} ${action} ${outcome}`);
}

it('lets viewers and admins read, and only admins force-release', async () => {
  const body = { scope: 'REGIONAL', key: 'free', token: 1, reason: 'it hangs' };
  const fetchStatuses = async (user: string) => [
    (await api.call(user, 'GET', '/api/v1/locks')).status,
    (await api.call(user, 'GET', '/api/v1/locks/cluster')).status,
    (await api.call(user, 'POST', forceRelease, { body })).status,
  ];
  expect(await fetchStatuses('alice')).toEqual([403, 403, 403]);
  await eventually(
    async () => expect(await fetchStatuses('viewer')).toEqual([200, 200, 403]),
    patiently,
  );
  await eventually(
    async () => expect(await fetchStatuses('root')).toEqual([200, 200, 409]),
    patiently,
  );
});

it('gives members no access, because any client could use their keys', async () => {
  await api.setTeams([{ namespace: 'shop', team: 'shop', users: ['ada'] }]);
  const key = 'shop/a';
  const token = await (await acquire('web', key)).granted;
  const body = { scope: 'REGIONAL', key, token, reason: 'it hangs' };
  const denial = { status: 403, detail: expect.stringContaining('clientAuth') };
  expect((await api.call('ada', 'GET', '/api/v1/locks')).body).toMatchObject(denial);
  expect((await api.call('ada', 'POST', forceRelease, { body })).body).toMatchObject(denial);
  expect((await api.call('ada', 'GET', '/api/v1/why/shop%2Fa')).status).toBe(404);
  expect((await api.call('ada', 'GET', '/api/v1/me')).body.canListLocks).toBe(false);
  expect((await release(body)).status).toBe(200);
  const { items } = (await api.call('ada', 'GET', '/api/v1/audit')).body;
  expect(items).not.toContainEqual(expect.objectContaining({ userId: 'root' }));
});

it('shows holder and queue, and a force-release grants the lock to the next waiter', async () => {
  const key = 'invoice-42';
  const holder = await acquire('billing-7', key);
  const token = await holder.granted;
  await (await acquire('billing-1', 'invoice-1')).granted;
  const waiter = await acquire('billing-2', key);
  const holders = [{ clientName: 'billing-7', token, heldFor: expect.any(String) }];
  const waiters = [{ clientName: 'billing-2' }];
  const page = await shown('?waited=true&limit=1', { items: [{ key, holders, waiters }] });
  expect(JSON.stringify(page)).not.toMatch(new RegExp(`${holder.sessionId}|${waiter.sessionId}`));
  const path = '?prefix=invoice&limit=1';
  const { nextCursor } = await shown(path, { items: [{ key: 'invoice-1' }] });
  const second = `${path}&cursor=${nextCursor}`;
  await shown(second, { items: [{ key, holders }] });
  await shown('?cursor=*', { code: 'invalid-cursor' });

  expect((await release({ key, token })).body).toEqual({ summary: `Released ${key} #${token}.` });
  const { body } = await api.call('viewer', 'GET', `/api/v1/locks${second}`);
  expect(body.items?.[0].holders[0].token).not.toBe(token);
  expect((await api.call('viewer', 'GET', '/api/v1/audit?limit=1')).body.items).toMatchObject([
    { userId: 'root', target: key, outcome: 'accepted', detail: `REGIONAL #${token}: it hangs` },
  ]);
  const logs = () =>
    regions.clusters.east.nodes.map(({ logFile }) => readFileSync(logFile, 'utf8'));
  await eventually(() => logs().join().includes('root: it hangs'), patiently);

  // A retry doesn't hit the next holder, and isn't recorded as a second release.
  expect((await release({ key, token })).status).toBe(409);
  expect((await readAuditEntries(key)).filter((entry) => entry.endsWith('accepted'))).toHaveLength(
    1,
  );
  await shown(second, { items: [{ holders: [{ token: await waiter.granted }] }] });
});

it('passes the longest user ID and reason to the lock manager', async () => {
  const token = await (await acquire('billing-7', 'long')).granted;
  const body = { scope: 'REGIONAL', key: 'long', token, reason: 'x'.repeat(750) };
  expect((await api.call(longestUser, 'POST', forceRelease, { body })).status).toBe(200);
});

it('releases nothing without the exact token of a current hold', async () => {
  const key = 'exact';
  const { sessionId, granted } = await acquire('billing-7', key);
  const token = await granted;
  const invalid = [{ token: 0 }, { token: 2 ** 53 }, {}, { token, reason: 'ü'.repeat(400) }];
  for (const body of invalid) expect((await release({ key, ...body })).status).toBe(400);
  await eventually(() => clients.locks.closeSession({ sessionId }, soon), patiently);
  expect((await release({ key, token })).body).toMatchObject({
    status: 409,
    detail: expect.stringContaining('It was already released'),
  });
  await eventually(async () =>
    (await readAuditEntries(key)).includes('root lock.force-release conflict'),
  );
});

it('keeps GLOBAL locks separate, and shows the regions', async () => {
  const token = await (await acquire('migrator', 'schema', LockScope.GLOBAL)).granted;
  await shown('?scope=GLOBAL', { items: [{ key: 'schema', holders: [{ token }] }] });
  await shown('?prefix=schema', { items: [] });
  expect((await release({ scope: 'GLOBAL', key: 'schema', token })).status).toBe(200);
  await shown('/cluster?scope=GLOBAL', {
    summary: '2 of 2 regions are up. Any failure would lose the quorum.',
    nodes: Array.from({ length: 4 }, () => ({ entriesBehind: 0 })),
    regions: ['east', 'west'].map((name) => ({ name, summary: 'available' })),
  });
});

it('names the setting that is missing or wrong, and is ready without a lock manager', async () => {
  const withWrongToken = await otherApi({ LOCKS_ADDRESS: address, LOCKS_TOKEN: `${adminToken}!` });
  const token = await (await acquire('billing-7', 'denied')).granted;
  const { body } = await release({ key: 'denied', token }, withWrongToken);
  expect(body.detail).toContain('the lock manager rejected LOCKS_TOKEN');
  expect(await readAuditEntries('denied')).toEqual([
    'root lock.force-release unavailable',
    'root lock.force-release accepted',
  ]);
  await shown('', { detail: expect.stringContaining('Set LOCKS_ADDRESS') }, await otherApi({}));
  const lonely = await otherApi({ LOCKS_ADDRESS: '127.0.0.1:1' });
  await shown('/cluster', { detail: 'The lock manager is unreachable at 127.0.0.1:1.' }, lonely);
  await eventually(async () => (await lonely.call(null, 'GET', '/ready')).status === 200);
});

it('reports which nodes are up, even if the seed node hangs or there is no leader', async () => {
  const [first, configured] = regions.clusters.east.nodes;
  await shown('/cluster', {
    summary: '3 of 3 nodes are up. The cluster can tolerate 1 failure.',
    problems: [],
  });
  await configured?.pause();
  await shown('/cluster', {
    summary: '2 of 3 nodes are up. One more failure would lose the quorum.',
    problems: [{ name: 'lockmgr-1', state: 'node-lost' }],
  });
  await eventually(async () => {
    const { body } = await api.call('viewer', 'GET', '/api/v1/overview');
    expect(body.problems).toContainEqual(expect.objectContaining({ name: 'lockmgr-1' }));
  }, patiently);
  await shown('?prefix=invoice-1', { items: [{ key: 'invoice-1' }] });
  await Promise.all([configured?.kill(), first?.kill()]);
  await shown('/cluster', {
    nodes: [{ state: 'lost' }, { state: 'lost' }, { name: 'lockmgr-2', state: 'waiting' }],
    problems: [{ severity: 'critical', state: 'no-leader' }],
  });
  await shown('', { status: 503, detail: expect.stringContaining('1 of 3 nodes is up') });
});
