/** Eve tries to make the ingress controller or Windlass itself act for her. */
import { deployments, fieldManager } from '@windlass/kube';
import { testAuthority } from '@windlass/testkit';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { startTestApi } from '../../testing/test-api.ts';

const env = {
  RESERVED_HOSTS: 'Windlass.example.com',
  CONSOLE_REGIONS: 'eu=https://eu.example.com',
};
const api = await startTestApi({ kubernetes: true, env });
afterAll(api.stop);
const { namespace } = api;
const authority = await testAuthority('test');
const own = { namespace, team: 'shop', users: ['eve'], hosts: ['*.example.com', '*.apps.test'] };
const other = {
  namespace: `${namespace}-pay`,
  team: 'pay',
  users: ['ada'],
  hosts: ['pay.example.com', '*.apps.test'],
};
beforeEach(() => api.setTeams([own, other]));

/** The status and the body. */
async function send(user: string, method: string, path: string, body: object) {
  const response = await api.call(user, method, `/api/v1/${path}`, { body });
  return `${response.status} ${JSON.stringify(response.body)}`;
}
const deploy = (name: string, fields: object, user = 'eve') =>
  send(user, 'PUT', `deployments/${name}`, { namespace, image: 'web:1', ...fields });
const exposed = (host: string, more = {}) => ({
  service: { ports: [{ port: 80 }] },
  ingress: { host, ...more },
});
const setSecret = (name: string, values: object, user = 'eve') =>
  send(user, 'PATCH', `secrets/${namespace}/${name}`, { values });

async function issue(name: string, ...hosts: string[]) {
  const { certificate, key } = await authority.issue(name, hosts);
  return { 'tls.crt': certificate, 'tls.key': key };
}

it.each([
  ['windlass.example.com', 'is reserved'],
  ['eu.example.com', 'is reserved'],
  ['pay.example.com', 'belongs to another namespace'],
  ['used.apps.test', 'belongs to another namespace'],
])('her wildcard does not give her %s', async (host, reason) => {
  await deploy('used', { namespace: other.namespace, ...exposed('used.apps.test') }, 'ada');
  expect(await deploy('free', exposed('free.apps.test'))).toMatch(/^20/);
  for (const name of ['new', 'new?dryRun=server', 'free']) {
    expect(await deploy(name, exposed(host, { path: '/api/v1' }))).toContain(reason);
    expect(await deploy(name, exposed('a.example.com', { path: '/a', aliases: [host] }))).toContain(
      reason,
    );
  }
});

it('her backend cannot have the name of one in another namespace', async () => {
  expect(await deploy('pay-web', exposed('b.example.com'))).toContain("can't tell");
});

it.each([
  ['a', 'pay.example.com'],
  ['a', 'WINDLASS.example.com.'],
  ['a', '*.example.com'],
  ['a', '*.*.com'],
  ['a', 'shop.example.com,pay.example.com'],
  ['pay.example.com', 'shop.example.com'],
])('she cannot upload a certificate for %s and %s, in a Secret of any type', async (...names) => {
  const values = await issue(...names);
  expect(await setSecret('opaque', { 'tls.key': values['tls.key'] })).toMatch(/^200/);
  expect(await setSecret('opaque', { 'tls.crt': values['tls.crt'] })).toContain('Only an admin');
  expect(await setSecret('web-windlass-tls', values)).toContain('only an admin');
});

it("she can attach an admin's wildcard, but not her certificate for a host that she has lost", async () => {
  const attach = (tlsSecret: string) =>
    deploy('secure', exposed('secure.example.com', { tlsSecret }));
  expect(await setSecret('early', await issue('later.example.com'))).toMatch(/^200/);
  expect(await setSecret('company', await issue('*.example.com'), 'root')).toMatch(/^200/);
  await api.setTeams([own, { ...other, hosts: ['later.example.com'] }]);
  expect(await attach('early')).toContain('Only an admin');
  expect(await attach('company')).toMatch(/^202/);
  expect(await attach('early')).toContain('Only an admin');
  expect(await setSecret('company', await issue('*.example.com'))).toContain('Only an admin');
});

it('she cannot take the certificate from a host, and a renewal restarts nothing', async () => {
  const hosts = ['one.example.com', 'two.example.com'] as const;
  await setSecret('served', await issue('a', ...hosts));
  await deploy('served', exposed(hosts[0], { aliases: [hosts[1]], tlsSecret: 'served' }));
  expect(await setSecret('served', await issue('a', hosts[0]))).toMatch(/^409.*cover two.example/);
  expect(await setSecret('served', { 'tls.key': null })).toContain('is used by served');
  expect(await setSecret('served', await issue('a', ...hosts))).toMatch(
    /^200(?=.*"usedBy":\["served)(?=.*"deployments":\[\])/,
  );
});

it.each([
  ['forgotten', { 'app.kubernetes.io/managed-by': 'windlass' }, {}, 'has no record'],
  ['privileged', {}, { 'iam.amazonaws.com/role': 'admin' }, 'METADATA_ALLOW_LIST'],
])('only an admin can adopt a %s Deployment', async (name, labels, annotations, reason) => {
  const template = {
    metadata: { labels: { name }, annotations },
    spec: { containers: [{ name, image: 'web:1' }] },
  };
  const metadata = {
    namespace,
    name,
    labels,
    annotations: { 'windlass.dev/installation': await api.installation() },
  };
  const spec = { selector: { matchLabels: { name } }, template };
  await api.kube().create(deployments, { metadata, spec }, { fieldManager });
  expect(await send('eve', 'POST', `deployments/${name}/adopt`, { namespace })).toContain(reason);
  expect(await send('root', 'POST', `deployments/${name}/adopt`, { namespace })).toMatch(/^202/);
});
