/** A team's secrets, on a real Kubernetes API server: what they hold, and who can reach them. */
import { hash } from 'node:crypto';
import { secrets } from '@windlass/kube';
import { secretLabel } from '@windlass/kube-model';
import { connectForTest } from '@windlass/postgres/testing';
import { shortName } from '@windlass/team-model';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';

const deployments = '/api/v1/deployments';
const databases = '/api/v1/databases';
/** Carol is a member of another team. */
const teams = [{ namespace: 'blog', team: 'blog', users: ['carol'] }];

let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({
    kubernetes: true,
    kubedb: true,
    env: { DEFAULT_NAMESPACE: 'default' },
  });
});
afterAll(() => api.stop());

const fetchItems = async (user: string, path: string, ...fields: string[]) =>
  (await api.call(user, 'GET', path)).body.items.map((item: Record<string, unknown>) =>
    fields.map((field) => String(item[field])).join(' '),
  );

describe('secrets', () => {
  const getPath = (name = '') => `/api/v1/secrets/${api.namespace}${name && '/'}${name}`;
  const patch = (name: string, values: object, user = 'erin') =>
    api.call(user, 'PATCH', getPath(name), { body: { values } });
  const read = async (name: string) =>
    (await api.kube().get(secrets, { namespace: api.namespace, name })).data;
  const use = (name: string, spec: object) =>
    api.call('erin', 'PUT', `${deployments}/${name}.${api.namespace}`, {
      body: { image: 'a:1', ...spec },
    });
  const listOutcomes = async (name: string, values: object) =>
    (await patch(name, values)).body.deployments.map(
      (each: { identifier: string; outcome: string }) =>
        `${shortName(each.identifier)} ${each.outcome}`,
    );
  const join = (users: string[]) =>
    api.setTeams([...teams, { namespace: api.namespace, team: 'vault', users }]);
  beforeAll(() => join(['erin', 'frank']));

  it('are merged, also concurrently, and their values are in no table, log or response', async () => {
    const value = 'hunter2-hunter2';
    const responses = await Promise.all([
      ...['A', 'B', 'constructor'].map((key) => patch('merged', { [key]: value })),
      patch('merged', { A: '1', [`B=${value}`]: '' }),
      patch('merged', { [`B=${value}`]: true }),
      patch('merged', { A: { base64: value } }),
      api.call('erin', 'PATCH', getPath('merged'), { body: `{"values": ${value}` }),
    ]);
    expect(responses.map(({ status }) => status)).toEqual([200, 200, 200, 400, 400, 400, 400]);
    expect(responses[3]?.body.errors).toMatchObject([
      { field: 'values', message: expect.stringMatching(/^key 2 must be .* such as API_KEY$/) },
    ]);
    const changed = await patch('merged', { A: value, B: null, C: { base64: '/wA=' } }, 'frank');
    expect(changed.body).toMatchObject({ changedKeys: ['B', 'C'], changedBy: 'frank' });
    expect(await read('merged')).toEqual({ A: btoa(value), constructor: btoa(value), C: '/wA=' });
    const { changedAt } = changed.body;
    expect((await patch('merged', { A: value })).body).toMatchObject({
      changedAt,
      changedBy: 'frank',
    });
    expect(await fetchItems('frank', getPath(), 'name', 'keys')).toEqual([
      'merged A,C,constructor',
    ]);
    const trail = `/api/v1/audit?target=${api.namespace}/merged&user=frank`;
    expect(await fetchItems('erin', trail, 'action', 'detail')).toEqual([
      'secret.update Changed keys: B, C',
    ]);
    const postgres = await connectForTest(api.databaseUrl);
    const { rows: tables } = await postgres.pool.query(
      `SELECT query_to_xml('TABLE ' || quote_ident(tablename), false, false, '')::text
         FROM pg_tables WHERE schemaname = 'public'`,
    );
    await postgres.close();
    const seen = JSON.stringify([responses, changed, api.logLines, tables]);
    expect(seen).toContain('Changed keys: B, C');
    for (const text of ['hunter2', btoa(value), hash('sha256', value)])
      expect(seen).not.toContain(text);
  });

  it('restart their users once per change, and a retry catches up', async () => {
    await patch('used', { A: '1' });
    await use('all', { envFrom: [{ secretRef: { name: 'used' } }] });
    await use('one', { env: [{ name: 'A', secretKeyRef: { name: 'used', key: 'A' } }] });
    await use('text', { env: [{ name: 'A', value: 'used' }] });
    expect(await fetchItems('erin', getPath(), 'name', 'usedBy')).toContain(
      `used all.${api.namespace},one.${api.namespace}`,
    );
    expect(await listOutcomes('used', { A: '1' })).toEqual(['all up-to-date', 'one up-to-date']);
    expect(await listOutcomes('used', { A: '2' })).toEqual(['all restarted', 'one restarted']);
    // Like a crash after the write.
    expect(await listOutcomes('used?restart=false', { A: '3', B: '1' })).toEqual([]);
    await api.call('erin', 'POST', `${deployments}/all.${api.namespace}/restart`);
    expect(await listOutcomes('used', { A: '3' })).toEqual(['all up-to-date', 'one restarted']);
    expect(await listOutcomes('used', { A: '3' })).toEqual(['all up-to-date', 'one up-to-date']);

    expect((await patch('used', { A: null })).body.detail).toMatch(/^The key A is used by one\./);
    expect((await patch('used', { B: null })).status).toBe(200);
    const remove = () => api.call('erin', 'DELETE', getPath('used'));
    expect((await remove()).body.detail).toMatch(/^The secret used is used by all, one\./);
    await use('all', {});
    await api.call('erin', 'DELETE', `${deployments}/one.${api.namespace}`);
    expect([(await remove()).status, (await remove()).status]).toEqual([204, 404]);
  });

  it('keep the logins of other registries, which restart no pods', async () => {
    const toConfig = (...hosts: string[]) =>
      JSON.stringify({ auths: Object.fromEntries(hosts.map((host) => [host, { auth: host }])) });
    const key = '.dockerconfigjson';
    await patch('pull?keepLogins=true', { [key]: toConfig('a') });
    await use('private', { imagePullSecrets: ['pull'] });
    expect(await listOutcomes('pull?keepLogins=true', { [key]: toConfig('b') })).toEqual([]);
    expect(await read('pull')).toEqual({ [key]: btoa(toConfig('a', 'b')) });
    await patch('pull', { [key]: toConfig('b') });
    expect(await read('pull')).toEqual({ [key]: btoa(toConfig('b')) });
    await api.kube().delete(secrets, { namespace: api.namespace, name: 'pull' });
  });

  it('have a size limit, and never replace those of databases or kubectl', async () => {
    await patch('full', { A: 'é'.repeat(60_000) });
    const tooLarge = await patch('full', { B: 'b', C: 'c'.repeat(20_000) });
    expect(tooLarge.body.errors).toMatchObject([{ field: 'values.C', limit: 131_072 }]);
    const guess = (letter: string) =>
      patch('full', { A: letter.repeat(60_000), C: 'c'.repeat(20_000) });
    expect((await guess('é')).body.errors).toEqual((await guess('è')).body.errors);
    expect((await patch('full', { '..A': '1' })).status).toBe(400);
    expect(Object.keys((await read('full')) ?? {})).toEqual(['A']);
    const metadata = { namespace: api.namespace, name: 'foreign' };
    await api.kube().create(secrets, { metadata }, { fieldManager: 'kubectl' });
    const body = { name: 'vault', namespace: api.namespace, engine: 'postgres' };
    const { database } = (await api.call('erin', 'POST', databases, { body })).body;
    for (const name of ['foreign', `${database.resourceName}-auth`]) {
      expect((await patch(name, { A: '1' })).status).toBe(409);
      expect((await api.call('erin', 'DELETE', getPath(name))).status).toBe(409);
    }
    expect((await patch('foreign', { A: '1' })).body.code).toBe('foreign-object');
    // As after an adoption under another name.
    const postgres = await connectForTest(api.databaseUrl);
    await postgres.pool.query(`UPDATE databases SET resource_name = 'old-abc12' WHERE id = $1`, [
      database.id,
    ]);
    await postgres.close();
    expect((await patch('old-abc12-auth', { A: '1' })).body.next).toMatchObject([
      { action: 'rotate-credentials', target: { name: 'vault' } },
    ]);
    const first = (await api.call('erin', 'GET', `${getPath()}?limit=1`)).body;
    const rest = await fetchItems('erin', `${getPath()}?cursor=${first.nextCursor}`, 'name');
    expect([first.items[0].name, ...rest]).toEqual(['full', 'merged']);
  });

  it('are listed in pages of about 1 MiB', async () => {
    const { namespace } = api;
    const keys = Array.from({ length: 2_400 }, (_, index) => String(index).padEnd(250, 'k'));
    const data = Object.fromEntries(keys.map((key) => [key, '']));
    const names = ['big-1', 'big-2', 'big-3'];
    for (const name of names) {
      const metadata = { namespace, name, labels: { [secretLabel]: 'true' } };
      await api.kube().create(secrets, { metadata, data }, { fieldManager: 'kubectl' });
    }
    const first = (await api.call('erin', 'GET', getPath())).body;
    const rest = await fetchItems('erin', `${getPath()}?cursor=${first.nextCursor}`, 'name');
    expect(first.items).toMatchObject([{ name: 'big-1' }, { name: 'big-2' }]);
    expect(rest[0]).toBe('big-3');
    for (const name of names) await api.kube().delete(secrets, { namespace, name });
  });

  it('are audited with their keys, but not as accepted if Kubernetes rejects the change', async () => {
    const keys = Array.from({ length: 30 }, (_, index) => `K${index + 10}`);
    await patch('frozen', Object.fromEntries(keys.map((key) => [key, '1'])));
    const key = { namespace: api.namespace, name: 'frozen' };
    await api.kube().mergePatch(secrets, key, { immutable: true }, { fieldManager: 'kubectl' });
    expect((await patch('frozen', { A: '1' })).body.code).toBe('refused-by-kubernetes');
    const trail = `/api/v1/audit?target=${api.namespace}/frozen`;
    await eventually(async () =>
      expect(await fetchItems('erin', trail, 'outcome', 'detail')).toEqual([
        'refused-by-kubernetes null',
        `accepted Changed keys: ${keys.join(', ')}`,
      ]),
    );
  });

  it('are closed to other teams, former members and shared namespaces; viewers see keys', async () => {
    await join(['erin']);
    const listStatuses = async (user: string) => [
      (await api.call(user, 'GET', getPath())).status,
      (await patch('merged', { A: 'guess' }, user)).status,
      (await api.call(user, 'DELETE', getPath('merged'))).status,
    ];
    expect(await listStatuses('carol')).toEqual([404, 404, 404]);
    expect(await listStatuses('frank')).toEqual([404, 404, 404]);
    expect(await listStatuses('viewer')).toEqual([200, 404, 404]);
    expect(await listStatuses('root')).toEqual([200, 200, 204]);
    const shared = await api.call('root', 'PATCH', '/api/v1/secrets/default/a', {
      body: { values: { A: '1' } },
    });
    expect(shared.status).toBe(404);
  });
});
