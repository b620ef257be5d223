/** Tests against two regions that enforce tenants, and against a node with mutual TLS. */
import { join } from 'node:path';
import { nodeClients } from '@windlass/lock-client/testing';
import { LockScope } from '@windlass/proto/lock/v1';
import {
  eventually,
  type LockmgrRegions,
  startLockmgr,
  startRegions,
  startTokenIssuer,
  temporaryFolder,
  writeCertificates,
} from '@windlass/testkit';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 240_000 });

const adminToken = 'a-token-of-operators';
const patiently = { deadlineMs: 45_000 };
const issuer = await startTokenIssuer();
/** More than the API reads for one page. They sort between `shop-staging/` and `shop/`. */
const previews = Array.from({ length: 25 }, (_, index) => `shop-t${index + 10}`);
const shopKeys = ['shop-staging/a', 'shop-t28/a', 'shop-t29/a', 'shop/', 'shop/a', 'shop/b'];
const tokens = new Map<string, number>();
const sessionIds: bigint[] = [];

let regions: LockmgrRegions<'east' | 'west'>;
let clients: ReturnType<typeof nodeClients>;
let api: TestApi;
let address: string;

beforeAll(async () => {
  const env = {
    ...issuer.env,
    ADMIN_TOKEN: adminToken,
    CLIENT_AUTH_READERS: 'windlass',
    CLIENT_AUTH_GLOBAL_TENANTS: 'east/shop,*/blog,west/shop-staging',
  };
  regions = await startRegions({ sizes: { east: 1, west: 1 }, env });
  address = regions.clusters.east.addresses[0] ?? '';
  clients = nodeClients(address);
  api = await startTestApi({
    nats: null,
    env: { LOCKS_ADDRESS: address, LOCKS_TOKEN: adminToken },
  });
  await api.setTeams([
    ...['shop', 'shop-staging', ...previews].map((namespace) => ({
      namespace,
      team: 'shop',
      users: namespace === 'shop' ? ['ada', 'grace'] : ['ada'],
    })),
    { namespace: 'blog', team: 'blog', users: ['linus'] },
  ]);
  for (const key of [...shopKeys, 'blog/a', 'default/a', 'shopping/a']) await acquire(key);
  for (const key of ['shop/g', 'blog/g']) await acquire(key, LockScope.GLOBAL);
  // In west, this namespace belongs to another team.
  const west = nodeClients(regions.clusters.west.addresses[0] ?? '');
  await acquire('shop-staging/g', LockScope.GLOBAL, west).finally(west.close);
  for (const key of ['shop/a', 'blog/a']) acquire(key).catch(() => undefined);
  await eventually(async () => (await listKeys('root', 'waited=true')).length === 2, patiently);
});
afterAll(async () => {
  clients.close();
  await api.stop();
  await regions.stop();
  await issuer.stop();
});

async function acquire(key: string, scope: LockScope = LockScope.REGIONAL, { locks } = clients) {
  const metadata = { authorization: `Bearer ${await issuer.issue(key.split('/')[0] ?? '')}` };
  const session = { clientName: 'web', ttlMs: 300_000, scope };
  const open = () => locks.openSession(session, { deadlineMs: 5_000, metadata });
  const { sessionId } = await eventually(open, patiently);
  sessionIds.push(sessionId);
  const request = { sessionId, sequence: 1n, acquire: { key, scope, waitMs: 200_000 } };
  const { grant } = await locks.acquire(request, { deadlineMs: 200_000, metadata });
  tokens.set(key, Number(grant?.token));
}

async function otherApi(env: Readonly<Record<string, string>>): Promise<TestApi> {
  const other = await startTestApi({ nats: null, databaseUrl: api.databaseUrl, env });
  onTestFinished(other.stop);
  return other;
}

/** Retries during an election, and while the API's limit of pages is reached. */
async function call(user: string, path: string, body?: object, at = api) {
  const answered = await eventually(async () => {
    const response = await at.call(user, body ? 'POST' : 'GET', `/api/v1${path}`, { body });
    expect(response.body.detail ?? '').not.toMatch(/unavailable|unreachable|different pages/);
    return response;
  }, patiently);
  return answered.body;
}

async function listKeys(user: string, query = '', at = api): Promise<string[]> {
  const keys: string[] = [];
  for (let cursor = ''; ;) {
    const page = await call(user, `/locks?${query}${cursor}`, undefined, at);
    keys.push(...page.items.map(({ key }: { key: string }) => key));
    if (page.nextCursor === null) return keys;
    cursor = `&cursor=${page.nextCursor}`;
  }
}

function release(user: string, key: string, scope = 'REGIONAL', at = api) {
  const body = { scope, key, token: tokens.get(key) ?? 1, reason: 'it hangs' };
  return call(user, '/locks/force-release', body, at);
}

it("lists the locks of a member's namespaces, sorted and paged", async () => {
  // The same request, while the first response is cached.
  expect(await listKeys('root')).toHaveLength(9);
  expect(await listKeys('linus')).toEqual(['blog/a']);
  expect(await listKeys('grace')).toEqual(shopKeys.slice(3));
  for (const query of ['', 'limit=1', 'limit=2', 'prefix=shop']) {
    expect(await listKeys('ada', query)).toEqual(shopKeys);
  }
  expect((await call('ada', '/locks?limit=2')).items).toHaveLength(2);
  expect(await listKeys('grace', 'prefix=shop')).toEqual(shopKeys.slice(3));
  expect(await listKeys('ada', 'prefix=shop/b')).toEqual(['shop/b']);
  expect(await listKeys('ada', 'waited=true')).toEqual(['shop/a']);
  expect(await listKeys('ada', 'scope=GLOBAL')).toEqual(['shop/g']);
  const forged = await call('grace', `/locks?cursor=${Buffer.from('blog/').toString('base64url')}`);
  expect(forged.items).toMatchObject(shopKeys.slice(3).map((key) => ({ key })));
  for (const path of ['?prefix=shop-staging/', '?prefix=default/', '/cluster']) {
    expect(await call('grace', `/locks${path}`)).toMatchObject({ status: 403 });
  }
  expect(await call('nobody', '/locks')).toMatchObject({ status: 403 });
  expect(await call('ada', '/me')).toMatchObject({ canListLocks: true });
  expect(await call('nobody', '/me')).toMatchObject({ canListLocks: false });
});

it('shows identities, but no session IDs, and nothing of other teams', async () => {
  const client = { clientName: 'web', identity: 'oidc:shop-app' };
  const page = await call('ada', '/locks?prefix=shop/a');
  expect(page.items).toMatchObject([{ holders: [client], waiters: [client] }]);
  const why = await call('ada', '/why/shop%2Fa');
  expect(why.items).toMatchObject([
    {
      summary: expect.stringContaining('Held by web (oidc:shop-app) #'),
      causes: ['Next in the queue: web (oidc:shop-app)'],
    },
  ]);
  expect(JSON.stringify([page, why])).not.toMatch(new RegExp(sessionIds.join('|')));
  for (const key of ['blog%2Fa', 'blog%2Fg', 'shopping%2Fa', 'shop-staging%2Fg']) {
    expect(await call('ada', `/why/${key}`)).toMatchObject({ status: 404 });
  }
  expect(JSON.stringify(await call('root', '/overview'))).toContain('longest contended: shop/a');
  expect(JSON.stringify(await call('linus', '/overview'))).not.toContain('shop/');
});

it('says what to set if the API may not read, or may only read', async () => {
  const connect = async (tenant: string | null) =>
    otherApi({ LOCKS_ADDRESS: address, LOCKS_TOKEN: tenant ? await issuer.issue(tenant) : '' });
  const advice = /LOCKS_TOKEN.*clientAuth.readers/;
  for (const denied of [await connect(null), await connect('other')]) {
    for (const path of ['/locks', '/why/shop%2Fa']) {
      const expected = { status: 403, detail: expect.stringMatching(advice) };
      expect(await call('root', path, undefined, denied)).toMatchObject(expected);
    }
    const overview = await call('root', '/overview', undefined, denied);
    expect(JSON.stringify(overview)).toMatch(advice);
    expect(overview.problems).not.toContainEqual(expect.objectContaining({ name: 'lock manager' }));
    expect((await release('root', 'shop/a', 'REGIONAL', denied)).detail).toContain('ADMIN_TOKEN');
  }
  const reader = await connect('windlass');
  expect(await listKeys('linus', '', reader)).toEqual(['blog/a']);
  expect((await release('root', 'default/a', 'REGIONAL', reader)).detail).toContain('ADMIN_TOKEN');
});

it("lets members release their own locks, and shows the team's releases in its audit trail", async () => {
  const denial = {
    status: 403,
    detail: 'You only have access to locks whose key starts with shop/.',
  };
  for (const key of ['blog/a', 'blog/free', 'shop-staging/a', 'shop']) {
    expect(await release('grace', key)).toMatchObject(denial);
  }
  expect(await release('grace', 'blog/g', 'GLOBAL')).toMatchObject(denial);
  expect(await listKeys('grace')).toContain('shop/b');
  expect((await release('grace', 'shop/b')).summary).toContain('Released');
  expect(await listKeys('grace')).not.toContain('shop/b');
  expect((await release('grace', 'shop/g', 'GLOBAL')).summary).toContain('Released');
  await release('root', 'shop/');
  expect((await call('ada', '/audit?limit=3')).items).toMatchObject(
    ['shop/', 'shop/g', 'shop/b'].map((target) => ({ target, namespace: 'shop' })),
  );
  expect(JSON.stringify(await call('linus', '/audit'))).not.toContain('shop');
  expect(await release('ada', 'shop-staging/g', 'GLOBAL')).toMatchObject(denial);
});

it('connects with a client certificate, and names its settings if it is missing', async () => {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const file = (name: string) => join(folder.path, 'tls', name);
  await writeCertificates(file(''), {
    servers: ['node'],
    clients: { api: { user: 'api', group: 'windlass' } },
  });
  const cluster = await startLockmgr({
    nodes: 1,
    env: {
      ...issuer.env,
      ADMIN_TOKEN: adminToken,
      GRPC_TLS_CERT_FILE: file('node.crt'),
      GRPC_TLS_KEY_FILE: file('node.key'),
      GRPC_TLS_CA_FILE: file('ca.crt'),
      GRPC_TLS_CLIENT_CERTIFICATES: 'true',
    },
  });
  onTestFinished(cluster.stop);
  const env = {
    LOCKS_ADDRESS: cluster.addresses.join(),
    LOCKS_TOKEN: adminToken,
    LOCKS_CA_FILE: file('ca.crt'),
  };
  const withCertificate = { ...env, LOCKS_CERT_FILE: file('api.crt') };
  await expect(otherApi(withCertificate)).rejects.toThrow('LOCKS_KEY_FILE must be set together');
  const mutual = await otherApi({ ...withCertificate, LOCKS_KEY_FILE: file('api.key') });
  expect(await listKeys('ada', '', mutual)).toEqual([]);
  // Without a status, members get nothing.
  const { body } = await (await otherApi(env)).call('ada', 'GET', '/api/v1/locks');
  expect(body).toMatchObject({ status: 503, detail: expect.stringContaining('LOCKS_CERT_FILE') });
});
