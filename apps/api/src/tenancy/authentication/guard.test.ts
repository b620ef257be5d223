import { required } from '@windlass/base';
import { parseSettings } from '@windlass/config';
import { createHttpServer } from '@windlass/http';
import { createHealth } from '@windlass/lifecycle';
import { type TeamRole } from '@windlass/team-model';
import type { PreviewRecord } from '@windlass/team-store';
import { createLog, createMetrics } from '@windlass/telemetry';
import { expect, it } from 'vitest';
import { type Caller, getCurrentScope } from '../../common/http/caller.ts';
import { settings as definition } from '../../config.ts';
import { testCaller } from '../../testing/teams.ts';
import type { Facts } from '../authorization/decide.ts';
import { createAccess } from './authenticate.ts';
import { createFailedLogins } from './failed-logins.ts';
import { guardRoutes, renewCaller } from './guard.ts';

type Headers = Readonly<Record<string, string>>;

/** A server that responds with the caller. */
function guarded(env: Headers, nowMs = () => 0) {
  const parsed = parseSettings(definition, { DATABASE_URL: 'postgres://u:p@127.0.0.1/db', ...env });
  const settings = required(parsed.ok ? parsed.value : null, 'valid settings');
  const lines: string[] = [];
  const log = createLog({
    app: 'api',
    level: 'warn',
    format: 'text',
    destination: { write: (line) => lines.push(line) },
  });
  const metrics = createMetrics('api');
  const trustProxy = [...settings.trustedProxies];
  const server = createHttpServer({ app: 'api', log, metrics, health: createHealth(), trustProxy });
  void server.register(async (api) => {
    api.decorateRequest('caller');
    const getTeams = () => testCaller('alice').teams;
    const lifetime = { signal: AbortSignal.abort(), fail: () => undefined };
    const access = createAccess(settings, nowMs, {
      log,
      metrics,
      lifetime,
      kube: null,
      canDeployTo: async () => true,
      listening: Promise.resolve(),
    });
    guardRoutes(api, access, createFailedLogins({ nowMs, log, metrics }), {
      getTeams,
      getLastKnownTeams: getTeams,
    });
    const declare = (role: TeamRole) =>
      ({ config: { role, target: { kind: 'none' }, previews: 'allowed' } }) as const;
    api.get('/', declare('reader'), (request, reply) => reply.send(request.caller));
    api.post('/', declare('deployer'), (request, reply) => reply.send(request.caller));
  });
  const call = async (
    headers: Headers,
    remoteAddress = '127.0.0.1',
    method: 'GET' | 'POST' = 'GET',
  ) => {
    const response = await server.inject({
      method,
      url: '/',
      remoteAddress,
      headers: { host: 'localhost:8000', 'x-user-id': 'alice', ...headers },
    });
    return { status: response.statusCode, ...response.json() };
  };
  return { call, lines, metrics };
}

const behindProxy = { TRUSTED_PROXIES: '127.0.0.1/32,10.0.0.1' };

it('rejects a web page with DNS rebinding, even from the address of a trusted proxy', async () => {
  const { call } = guarded(behindProxy);
  const page = { host: 'evil.example:8000', 'x-forwarded-host': 'localhost:8000' };
  const rejected = await call(page);
  expect(rejected).toMatchObject({ status: 403, code: 'forbidden' });
  expect(rejected.detail).toMatch(/ALLOWED_HOSTS.*evil\.example:8000/);
  expect(await call({})).toMatchObject({ status: 200, userId: 'alice' });
});

it('grants the viewer role by name or role, but only for read requests', async () => {
  const { call } = guarded({ ...behindProxy, VIEWER_USERS: 'vera', VIEWER_ROLE: 'on-call' });
  const callers = [{ 'x-user-id': 'vera' }, { 'x-user-roles': 'dev, on-call' }, {}];
  const rolesFor = (method: 'GET' | 'POST') =>
    Promise.all(callers.map(async (headers) => (await call(headers, '127.0.0.1', method)).role));
  expect(await rolesFor('GET')).toEqual(['viewer', 'viewer', 'user']);
  expect(await rolesFor('POST')).toEqual(['user', 'user', 'user']);
});

/** Renews the token of a connection to a pod in `shop`, where `roles` has Ada's current role. */
function renew(roles: Record<string, TeamRole>, role: TeamRole, pool: Facts['pool'] = null) {
  const readCaller = () =>
    testCaller('ada', () => [
      { namespace: 'shop', team: 'shop', roles },
      { namespace: 'blog', team: 'blog', users: ['ada'] },
    ]);
  const deps = {
    access: { challenge: 'Bearer', authenticate: () => ({ ...readCaller(), needsTeam: true }) },
    teams: { getLastKnownTeams: () => readCaller().teams },
  };
  const route = { role, target: { kind: 'deployment' }, previews: 'allowed' } as const;
  const target = { name: 'web', namespace: 'shop', resource: null, hiddenResource: null };
  const facts: Facts = {
    route,
    target,
    pool,
    furtherRole: null,
    previewRule: 'allowed',
    isChange: false,
  };
  const request = { caller: readCaller(), routeOptions: { config: route }, facts };
  return renewCaller(deps as never, request as never, 'token');
}

const listOwn = (caller: Caller) => getCurrentScope(caller).teams?.own;

it("takes a namespace from an open shell's scope after a demotion, also with a renewed token", async () => {
  const roles: Record<string, TeamRole> = { ada: 'owner' };
  const [shell, logs] = [await renew(roles, 'owner'), await renew(roles, 'reader')];
  expect(listOwn(shell)).toEqual(['blog', 'shop']);
  roles['ada'] = 'deployer';
  expect([shell, logs].map(listOwn)).toEqual([['blog'], ['blog', 'shop']]);
  await expect(renew(roles, 'owner')).rejects.toMatchObject({ code: 'forbidden' });
});

it('keeps a connection in its preview when its token is renewed', async () => {
  const row = { namespace: 'shop', state: 'open', id: 'one', name: 'pr-1' } as PreviewRecord;
  const caller = await renew({ ada: 'owner' }, 'owner', { hasId: true, row });
  expect([caller.previewId, listOwn(caller)]).toEqual(['one', ['shop']]);
});

it('accepts the hosts in the settings, and all hosts with the shared secret', async () => {
  const secret = 'correct horse battery staple';
  const env = { ...behindProxy, ALLOWED_HOSTS: '*.example.com', PROXY_SHARED_SECRET: secret };
  const { call } = guarded(env);
  expect((await call({ host: 'windlass.example.com' })).status).toBe(200);
  expect((await call({ host: 'localhost' })).status).toBe(403);
  expect((await call({ host: 'windlass', 'x-proxy-secret': secret }, '192.0.2.1')).status).toBe(
    200,
  );
});

it('without a trusted proxy, rejects other hosts, and clients of a proxy on this machine', async () => {
  const { call } = guarded({ ALLOWED_HOSTS: '*', ADMIN_ROLE: 'admin' });
  expect(await call({ 'x-user-roles': 'admin' })).toMatchObject({ status: 200, role: 'user' });
  expect((await call({ host: 'evil.example' })).status).toBe(403);
  for (const name of ['x-forwarded-for', 'forwarded', 'via', 'x-real-ip']) {
    const rejected = await call({ [name]: '192.0.2.1' });
    expect({ name, ...rejected }).toMatchObject({ name, status: 403 });
    expect(rejected.detail).toContain('TRUSTED_PROXIES');
  }
});

it('takes the client address from a trusted proxy, but only if it is a valid address', async () => {
  const { call } = guarded(behindProxy);
  for (const [forwarded, remoteAddress] of [
    ['192.0.2.1', '192.0.2.1'],
    ['6.6.6.6, 192.0.2.1', '192.0.2.1'],
    ['192.0.2.1:4711', '192.0.2.1:4711'],
    ['alice was here', '10.0.0.1'],
  ] as const) {
    const response = await call({ 'x-forwarded-for': forwarded }, '10.0.0.1');
    expect({ forwarded, ...response }).toMatchObject({ forwarded, remoteAddress });
  }
  const direct = await guarded({ PROXY_SHARED_SECRET: 'correct horse battery staple' }).call(
    { 'x-forwarded-for': '192.0.2.1', 'x-proxy-secret': 'correct horse battery staple' },
    '10.0.0.1',
  );
  expect(direct.remoteAddress).toBe('10.0.0.1');
});

it.each(['10.0.0.0/24', '::ffff:10.0.0.0/120', '::ffff:10.0.0.1'])(
  'trusts the proxies %s on a socket of both IP families, and records IPv4 addresses',
  async (TRUSTED_PROXIES) => {
    const { call, lines } = guarded({ TRUSTED_PROXIES });
    const forwarded = { 'x-forwarded-for': '192.0.2.1' };
    for (const proxy of ['::ffff:10.0.0.1', '10.0.0.1']) {
      expect(await call({}, proxy)).toMatchObject({ status: 200, remoteAddress: '10.0.0.1' });
      expect(await call(forwarded, proxy)).toMatchObject({ remoteAddress: '192.0.2.1' });
    }
    for (const other of ['::ffff:10.0.1.1', '::ffff:127.0.0.1', '::a00:1']) {
      expect((await call(forwarded, other)).status).toBe(401);
    }
    expect(lines[0]).toContain('remote_address=10.0.1.1');
  },
);

it('takes groups only from the configured header, and trusts them for an hour', async () => {
  const headers = { 'x-user-groups': Buffer.from('shop, Büro,').toString('latin1') };
  expect(await guarded({}).call(headers)).toMatchObject({ groups: [], expiresAtMs: null });
  const { call } = guarded({ GROUPS_HEADER: 'X-User-Groups' });
  expect(await call(headers)).toMatchObject({ groups: ['shop', 'Büro'], expiresAtMs: 3_600_000 });
  expect(await call({ 'x-user-groups': 'x'.repeat(513) })).toMatchObject({
    status: 400,
    errors: [{ field: 'header.x-user-groups', message: expect.stringContaining('512') }],
  });
});

it('logs failed logins with address, unverified user and reason', async () => {
  const { call, lines } = guarded(behindProxy);
  await call({}, '192.0.2.1');
  await call({ 'x-user-id': '' });
  await call({ host: 'evil.example' });
  await call({ 'sec-fetch-site': 'cross-site' }, '10.0.0.1', 'POST');
  await call({ 'x-user-id': 'a b' });
  expect(lines).toEqual([
    expect.stringMatching(
      /^login_failed remote_address=192\.0\.2\.1 unverified_user=alice reason=".*trusted proxy/,
    ),
    expect.stringMatching(
      /^login_failed remote_address=127\.0\.0\.1 unverified_user="" reason="No user ID/,
    ),
    expect.stringMatching(/^login_failed .* reason=".*evil\.example/),
    expect.stringMatching(/^login_failed .* reason="Cross-site/),
    expect.stringMatching(
      /^login_failed .* unverified_user="a b" reason="The user ID is not valid/,
    ),
  ]);
});

it('logs the user of a rejected token, but not the token, and prevents log injection', async () => {
  const { call, lines } = guarded({
    AUTH_MODE: 'jwt',
    JWT_ISSUERS: '[{"url": "https://id.example.com", "audience": "windlass"}]',
  });
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
  const sub = `bob\n\u001b[2K\u009b${'x'.repeat(1_000)}`;
  const token = `${part({ alg: 'none' })}.${part({ sub })}.c2lnbmF0dXJl`;
  expect((await call({ authorization: `Bearer ${token}` })).status).toBe(401);
  expect(lines).toHaveLength(1);
  expect(lines[0]).toMatch(
    /unverified_user="bob\\\\u\{a}\\\\u\{1b}\[2K\\\\u\{9b}x{240,250}\.{3}" /,
  );
  expect(lines[0]).not.toContain('c2lnbmF0dXJl');
});

it('logs different user IDs differently', async () => {
  const { call, lines } = guarded(behindProxy);
  const users = ['jürgen@example.com', 'jörgen@example.com', 'j?rgen@example.com'];
  for (const user of users) {
    await call({ 'x-user-id': Buffer.from(user).toString('latin1') }, '192.0.2.1');
  }
  expect(lines.map((line) => /unverified_user=(\S+)/.exec(line)?.[1])).toEqual(users);
});

it('limits the failed logins of each user and of all together, and counts the rest', async () => {
  let nowMs = 0;
  const { call, lines, metrics } = guarded(behindProxy, () => nowMs);
  for (let login = 0; login < 53; login += 1) await call({}, '192.0.2.1');
  expect(lines).toHaveLength(10);
  for (let user = 0; user < 53; user += 1) await call({ 'x-user-id': `u${user}` }, '192.0.2.1');
  expect(lines).toHaveLength(50);
  expect(await metrics.text()).toMatch(/failed_logins_dropped_total{.*} 56\n/);
  nowMs = 1_000;
  await call({}, '192.0.2.1');
  expect(lines).toHaveLength(51);
});
