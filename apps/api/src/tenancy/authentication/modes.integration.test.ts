import { createServer, get, type OutgoingHttpHeaders } from 'node:http';
import { assert } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';

const requests = '/api/v1/deployments/requests';

describe('header mode on loopback', () => {
  let api: TestApi;
  beforeAll(async () => {
    api = await startTestApi();
  });
  afterAll(() => api.stop());

  it('serves the ping, the OpenAPI document and Swagger UI without a user', async () => {
    const ping = await api.call(null, 'GET', '/api/v1/ping');
    expect(ping.status).toBe(200);
    expect(ping.body.status).toBe('ok');
    const page = await api.call(null, 'GET', '/swagger/index.html');
    expect(page.status).toBe(200);
    expect(page.headers.get('content-type')).toContain('text/html');
    const assets = [...String(page.body).matchAll(/(?:src|href)="([^"]+)"/g)];
    expect(assets.length).toBeGreaterThan(0);
    for (const [, asset] of assets) {
      const { status } = await api.call(null, 'GET', `/swagger/${asset}`);
      expect({ asset, status }).toEqual({ asset, status: 200 });
    }
    expect((await api.call(null, 'GET', '/schema.json')).body).toHaveProperty('definitions');
    const document = await api.call(null, 'GET', '/openapi.json');
    expect(document.body.openapi).toBe('3.1.0');
    await eventually(async () => (await api.call(null, 'GET', '/ready')).status === 200);
  });

  it('returns 401 without a user, and 400 for an invalid user ID', async () => {
    const missing = await api.call(null, 'GET', requests);
    expect(missing.status).toBe(401);
    expect(missing.body.code).toBe('unauthenticated');
    expect(missing.headers.get('www-authenticate')).toBeNull();
    for (const user of ['a b', '@shop', 'a\u200b', '\ufeffa', 'ü'.repeat(128), 'a,b']) {
      const response = await api.call(user, 'GET', requests);
      expect({ user, status: response.status }).toEqual({ user, status: 400 });
      expect(response.body.errors[0].field).toBe('header.x-user-id');
    }
    for (const user of ['alice@example.com', 'urn:x:1', 'auth0|5f', 'a'.repeat(254)]) {
      const { status } = await api.call(user, 'GET', requests);
      expect({ user, status }).toEqual({ user, status: 200 });
    }
  });

  it('reads the user ID as UTF-8, and never as Latin-1', async () => {
    // The last byte of `à` is a space in Latin-1.
    for (const userId of ['jürgen@example.com', 'jÃ¼rgen@example.com', '𠮷田', 'voilà']) {
      expect((await api.call(userId, 'GET', '/api/v1/me')).body).toMatchObject({ userId });
    }
    const headers = { 'x-user-id': 'j\xfcrgen@example.com' };
    const { status, body } = await api.call(null, 'GET', requests, { headers });
    expect([status, body.errors[0].message]).toEqual([400, expect.stringContaining('UTF-8')]);
  });

  it('keeps similar addresses apart in lists, filters, cursors and the audit trail', async () => {
    const names = ['jürgen', 'ju\u0308rgen', 'Jürgen', 'j?rgen', "o'brien", '{%_$&+#}'];
    const users = names.map((name) => `${name}@example.com`);
    for (const [index, user] of users.entries()) {
      for (const name of [`first-${index}`, `second-${index}`]) {
        await api.call(user, 'PUT', `/api/v1/deployments/${name}`, { body: { image: 'a:1' } });
      }
    }
    for (const userId of users) {
      const own = [{ userId }, { userId }];
      expect((await api.call(userId, 'GET', requests)).body.items).toMatchObject(own);
      for (const list of [requests, '/api/v1/audit']) {
        const path = `${list}?limit=1&user=${encodeURIComponent(userId)}`;
        const { body: first } = await api.call(userId, 'GET', path);
        const { body: second } = await api.call(
          userId,
          'GET',
          `${path}&cursor=${first.nextCursor}`,
        );
        expect([...first.items, ...second.items]).toMatchObject(own);
      }
    }
  });

  it("applies the same rule to a database's new owner", async () => {
    const body = { namespace: 'default', owner: 'ada\u200b' };
    const response = await api.call('root', 'POST', '/api/v1/databases/orders/adopt', { body });
    expect(response.body).toMatchObject({ status: 400, errors: [{ field: 'owner' }] });
  });

  it('rejects changes from pages of other sites, and requests to other host names', async () => {
    const restart = '/api/v1/deployments/web/restart';
    for (const [site, status] of [
      ['cross-site', 403],
      ['same-site', 403],
      ['same-origin', 404],
      ['none', 404],
    ] as const) {
      const headers = { 'sec-fetch-site': site };
      const response = await api.call('alice', 'POST', restart, { headers });
      expect({ site, status: response.status }).toEqual({ site, status });
      expect((await api.call('alice', 'GET', requests, { headers })).status).toBe(200);
    }
    const { port, origin } = new URL(api.url);
    // Over HTTP, browsers only send the origin.
    for (const [from, status] of [
      [origin, 404],
      ['http://evil.example', 403],
      ['null', 403],
    ] as const) {
      const response = await api.call('alice', 'POST', restart, { headers: { origin: from } });
      expect({ from, status: response.status }).toEqual({ from, status });
    }
    for (const [host, status] of [
      [`localhost:${port}`, 200],
      [`[::1]:${port}`, 200],
      [`evil.example:${port}`, 403],
    ] as const) {
      const actual = await fetchStatus(`${api.url}${requests}`, { host, 'x-user-id': 'alice' });
      expect({ host, status: actual }).toEqual({ host, status });
    }
  });

  it('ignores roles from local processes, but accepts the admins in the settings', async () => {
    const headers = { 'x-user-roles': 'admin' };
    const impersonated = await api.call('mallory', 'GET', `${requests}?user=alice`, { headers });
    expect(impersonated.status).toBe(403);
    expect((await api.call('root', 'GET', `${requests}?user=alice`)).status).toBe(200);
  });
});

describe('header mode behind a proxy with a shared secret', () => {
  let api: TestApi;
  let open: TestApi;
  const secret = 'correct horse battery staple';
  beforeAll(async () => {
    const env = { PROXY_SHARED_SECRET: secret, ADMIN_ROLE: 'admin' };
    [api, open] = await Promise.all([
      startTestApi({ env }),
      startTestApi({ env: { PROXY_SHARED_SECRET: secret } }),
    ]);
  });
  afterAll(() => Promise.all([api.stop(), open.stop()]));

  it('accepts the user and the roles only with the secret', async () => {
    expect((await api.call('alice', 'GET', requests)).status).toBe(401);
    const wrong = { 'x-proxy-secret': 'correct horse battery stapler' };
    expect((await api.call('alice', 'GET', requests, { headers: wrong })).status).toBe(401);
    const right = { 'x-proxy-secret': secret };
    expect((await api.call('alice', 'GET', requests, { headers: right })).status).toBe(200);
    const path = `${requests}?user=bob`;
    expect((await api.call('alice', 'GET', path, { headers: right })).status).toBe(403);
    const roles = { ...right, 'x-user-roles': 'user, admin' };
    expect((await api.call('alice', 'GET', path, { headers: roles })).status).toBe(200);
    const split = { ...right, 'x-user-roles': 'CN=Not,admin,OU=Groups' };
    expect((await api.call('alice', 'GET', path, { headers: split })).status).toBe(403);
    // Without ADMIN_ROLE, the proxy may pass on the header of a client.
    expect((await open.call('alice', 'GET', path, { headers: roles })).status).toBe(403);
    // The proxy has added its own header to that of the client.
    const twice = { ...right, 'x-user-id': 'alice', 'x-user-roles': ['admin', 'user'] };
    expect(await fetchStatus(`${api.url}${path}`, twice)).toBe(400);
    const groupsTwice = { ...right, 'x-user-id': 'alice', 'x-user-groups': ['shop', 'blog'] };
    expect(await fetchStatus(`${api.url}${requests}`, groupsTwice)).toBe(400);
  });
});

describe('jwt mode', () => {
  let api: TestApi;
  let keys: Awaited<ReturnType<typeof startKeyServer>>;
  beforeAll(async () => {
    keys = await startKeyServer();
    api = await startTestApi({
      env: jwtEnv(keys.url, {
        rolesClaim: 'realm_access.roles',
        groupsClaim: 'https://example.com/groups',
      }),
    });
  });
  afterAll(async () => {
    await api.stop();
    await keys.stop();
  });

  const get = (token: string | null, path = requests) =>
    api.call(null, 'GET', path, {
      headers: token === null ? {} : { authorization: `Bearer ${token}` },
    });

  it('accepts a valid token, with its user and roles', async () => {
    const token = await keys.sign({});
    expect((await get(token)).status).toBe(200);
    expect((await get(token, `${requests}?user=bob`)).status).toBe(403);
    const admin = await keys.sign({ realm_access: { roles: ['admin'] } });
    expect((await get(admin, `${requests}?user=bob`)).status).toBe(200);
  });

  it('takes groups from the token, and not from a header', async () => {
    const token = await keys.sign({ 'https://example.com/groups': ['shop'], hasgroups: true });
    const headers = { authorization: `Bearer ${token}`, 'x-user-groups': 'blog' };
    const { body } = await api.call(null, 'GET', '/api/v1/me', { headers });
    expect(body).toMatchObject({ groups: ['shop'], groupsOmitted: true });
  });

  it('ignores X-User-ID', async () => {
    expect((await api.call('alice', 'GET', requests)).status).toBe(401);
  });

  it('rejects all other requests with 401 and a challenge', async () => {
    const now = Math.floor(Date.now() / 1000);
    const tokens: Record<string, string | null> = {
      none: null,
      garbage: 'x.y.z',
      'another issuer': await keys.sign({ iss: 'https://evil.example.com' }),
      'another audience': await keys.sign({ aud: 'other' }),
      expired: await keys.sign({ exp: now - 1 }),
      'not yet valid': await keys.sign({ nbf: now + 3_600 }),
      'without an end': await keys.sign({ exp: undefined }),
      'without a user': await keys.sign({ sub: undefined }),
      'with a user that is no id': await keys.sign({ sub: 'a b' }),
      'an ID token': await keys.sign({ at_hash: 'x' }),
      'a logout token': await keys.sign({ events: {} }),
      'of another key': await keys.signElsewhere({}),
      'not signed': `${base64({ alg: 'none' })}.${base64(claims({ iss: keys.url }))}.`,
      'signed with the public key as a secret': await keys.signSymmetric({}),
    };
    for (const [what, token] of Object.entries(tokens)) {
      const response = await get(token);
      expect({ what, status: response.status }).toEqual({ what, status: 401 });
      expect(response.headers.get('www-authenticate')).toMatch(/^Bearer /);
    }
  });

  it('rejects unverified e-mail addresses and ID tokens, unless a setting allows them', async () => {
    const own = await startTestApi({
      env: jwtEnv(keys.url, { userClaim: 'email', allowIdTokens: true, rolesClaim: 'groups' }),
    });
    const statuses = [];
    for (const email_verified of [true, 'true', undefined, null, false, 'false']) {
      const token = await keys.sign({ email: 'a@example.com', email_verified, at_hash: 'x' });
      const headers = { authorization: `Bearer ${token}` };
      statuses.push((await own.call(null, 'GET', requests, { headers })).status);
    }
    const token = await keys.sign({
      email: 'a@example.com',
      email_verified: true,
      groups: 'Shop admin',
    });
    const me = await own.call(null, 'GET', '/api/v1/me', {
      headers: { authorization: `Bearer ${token}` },
    });
    await own.stop();
    expect(statuses).toEqual([200, 200, 401, 401, 401, 401]);
    expect(me.body).toMatchObject({ role: 'user', groups: ['Shop admin'] });
  });

  it('allows for the clock tolerance', async () => {
    const token = await keys.sign({ nbf: Math.floor(Date.now() / 1000) + 20 });
    expect((await get(token)).status).toBe(200);
  });

  it('fetches the keys once, not for every request', async () => {
    const before = keys.requestCount();
    const token = await keys.sign({});
    await Promise.all(Array.from({ length: 20 }, () => get(token)));
    expect(keys.requestCount()).toBe(before);
  });
});

/** Unlike fetch, this can send any Host, and a header twice. */
function fetchStatus(url: string, headers: OutgoingHttpHeaders): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    get(url, { headers }, (response) => {
      response.resume();
      resolve(response.statusCode);
    }).once('error', reject);
  });
}

const jwtEnv = (url: string, more: object) => ({
  AUTH_MODE: 'jwt',
  ADMIN_ROLE: 'admin',
  JWT_ISSUERS: JSON.stringify([{ url, audience: 'windlass', allowAllUsers: true, ...more }]),
});

type Claims = Readonly<Record<string, unknown>>;

const claims = (more: Claims): Claims => ({
  aud: 'windlass',
  sub: 'alice',
  exp: Math.floor(Date.now() / 1000) + 60,
  ...more,
});

function signWith(iss: string, key: Parameters<SignJWT['sign']>[0], alg: string) {
  return (more: Claims) =>
    new SignJWT(JSON.parse(JSON.stringify(claims({ iss, ...more }))))
      .setProtectedHeader({ alg, kid: 'one' })
      .sign(key);
}

/** Serves a key set on loopback, and signs tokens with its key and with other keys. */
async function startKeyServer() {
  const own = await generateKeyPair('ES256', { extractable: true });
  const other = await generateKeyPair('ES256');
  const jwk = { ...(await exportJWK(own.publicKey)), kid: 'one', alg: 'ES256', use: 'sig' };
  let requestCount = 0;
  const server = createServer((_, response) => {
    requestCount += 1;
    response.end(JSON.stringify({ issuer: url, jwks_uri: url, keys: [jwk] }));
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const address = server.address();
  assert(typeof address === 'object' && address !== null, 'it listens on a port');
  const url = `http://127.0.0.1:${address.port}`;
  return {
    url,
    requestCount: () => requestCount,
    sign: signWith(url, own.privateKey, 'ES256'),
    signElsewhere: signWith(url, other.privateKey, 'ES256'),
    signSymmetric: signWith(url, new TextEncoder().encode(JSON.stringify(jwk)), 'HS256'),
    stop: () =>
      new Promise((resolve) => {
        server.close(resolve);
        server.closeAllConnections();
      }),
  };
}

function base64(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}
