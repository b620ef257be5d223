import { parseSettings } from '@windlass/config';
import { describe, expect, it } from 'vitest';
import { settings } from './config.ts';

const database = { DATABASE_URL: 'postgres://u:p@127.0.0.1/db' };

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
    [
      'jwt mode',
      {
        AUTH_MODE: 'jwt',
        JWT_ISSUER: 'https://id.example.com',
        JWT_AUDIENCE: 'windlass',
        JWT_JWKS_URL: 'https://id.example.com/keys',
      },
    ],
  ])('allow all addresses with %s', (_what, env) => {
    expect(listProblems({ HTTP_HOST: '0.0.0.0', ...env })).toEqual([]);
  });

  it.each([
    ['TRUSTED_PROXIES', { TRUSTED_PROXIES: '0.0.0.0/0' }],
    ['TRUSTED_PROXIES', { TRUSTED_PROXIES: '10.0.0.1,::/0', AUTH_MODE: 'header' }],
    ['AUTH_MODE', { JWT_ISSUER: 'https://id.example.com' }],
    ['AUTH_MODE', { TRUSTED_PROXIES: '10.0.0.1', JWT_JWKS_URL: 'https://id.example.com/keys' }],
    ['ADMIN_USERS', { ADMIN_USERS: 'CN=root,OU=People' }],
    ['VIEWER_USERS', { VIEWER_USERS: 'uid=ada, dc=acme' }],
    ['ALLOWED_HOSTS', { ALLOWED_HOSTS: 'localhost,https://windlass.example.com' }],
  ])('reject values that allow impersonation: %s of %j', (problem, env) => {
    expect(listProblems(env)).toEqual([problem]);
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

  it('need issuer, audience and keys in jwt mode, and keys over https', () => {
    expect(listProblems({ AUTH_MODE: 'jwt' })).toEqual([
      'JWT_ISSUER',
      'JWT_AUDIENCE',
      'JWT_JWKS_URL',
    ]);
    const env = { AUTH_MODE: 'jwt', JWT_ISSUER: 'i', JWT_AUDIENCE: 'a' };
    expect(listProblems({ ...env, JWT_JWKS_URL: 'http://id.example.com/keys' })).toEqual([
      'JWT_JWKS_URL',
    ]);
    expect(listProblems({ ...env, JWT_JWKS_URL: 'http://127.0.0.1:9/keys' })).toEqual([]);
  });
});

const jwt = { AUTH_MODE: 'jwt', JWT_ISSUER: 'a', JWT_AUDIENCE: 'b', JWT_JWKS_URL: 'https://c' };

it.each([
  { JWT_GROUPS_CLAIM: 'teams' },
  { CONSOLE_CLIENT_ID: 'console' },
  { CONSOLE_SCOPE: 'openid' },
  { LOCKS_TOKEN: 'token' },
  { LOCKS_CA_FILE: 'ca.crt' },
  { ...jwt, GROUPS_HEADER: 'X-Groups' },
  { ...jwt, ALLOWED_HOSTS: 'example.com' },
  { ...jwt, PROXY_SHARED_SECRET: 'a secret of some length' },
  { ...jwt, JWT_EMAIL_VERIFIED_REQUIRED: 'false' },
])('the last setting of %j has no effect, and is rejected', (env) => {
  expect(listProblems(env)).toEqual(Object.keys(env).slice(-1));
});
