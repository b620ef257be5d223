import { parseSettings } from '@windlass/config';
import { describe, expect, it } from 'vitest';
import { settings } from './config.ts';

const database = { DATABASE_URL: 'postgres://u:p@127.0.0.1/db' };

const JWT_ISSUERS = '[{"url": "kubernetes", "audience": "windlass"}]';
const jwt = { AUTH_MODE: 'jwt', JWT_ISSUERS };

function listProblems(env: Readonly<Record<string, string>>): readonly string[] {
  const parsed = parseSettings(settings, { ...database, ...env });
  return parsed.ok ? [] : parsed.error.map((problem) => problem.env);
}

describe('the settings', () => {
  it('only need a database on loopback', () => {
    expect(listProblems({})).toEqual([]);
  });

  it.each([
    ['every address', { HTTP_HOST: '0.0.0.0' }],
    ['every IPv6 address', { HTTP_HOST: '::' }],
    ['an address of the network', { HTTP_HOST: '10.0.0.5' }],
  ])('reject header mode on %s without a trusted proxy', (_what, env) => {
    expect(listProblems(env)).toEqual(['HTTP_HOST']);
  });

  it.each([
    ['a range of proxies', { TRUSTED_PROXIES: '10.0.0.0/8' }],
    ['a shared secret', { PROXY_SHARED_SECRET: 'a secret of some length' }],
    ['jwt mode', jwt],
  ])('allow all addresses with %s', (_what, env) => {
    expect(listProblems({ HTTP_HOST: '0.0.0.0', ...env })).toEqual([]);
  });

  it.each([
    ['TRUSTED_PROXIES', { TRUSTED_PROXIES: '0.0.0.0/0' }],
    ['TRUSTED_PROXIES', { TRUSTED_PROXIES: '::ffff:0:0/96' }],
    ['TRUSTED_PROXIES', { TRUSTED_PROXIES: '10.0.0.1,::/0', AUTH_MODE: 'header' }],
    ['ADMIN_USERS', { ADMIN_USERS: 'CN=root,OU=People' }],
    ['VIEWER_USERS', { VIEWER_USERS: 'uid=ada, dc=acme' }],
    ['ALLOWED_HOSTS', { ALLOWED_HOSTS: 'localhost,https://windlass.example.com' }],
  ])('reject values that allow impersonation: %s of %j', (problem, env) => {
    expect(listProblems(env)).toEqual([problem]);
  });

  it('reject the same port for users and for probes', () => {
    expect(listProblems({ HTTP_PORT: '8001', PROBES_PORT: '8001' })).toEqual(['PROBES_PORT']);
  });

  it('report all problems at once', () => {
    const env = {
      HTTP_HOST: '0.0.0.0',
      PROXY_SHARED_SECRET: 'short',
      TRUSTED_PROXIES: 'proxy.example',
      IMAGE_ALLOW_LIST: 'nginx:1.27',
      RATE_LIMIT_MAX: '1 hour',
    };
    const expected = [
      'IMAGE_ALLOW_LIST',
      'PROXY_SHARED_SECRET',
      'RATE_LIMIT_MAX',
      'TRUSTED_PROXIES',
    ];
    expect([...listProblems(env)].sort()).toEqual(expected);
  });

  it('need an issuer in jwt mode', () => {
    expect(listProblems({ AUTH_MODE: 'jwt' })).toEqual(['JWT_ISSUERS']);
  });
});

it.each([
  { JWT_ISSUERS },
  { LOCKS_TOKEN: 'token' },
  { PROMETHEUS_HEADERS: 'X-Scope-OrgID: shop' },
  { LOCKS_CA_FILE: 'ca.crt' },
  { ...jwt, GROUPS_HEADER: 'X-Groups' },
  { ...jwt, ALLOWED_HOSTS: 'example.com' },
  { ...jwt, PROXY_SHARED_SECRET: 'a secret of some length' },
])('the last setting of %j has no effect, and is rejected', (env) => {
  expect(listProblems(env)).toEqual(Object.keys(env).slice(-1));
});

it.each([
  ['hunter2', 'in line 1'],
  ['X-Scope-OrgID=hunter2', 'in line 1'],
  ['{"X-Scope-OrgID": "hunter2"}', 'in line 1'],
  ['X-A: a\n\nhunter2:', 'in line 3'],
  ['X-A: hunter2\rX-B: b', 'in line 1'],
  ['X-A: hunter2…', 'in ASCII'],
  ['hunter2: a\nHunter2: b', 'must not repeat a header (line 2)'],
  ['AUTHORIZATION: Bearer hunter2', 'Use PROMETHEUS_AUTHORIZATION'],
  ['Content-Length: hunter2', 'controls the transfer'],
])('rejects the headers %j, without showing them', (PROMETHEUS_HEADERS, text) => {
  const env = { ...database, PROMETHEUS_URL: 'http://mimir', PROMETHEUS_HEADERS };
  const parsed = parseSettings(settings, env);
  expect(parsed).toMatchObject({
    error: [{ env: 'PROMETHEUS_HEADERS', message: expect.stringContaining(text) }],
  });
  expect(JSON.stringify(parsed)).not.toMatch(/hunter2/i);
});

const issuer = { url: 'https://id.example.com', audience: 'windlass' };
const second = { ...issuer, url: 'https://gitlab.com' };
const google = { ...issuer, url: 'https://accounts.google.com' };

it.each([
  [issuer, 'must be array'],
  [[{ url: issuer.url }], '/0/audience is required'],
  [[{ url: 'kubernetes', audience: 'lockmgr' }], '/0/audience is reserved for the lock manager'],
  [[{ ...issuer, requiredClaim: {} }], '/0/requiredClaim is not a known field'],
  [[{ ...issuer, url: 'http://id.example.com' }], '/0/url must be an https URL'],
  [[issuer, { ...issuer, prefix: 'a:' }], '/1/url is listed twice'],
  [[issuer, second], '/1/prefix must be unique'],
  [[{ ...issuer, prefix: 'a:b:' }], '/0/prefix must match'],
  [[{ ...issuer, prefix: 'client:' }], '/0/prefix is reserved'],
  [[{ ...issuer, prefix: 'system:' }], '/0/prefix is reserved'],
  [[{ ...second, allowAllUsers: true }], 'anybody can get a token'],
  [[{ ...google, allowAllUsers: true }], 'anybody can get a token'],
  [[{ ...google, clientId: 'a' }], 'access tokens are opaque'],
  [[{ ...issuer, cliClientId: 'a' }], '/0/cliClientId has no effect without clientId'],
  [[{ ...issuer, clientId: 'a', cliPort: 80 }], '/0/cliPort must be >= 1024'],
  [[{ ...issuer, url: 'kubernetes', allowAllUsers: true }], "/0/allowAllUsers can't be set"],
])('rejects the issuers %j', (issuers, text) => {
  const env = { ...database, ...jwt, JWT_ISSUERS: JSON.stringify(issuers) };
  expect(JSON.stringify(parseSettings(settings, env))).toContain(text);
});
