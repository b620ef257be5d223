/** Several issuers at once. The tokens of GitHub Actions and GitLab are imitated. */
import { startTokenIssuer } from '@windlass/testkit';
import { afterAll, expect, it } from 'vitest';
import { startTestApi } from '../../testing/test-api.ts';

const [people, github, gitlab] = await Promise.all([
  startTokenIssuer(),
  startTokenIssuer(),
  startTokenIssuer(),
]);
const getUrl = ({ env }: typeof people) => env['CLIENT_AUTH_OIDC_ISSUER'] ?? '';
const down = 'http://127.0.0.1:1';
const issuers = [
  { url: down, prefix: 'down:' },
  { url: getUrl(people), allowAllUsers: true },
  { url: getUrl(github), prefix: 'github:' },
  { url: getUrl(gitlab), prefix: 'gitlab:', requiredClaims: { ref_protected: 'true' } },
].map((each) => ({ ...each, audience: 'windlass' }));
const api = await startTestApi({
  env: {
    AUTH_MODE: 'jwt',
    ADMIN_ROLE: 'admin',
    VIEWER_ROLE: 'gitlab:auditor',
    JWT_ISSUERS: JSON.stringify(issuers),
  },
});
afterAll(() => Promise.all([api, people, github, gitlab].map(({ stop }) => stop())));

const main = 'repo:acme/shop:ref:refs/heads/main';
const project = 'project_path:acme/shop:ref_type:branch:ref:main';
await api.setTeams([
  {
    namespace: 'shop',
    team: 'shop',
    users: ['ada', `github:${main}`, `gitlab:${project}`],
    groups: ['devs', 'gitlab:ops'],
  },
]);

async function call(issuer: typeof people, claims: object, method = 'GET', path = '/api/v1/me') {
  const token = await issuer.issue('any', { aud: 'windlass', ...claims });
  return api.call(null, method, path, { headers: { authorization: `Bearer ${token}` } });
}

it.each([
  [{ sub: 'ada' }, people],
  [{ groups: 'devs' }, people],
  [{ sub: main }, github],
  [{ sub: project, ref_protected: 'true' }, gitlab],
  [{ groups: ['ops'], ref_protected: true }, gitlab],
])('finds the team of %j', async (claims, issuer) => {
  expect((await call(issuer, claims)).body.teams).toEqual(['shop']);
});

it.each([
  [{ sub: `${main}-2` }, 403, github],
  [{ sub: 'root' }, 403, github],
  [{ sub: 'ada', groups: ['devs', 'gitlab:ops'], roles: ['admin'] }, 403, github],
  [{ sub: main, ref_protected: 'true' }, 403, gitlab],
  [{ sub: project, ref_protected: 'false' }, 401, gitlab],
  [{ sub: project }, 401, gitlab],
  [{ sub: `github:${main}` }, 401, people],
  [{ sub: 'system:serviceaccount:windlass:admin' }, 401, people],
])('rejects %j with %i, also in the shared namespace', async (claims, status, issuer) => {
  expect((await call(issuer, claims)).status).toBe(status);
  expect((await call(issuer, claims, 'PUT', '/api/v1/deployments/web')).status).toBe(status);
});

it("ignores another issuer's groups and roles, and doesn't use its keys", async () => {
  const { body } = await call(people, { groups: ['gitlab:ops'], roles: 'gitlab:auditor' });
  expect(body).toMatchObject({ role: 'user', groups: [], teams: [] });
  expect((await call(github, { iss: getUrl(people), sub: 'ada' })).status).toBe(401);
});

it('takes a role with a space as one name, and says why a subject cannot have one', async () => {
  expect((await call(people, { roles: 'billing admin' })).body.role).toBe('user');
  expect((await call(github, { sub: 'a b' })).body.detail).toContain('only letters, digits');
});

it('returns 503 only for the issuer whose keys it has never read', async () => {
  const { status, headers } = await call(people, { iss: down });
  expect([status, headers.has('retry-after')]).toEqual([503, true]);
  await people.stop();
  expect((await call(people, { sub: 'ada' })).status).toBe(200);
});
