import { describe, expect, it } from 'vitest';
import { readTokenUser } from './token-user.ts';

const email = 'ada@example.com';

it.each([
  ['email', false, { email }, true],
  ['email', false, { email, email_verified: false }, false],
  ['email', false, { email, email_verified: 'False' }, false],
  ['ext.email', true, { ext: { email } }, false],
  ['ext.email', true, { ext: { email, email_verified: true } }, true],
  ['ext.email', true, { ext: { email, email_verified: false }, email_verified: true }, false],
  ['sub', true, { sub: 'ada', email_verified: false }, true],
])('checks the claim %s (required: %s) of %j', (userClaim, isRequired, payload, isOk) => {
  expect(readTokenUser(payload, { userClaim, assumeEmailVerified: !isRequired }).ok).toBe(isOk);
});

describe.each(['sub', 'email', 'preferred_username'])('with the userClaim %s', (userClaim) => {
  const readName = (claims: object) => {
    const issuer = { userClaim, clientId: 'windlass', cliClientId: 'cli' };
    const user = readTokenUser({ sub: '1234', ...claims }, issuer);
    return user.ok ? user.value : 'rejected';
  };

  it.each([
    ['Keycloak', { client_id: 'ci', clientHost: '192.0.2.1', email_verified: false }],
    ['Entra ID', { idtyp: 'app', azp: 'ci' }],
    ['Okta', { sub: 'ci', cid: 'ci' }],
    ['RFC 9068', { sub: 'ci', client_id: 'ci' }],
  ])('a client of %s gets a prefix', (_provider, claims) => {
    expect(readName(claims)).toBe('client:ci');
  });

  it.each([
    ['has no address', { azp: 'ci', client_id: 'ci', cid: 'ci', idtyp: 'user' }],
    ['imitates a service account', { client_id: 'ci', preferred_username: 'service-account-ci' }],
    ["has the client's ID at Okta", { sub: 'ci', cid: 'ci', uid: '1234' }],
    ["has the client's ID elsewhere", { sub: 'ci', client_id: 'ci', auth_time: 1 }],
    ["has the public client's ID", { sub: 'windlass', client_id: 'windlass' }],
    ["has the ID of the CLI's client", { sub: 'cli', client_id: 'cli' }],
    ['has chosen the prefix', { [userClaim]: 'client:ci', email_verified: true }],
  ])('a person who %s is no client', (_what, claims) => {
    expect(readName(claims)).not.toContain('client:');
  });
});
