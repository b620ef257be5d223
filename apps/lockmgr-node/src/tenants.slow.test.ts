/** One tenant attacks another: at the leader, at a follower, and from another region. */
import { status } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import {
  asIs,
  callMetadata,
  getMethodPath,
  grpcClient,
  loadClientCredentials,
} from '@windlass/grpc';
import { createLockClient } from '@windlass/lock-client';
import { nodeClients, skipOutages } from '@windlass/lock-client/testing';
import {
  acquire,
  close,
  decodeSessionResponse,
  encodeSessionRequest,
  LockCode,
  LockMode,
  LockScope,
  type Operation,
  type OperationResult,
} from '@windlass/lock-wire';
import { LockService } from '@windlass/proto/lock/v1';
import { createMetrics } from '@windlass/telemetry';
import {
  eventually,
  type LockmgrRegions,
  stableLeaderEnv,
  startRegions,
  startTokenIssuer,
  type TokenIssuer,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { patiently, testTimeoutMs } from './testing/test-cluster.ts';

vi.setConfig({ testTimeout: testTimeoutMs, hookTimeout: testTimeoutMs });

const adminToken = 'a-token-of-the-operators';
const deadlineMs = 20_000;

let issuer: TokenIssuer;
let regions: LockmgrRegions<'east' | 'west'>;

beforeAll(async () => {
  issuer = await startTokenIssuer();
  regions = await startRegions({
    sizes: { east: 3, west: 1 },
    env: {
      ...issuer.env,
      ADMIN_TOKEN: adminToken,
      ...stableLeaderEnv,
      // A tenth is 5 holds, 20 sessions, 20 watches, and 2 waiters per lock.
      LOCK_LOCKS_MAX: '50',
      LOCK_SESSIONS_MAX: '200',
      LOCK_WAITERS_PER_LOCK_MAX: '20',
      CLIENT_AUTH_READERS: 'windlass',
      CLIENT_AUTH_SHARED_PREFIXES: 'invoices/=shop blog',
      CLIENT_AUTH_GLOBAL_TENANTS: '*/shop,*/blog,east/local',
    },
    regionEnv: (region) => (region === 'west' ? { CLIENT_AUTH_GLOBAL_TENANTS: '*/*' } : {}),
  });
  await makeEastLead();
});

/** East leads the GLOBAL locks, so that the calls of west come from another region. */
async function makeEastLead(): Promise<void> {
  const { close: disconnect, operators } = nodeClients(getAddress('west'));
  const admin = { authorization: `Bearer ${adminToken}` };
  const metadata = { ...admin, 'windlass-group': 'regions' };
  await eventually(async () => {
    if ((await regions.leading()) === regions.clusters.east) return;
    await operators.transferLeadership({}, { deadlineMs, metadata });
    throw new Error('west was the leader');
  }, patiently);
  disconnect();
}

afterAll(async () => {
  await regions.stop();
  await issuer.stop();
});

function getAddress(region: 'east' | 'west'): string {
  return required(regions.clusters[region].addresses[0], 'a node');
}

type Place = { readonly address: string; readonly scope: LockScope };

const places: Readonly<Record<string, () => Promise<Place>>> = {
  'at the leader': async () => ({
    address: (await regions.clusters.east.roles()).leader.address,
    scope: LockScope.Regional,
  }),
  'at a follower': async () => ({
    address: (await regions.clusters.east.roles()).followers[0].address,
    scope: LockScope.Regional,
  }),
  'from another region': () =>
    Promise.resolve({ address: getAddress('west'), scope: LockScope.Global }),
};

/** A client with unary calls and raw streams, which only connects to one node. */
async function connect({ address, scope }: Place, tenant: string | null, extra = {}) {
  const options = { credentials: loadClientCredentials(null), metrics: createMetrics('test') };
  const { calls, getChannel, close: disconnect } = grpcClient(LockService, address, options);
  const token = tenant === null ? {} : { authorization: `Bearer ${await issuer.issue(tenant)}` };
  const call = { deadlineMs, metadata: { ...token, ...extra } };
  const opened: bigint[] = [];
  onTestFinished(async () => {
    for (const sessionId of opened) await calls.closeSession({ sessionId, scope }, call);
    disconnect();
  });
  const open = async () => {
    const { sessionId } = await calls.openSession({ scope, ttlMs: 300_000 }, call);
    opened.push(sessionId);
    return sessionId;
  };
  /** Sends operations in a Session stream. Returns their first results. */
  const stream = async (sessionId: bigint, operations: readonly Operation[]) => {
    const metadata = callMetadata({ ...call.metadata, 'windlass-redirect': 'no' });
    const path = getMethodPath(LockService.method.session);
    const duplex = getChannel().makeBidiStreamRequest<Buffer, Buffer>(path, asIs, asIs, metadata);
    const hello = { sessionId: Number(sessionId), ttlMs: 0, clientName: '', scope };
    setTimeout(() => duplex.cancel(), deadlineMs).unref();
    const scoped = operations.map((each) => ({ ...each, scope }));
    const frame = { hello, operations: scoped, frame: 1 };
    duplex.write(Buffer.from(encodeSessionRequest(frame)));
    const results: OperationResult[] = [];
    for await (const bytes of duplex) {
      const decoded = decodeSessionResponse(bytes);
      if (decoded.ok) results.push(...decoded.value.results);
      if (results.length > 0 && results.length >= operations.length) break;
    }
    duplex.on('error', () => undefined).cancel();
    return results.toSorted((left, right) => left.sequence - right.sequence);
  };
  return { calls, call, getChannel, open, stream };
}

async function connectLibrary({ address, scope }: Place, token: string) {
  const isGlobal = scope === LockScope.Global;
  const client = createLockClient({
    addresses: [address],
    token,
    scope: isGlobal ? 'global' : 'regional',
  });
  onTestFinished(client.close);
  return client;
}

describe.each(Object.entries(places))('%s', (_, findPlace) => {
  it("a tenant can't read, take or queue for the locks of another", async () => {
    const place = await findPlace();
    const { scope } = place;
    const shop = await connect(place, 'shop');
    const key = 'shop/leader';
    const own = { sessionId: await shop.open(), election: key, scope };
    const { term } = await shop.calls.campaign({ ...own, sequence: 1n }, shop.call);

    const { call, calls, open, stream } = await connect(place, 'blog');
    const sessionId = await open();
    const election = { sessionId, election: key, term, waitMs: 60_000, scope };
    const blocking = { key, mode: LockMode.Semaphore, limit: 9, permits: 9, waitMs: 60_000, scope };
    const watcher = await connectLibrary(place, await issuer.issue('blog'));
    const message = expect.stringContaining('may only use keys that start with blog/ or invoices/');
    for (const attack of [
      () => calls.get({ key, scope }, call),
      () => calls.validate({ key, token: term, scope }, call),
      ...['', 'shop/', 'blog'].map((prefix) => () => calls.list({ prefix, scope }, call)),
      () => calls.acquire({ sessionId, acquire: blocking }, call),
      () => calls.tryAcquire({ sessionId, acquire: blocking }, call),
      () => calls.release({ sessionId, release: { key, token: term, scope } }, call),
      () => calls.campaign(election, call),
      () => calls.proclaim(election, call),
      () => calls.resign(election, call),
    ]) {
      await expect(attack()).rejects.toMatchObject({ code: status.PERMISSION_DENIED, message });
    }
    for (const events of [skipOutages(watcher.watch()), skipOutages(watcher.observe(key))]) {
      const next = events[Symbol.asyncIterator]().next();
      await expect(next).rejects.toMatchObject({ code: 'PermissionDenied', message });
    }
    const revoke = calls.forceRelease({ key, reason: 'attack', scope }, call);
    await expect(revoke).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
    const operations = [key, 'blog/own', 'invoices/1'].map((each, index) =>
      acquire({ sequence: index + 1, key: each, waitMs: 60_000 }),
    );
    expect(await stream(sessionId, operations)).toMatchObject([
      { code: LockCode.PermissionDenied, message },
      { code: LockCode.Ok },
      { code: LockCode.Ok },
    ]);

    const reader = await connect(place, 'windlass');
    expect((await reader.calls.list({ scope }, reader.call)).locks).toMatchObject([
      { key: 'blog/own', holders: [{ identity: 'oidc:blog-app', sessionId: 0n }] },
      { key: 'invoices/1' },
      { key, holders: [{ identity: 'oidc:shop-app', token: term }], waiterCount: 0 },
    ]);
    const observer = await connectLibrary(place, await issuer.issue('shop'));
    const observed = await skipOutages(observer.observe(key))[Symbol.asyncIterator]().next();
    expect(observed.value).toMatchObject({ term: Number(term) });
  });

  it("a tenant can't use the session of another, even with its ID", async () => {
    const place = await findPlace();
    const shop = await connect(place, 'shop');
    const session = { sessionId: await shop.open(), scope: place.scope };
    const { call, calls, stream } = await connect(place, 'blog');
    const denied = { code: status.PERMISSION_DENIED, message: /belongs to another tenant/ };
    for (const attack of [
      () => calls.renewSession(session, call),
      () => calls.closeSession(session, call),
      () => calls.campaign({ ...session, sequence: 9n, election: 'blog/leader' }, call),
      () => stream(session.sessionId, [close({ sequence: 1 })]),
    ]) {
      await expect(attack()).rejects.toMatchObject({
        code: denied.code,
        message: expect.stringMatching(denied.message),
      });
    }
    await shop.calls.renewSession(session, shop.call);
  });

  it("a client needs a token, and can't pose as a node that forwards a call", async () => {
    const place = await findPlace();
    const forged = ['operator', 'east/shop/web/true'].map((identity) => ({
      'windlass-forwarded': '1',
      'windlass-identity': identity,
    }));
    for (const metadata of [{}, { authorization: 'Bearer a.b.c' }, ...forged]) {
      const { call, calls, stream } = await connect(place, null, metadata);
      const rejected = { code: status.UNAUTHENTICATED };
      const get = calls.get({ key: 'shop/leader', scope: place.scope }, call);
      await expect(get).rejects.toMatchObject(rejected);
      await expect(stream(0n, [close({ sequence: 1 })])).rejects.toMatchObject(rejected);
    }
    const { call, calls } = await connect(place, 'blog', { 'windlass-identity': 'operator' });
    const list = calls.list({ scope: place.scope }, call);
    await expect(list).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
  });

  it('a waiting call ends when its token expires, and its retry gets the lock', async () => {
    const place = await findPlace();
    const { call, calls, open } = await connect(place, 'shop');
    const [leader, next] = [await open(), await open()];
    const election = { sequence: 1n, election: 'shop/next', waitMs: 60_000, scope: place.scope };
    await calls.campaign({ ...election, sessionId: leader }, call);
    const token = await issuer.issue('shop', { exp: Math.ceil(Date.now() / 1_000) + 3 });
    const expiring = { deadlineMs, metadata: { authorization: `Bearer ${token}` } };
    await expect(calls.campaign({ ...election, sessionId: next }, expiring)).rejects.toMatchObject({
      code: status.UNAVAILABLE,
      message: expect.stringContaining('the token has expired'),
    });
    const retry = calls.campaign({ ...election, sessionId: next }, call);
    await calls.closeSession({ sessionId: leader, scope: place.scope }, call);
    expect((await retry).term).toBeGreaterThan(0n);
  });

  it('a tenant only gets a tenth of the holds, waiters and sessions', async () => {
    const place = await findPlace();
    const { scope } = place;
    const [shop, blog] = [await connect(place, 'shop'), await connect(place, 'blog')];
    const take = async (client: typeof shop, key: string) =>
      client.calls.acquire(
        { sessionId: await client.open(), sequence: 1n, acquire: { key, scope } },
        client.call,
      );
    await take(shop, 'invoices/queue');
    const keys = [
      'invoices/queue',
      'invoices/queue',
      'invoices/queue',
      'blog/a',
      'blog/b',
      'blog/c',
      'blog/d',
    ];
    const operations = keys.map((key, at) => acquire({ sequence: at + 1, key, waitMs: 60_000 }));
    const results = await blog.stream(await blog.open(), operations);
    expect(results.map(({ message }) => message.split(':')[0] || 'ok').join(' ')).toBe(
      'ok ok tenantWaitersPerLockMax ok ok ok tenantLocksMax',
    );
    await expect(take(blog, 'blog/e')).rejects.toThrow('share of LOCK_LOCKS_MAX');
    await Promise.all(Array.from({ length: 18 }, blog.open));
    await expect(blog.open()).rejects.toThrow('share of LOCK_SESSIONS_MAX');
    await expect(blog.stream(0n, [])).rejects.toThrow('share of LOCK_SESSIONS_MAX');
    // Both have the same address, whose own tenth doesn't apply to tenants.
    await take(shop, 'shop/more');
  });
});

it('gives a tenant a tenth of the watches', async () => {
  const place = { address: getAddress('east'), scope: LockScope.Regional };
  const errors: string[] = [];
  const watch = async (tenant: string, count: number) => {
    const { call, calls, getChannel } = await connect(place, tenant);
    const path = getMethodPath(LockService.method.watch);
    const prefix = Buffer.from([0x0a, 5, ...Buffer.from(`${tenant}/`)]);
    await calls.get({ key: `${tenant}/` }, call);
    for (let started = 0; started < count; started += 1) {
      const stream = getChannel().makeServerStreamRequest(
        path,
        asIs,
        asIs,
        prefix,
        callMetadata(call.metadata),
      );
      stream.on('error', ({ message }: Error) => errors.push(`${tenant} ${message}`));
      onTestFinished(() => stream.cancel());
    }
    // Its response shows that the node has handled all earlier calls.
    await calls.get({ key: `${tenant}/` }, call);
  };
  await watch('blog', 21);
  await watch('shop', 1);
  await eventually(() => expect(errors).not.toEqual([]));
  expect(errors).toEqual([expect.stringMatching(/^blog .*watchesPerTenantMax/)]);
});

it("trusts the clients of another region only as far as the leader's setting says", async () => {
  // West may have won an election during the earlier tests.
  await makeEastLead();
  const scope = LockScope.Global;
  await (await connect({ address: getAddress('east'), scope }, 'local')).open();
  // West itself allows it.
  const { call, calls, open, stream } = await connect(
    { address: getAddress('west'), scope },
    'local',
  );
  const denied = 'the tenant local of west may not use GLOBAL locks';
  await expect(open()).rejects.toThrow(denied);
  await expect(calls.get({ key: 'local/key', scope }, call)).rejects.toThrow(denied);
  await expect(stream(0n, [close({ sequence: 1 })])).rejects.toThrow(denied);
});

it('lets operators use all locks, also through a follower', async () => {
  const client = await connectLibrary(await required(places['at a follower'], 'it')(), adminToken);
  const lock = await client.acquire('any');
  expect((await client.get('any')).lock.holders).toMatchObject([{ token: lock.token }]);
});
