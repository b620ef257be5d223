import { describe, expect, it } from 'vitest';
import { tokenTypeProblem } from './token-type.ts';

const findProblem = (typ: string | undefined, payload: object, allowsIdTokens = false) =>
  tokenTypeProblem(typ === undefined ? {} : { typ }, { sub: 'alice', ...payload }, allowsIdTokens);

describe('access tokens', () => {
  it.each([
    ['Entra ID', 'JWT', { ver: '2.0', scp: 'access_as_user', uti: 'x' }],
    ['Okta', undefined, { ver: 1, cid: 'x', uid: 'x', scp: ['openid'] }],
    ['Keycloak', 'JWT', { typ: 'Bearer', azp: 'x', scope: 'openid', nonce: 'x' }],
    ['Keycloak with DPoP', 'JWT', { typ: 'DPoP', scope: 'openid' }],
    ['Auth0', 'JWT', { azp: 'x', scope: 'openid' }],
    ['Auth0 with RFC 9068', 'at+jwt', { client_id: 'x', scope: 'openid' }],
    ['RFC 9068 with the full media type', 'application/AT+JWT', {}],
    ['Amazon Cognito', undefined, { token_use: 'access', scope: 'openid' }],
    ['a service account of Kubernetes', undefined, { 'kubernetes.io': {} }],
  ])('of %s are accepted', (_provider, typ, payload) => {
    expect(findProblem(typ, payload)).toBeNull();
  });
});

describe('ID tokens', () => {
  it.each([
    ['OpenID Connect', 'JWT', { at_hash: 'x', nonce: 'x' }],
    ['the hybrid flow', undefined, { c_hash: 'x' }],
    ['Entra ID', 'JWT', { ver: '2.0', nonce: 'x' }],
    ['Keycloak', 'JWT', { typ: 'ID' }],
    ['Amazon Cognito', undefined, { token_use: 'id' }],
    ['Dex, whose access tokens are ID tokens', undefined, { at_hash: 'x', nonce: 'x' }],
  ])('of %s are rejected, unless a setting allows them', (_provider, typ, payload) => {
    expect(findProblem(typ, payload)).toMatch(/ID token.*allowIdTokens/);
    expect(findProblem(typ, payload, true)).toBeNull();
  });
});

it.each([
  ['logout tokens', 'logout+jwt', {}],
  ['logout tokens without a type', undefined, { events: {}, nonce: 'x' }],
  ['logout tokens of Keycloak', 'JWT', { typ: 'Logout' }],
  ['refresh tokens of Keycloak', 'JWT', { typ: 'Refresh' }],
  ['offline tokens of Keycloak', 'JWT', { typ: 'Offline' }],
  ['security events', 'secevent+jwt', {}],
  ['responses of the introspection endpoint', 'token-introspection+jwt', {}],
])('%s are always rejected', (_what, typ, payload) => {
  expect(findProblem(typ, payload, true)).toMatch(/not an access token/);
});
