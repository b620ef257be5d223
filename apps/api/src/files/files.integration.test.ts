/** Files without a cluster, with a stand-in for the worker. The command line's tests have real ones. */
import { required } from '@windlass/base';
import type { DeploymentEntry } from '@windlass/deployment-model';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type LentPreview, lendNamespace } from '../testing/previews.ts';
import { type Response, startTestApi, type TestApi } from '../testing/test-api.ts';
import {
  finishOldestOperation,
  finishOldestRevision,
  showDeployment,
} from '../testing/worker-stand-in.ts';

const files = '/api/v1/files';
const release = { args: ['migrate'] };
let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({
    nats: null,
    env: { QUOTA_DEPLOYMENTS_MAX: '0', QUOTA_REPLICAS_MAX: '0' },
  });
  await api.setTeams([
    {
      namespace: 'shop',
      team: 'shop',
      users: ['ada'],
      roles: { rita: 'responder' },
      hosts: ['*.shop.test'],
    },
    { namespace: 'blog', team: 'blog', users: ['bob'], roles: { ada: 'reader' } },
    { namespace: 'pr-1', team: 'shop', users: ['ada'], pool: { name: 'pr', hours: 72 } },
    { namespace: 'pr-2', team: 'shop', users: ['ada'], pool: { name: 'pr', hours: 72 } },
  ]);
});
afterAll(() => api.stop());

function deployment(name: string, version: number, body: object = {}, more: object = {}) {
  const identifier = name.includes('.') ? name : `${name}.shop`;
  return {
    kind: 'deployment',
    name: identifier,
    body: { image: `a:${version}`, ...body },
    ...more,
  };
}

function apply(
  documents: readonly object[],
  { user = 'ada', query = '', key = '', more = {} } = {},
) {
  const body = { documents, allowUnchecked: true, ...more };
  return api.call(user, 'POST', files + query, {
    body,
    headers: key === '' ? {} : { 'x-request-id': key },
  });
}

const read = (id: string, user = 'ada') => api.call(user, 'GET', `${files}/${id}`);
const listStates = ({ body }: Response): string[] =>
  body.documents.map(
    (each: { name: string; state: string }) => `${each.name.split('.')[0]} ${each.state}`,
  );
const listFields = ({ body }: Response): string[] =>
  body.errors.map(({ field }: { field: string }) => field);

async function readRequest(name: string) {
  const { body } = await api.call(
    'root',
    'GET',
    `/api/v1/deployments/requests?identifier=${name}.shop`,
  );
  return body.items[0];
}

/** Applies its oldest open revision, and shows its pods as ready. */
async function rollOut(name: string, health: 'Healthy' | 'Degraded' = 'Healthy'): Promise<void> {
  await finishOldestRevision(api, `${name}.shop`);
  await showDeployment(api, await readRequest(name), { health });
}

async function findEntry(file: string, name: string): Promise<DeploymentEntry> {
  const { documents } = required(await api.files.findFile(file), 'the file');
  return required(
    documents
      .filter((each) => each.kind === 'deployment')
      .find((each) => each.name === `${name}.shop`),
    name,
  );
}

const start = async (file: string, name: string) =>
  api.files.startWaiting(file, await findEntry(file, name));
const cancel = async (file: string, name: string) =>
  api.files.failWaiting(file, await findEntry(file, name), {
    code: 'superseded',
    message: 'overtaken',
  });

/** Both run version 1. In the returned file of version 2, `web` waits for the release of `api`. */
async function applyWithWait(prefix: string) {
  const names = { web: `${prefix}-web`, backend: `${prefix}-api` };
  await apply([deployment(names.web, 1), deployment(names.backend, 1)]);
  await rollOut(names.web);
  await rollOut(names.backend);
  const documents = [
    deployment(names.web, 2, {}, { source: 'shop.yaml' }),
    deployment(names.backend, 2, { release }),
  ];
  const response = await apply(documents);
  expect(listStates(response)).toEqual([`${names.web} waiting`, `${names.backend} applying`]);
  return { ...names, documents, id: String(response.body.id) };
}

describe('a file', () => {
  it('stores nothing if its last document is rejected, and lists the problems of all', async () => {
    const documents = [
      deployment('fine', 1),
      { kind: 'database', name: 'fine.shop', body: { engine: 'postgres' } },
      deployment('misspelt', 1, { replcas: 1 }),
      deployment('privileged', 1, { hostNetwork: true }),
    ];
    const rejected = await apply(documents);
    expect(rejected.status).toBe(400);
    expect(listFields(rejected)).toEqual([
      'documents[2].body.replcas',
      'documents[3].body.hostNetwork',
    ]);
    const dryRun = await apply(documents.slice(0, 2), { query: '?dryRun=server' });
    expect(dryRun.body).toMatchObject({
      valid: true,
      checked: false,
      documents: [{ index: 1, isNew: true }, { index: 0 }],
    });
    expect(await readRequest('fine')).toBeUndefined();
    const trail = await api.call('root', 'GET', '/api/v1/audit?limit=200');
    expect(JSON.stringify(trail.body)).not.toContain('fine.shop');
    expect((await api.call('ada', 'GET', '/api/v1/databases/fine.shop')).status).toBe(404);
  });

  it('needs the cluster, unless the request allows otherwise', async () => {
    const response = await apply([deployment('unchecked', 1)], { more: { allowUnchecked: false } });
    expect(response).toMatchObject({ status: 503, body: { checked: false } });
    expect(await readRequest('unchecked')).toBeUndefined();
  });

  it('adds nothing for a retry, even after a later file', async () => {
    const first = await apply([deployment('retried', 1)], { key: 'once' });
    await apply([deployment('retried', 2)]);
    const retry = await apply([deployment('retried', 1)], { key: 'once' });
    expect([first.status, retry.status, retry.body.id]).toEqual([202, 200, first.body.id]);
    expect(await readRequest('retried')).toMatchObject({ revision: 2, spec: { image: 'a:2' } });
    expect((await apply([deployment('retried', 3)], { key: 'once' })).status).toBe(422);
    expect((await read('once')).body.id).toBe(first.body.id);
  });

  it('reads a version from its text, and applies the limits of one request to each document', async () => {
    const text =
      '{"allowUnchecked":true,"documents":[{"kind":"deployment","name":"cpu.shop","body":{"image":"a:1","resources":{"limits":{"cpu":1.10}}}}]}';
    const headers = { 'x-user-id': 'ada', 'content-type': 'application/json' };
    await fetch(api.url + files, { method: 'POST', headers, body: text });
    expect((await readRequest('cpu')).spec.resources.limits.cpu).toBe('1.10');
    const many = deployment('many', 1, { args: Array.from({ length: 3_001 }, () => 'a') });
    expect(listFields(await apply([many]))).toEqual(['documents[0].body.args']);
    const huge = await apply([deployment('huge', 1, { args: ['a'.repeat(4_200_000)] })]);
    expect(huge).toMatchObject({ status: 413, body: { errors: [{ limit: 4_194_304 }] } });
  });

  it('can have 200 ordinary documents', async () => {
    const env = Array.from({ length: 20 }, (_, index) => ({
      name: `SETTING_${index}`,
      value: 'x'.repeat(60),
    }));
    const documents = Array.from({ length: 200 }, (_, index) =>
      deployment(`many-${index}`, 1, { env, service: { ports: [{ port: 80 }] } }),
    );
    const response = await apply(documents);
    expect([response.status, response.body.documents.length]).toEqual([202, 200]);
  });

  it("lets variables use a read-only login that it turns on, and not one that it doesn't", async () => {
    const database = (body: object) => ({
      kind: 'database',
      name: 'logins.shop',
      body: { engine: 'postgres', ...body },
    });
    const created = await apply([database({})]);
    await finishOldestOperation(
      api,
      created.body.documents[0].result.database.resourceName,
      'done',
      'cloudnative-pg',
    );
    const reader = deployment('reader', 1, {
      env: [{ name: 'DB', database: { name: 'logins', key: 'url', readOnly: true } }],
    });
    expect(listFields(await apply([reader, database({})]))).toEqual([
      'documents[0].body.env[0].database.readOnly',
    ]);
    expect(listStates(await apply([reader, database({ readOnlyLogin: true })]))).toEqual([
      'logins applying',
      'reader waiting',
    ]);
  });
});

describe('roles', () => {
  it('are checked for each document, and a denial is audited', async () => {
    const mixed = await apply([deployment('mine', 1), deployment('theirs.blog', 1)]);
    expect([mixed.status, listFields(mixed)]).toEqual([403, ['documents[1]']]);
    expect((await apply([deployment('mine', 1)], { user: 'rita' })).status).toBe(403);
    for (const user of ['bob', 'viewer']) {
      const body = { image: 'a:1' };
      const single = await api.call(user, 'PUT', '/api/v1/deployments/mine.shop', { body });
      expect(single.status).toBeGreaterThanOrEqual(403);
      expect((await apply([deployment('mine', 1)], { user })).status).toBe(single.status);
    }
    expect(await readRequest('mine')).toBeUndefined();
    await eventually(async () => {
      const { body } = await api.call('root', 'GET', '/api/v1/audit?limit=200');
      expect(body.items).toContainEqual(
        expect.objectContaining({ userId: 'ada', action: 'deployment.put', target: 'theirs.blog' }),
      );
    });
  });

  it("don't reach another team's deployment by its plain name", async () => {
    const plain = { kind: 'deployment', name: 'plain', body: { image: 'a:1', namespace: 'shop' } };
    await apply([plain]);
    const attempt = { ...plain, body: { image: 'evil:1' } };
    expect((await apply([attempt], { user: 'bob' })).body.code).toBe('identifier-taken');
    const assumed = await apply([deployment('own.blog', 1)], {
      user: 'rita',
      query: '?dryRun=server',
      more: { assumeDeleted: ['plain'] },
    });
    expect(assumed.status).toBe(403);
    expect((await readRequest('plain')).spec.image).toBe('a:1');
  });

  it("are confined to a preview's namespace and lifetime by its ID", async () => {
    const own = await lendNamespace(api, 'pr-1', 'own');
    const other = await lendNamespace(api, 'pr-2', 'other');
    const send = ({ headers }: LentPreview, ...names: string[]) => {
      const body = { documents: names.map((name) => deployment(name, 1)), allowUnchecked: true };
      return api.call('ada', 'POST', files, { body, headers });
    };
    const foreign = await send(other, 'web.pr-2');
    expect(listFields(await send(own, 'web.pr-1', 'intruder.pr-2'))).toEqual([
      expect.stringContaining('documents[1]'),
    ]);
    const seen = await api.call('ada', 'GET', `${files}/${foreign.body.id}`, own);
    const accepted = await send(own, 'web.pr-1');
    await api.previews.closePreview(required(own.id, 'an ID'));
    const late = await send(own, 'late.pr-1');
    expect([foreign, seen, accepted, late].map(({ status }) => status)).toEqual([
      202, 404, 202, 410,
    ]);
  });

  it('only show a file to those who can read all its documents', async () => {
    const { body } = await apply([deployment('both', 1), deployment('both.blog', 1)], {
      user: 'root',
    });
    const statuses = await Promise.all(
      ['ada', 'viewer', 'bob', 'rita'].map(async (user) => (await read(body.id, user)).status),
    );
    expect(statuses).toEqual([200, 200, 404, 404]);
  });
});

describe('a waiting revision', () => {
  it('is invisible to the queue until it starts, and `why` says what it waits for', async () => {
    const { web, backend, id } = await applyWithWait('held');
    expect((await api.revisions.findDue()).map(({ key }) => key)).not.toContain(`${web}.shop`);
    await expect(finishOldestRevision(api, `${web}.shop`)).rejects.toThrow('the lease is waiting');
    const why = await api.call('ada', 'GET', `/api/v1/why/${web}.shop`, {
      headers: { prefer: 'wait=6' },
    });
    expect(JSON.stringify(why.body)).toContain(
      `Revision 2 is waiting for the release of ${backend}`,
    );
    await rollOut(backend);
    expect(await start(id, web)).toBe('started');
    const waiting = api.call('ada', 'GET', `${files}/${id}?wait=rollout`);
    await rollOut(web);
    expect((await waiting).body).toMatchObject({
      state: 'succeeded',
      succeededAt: expect.any(String),
    });
  });

  it('is overtaken by a scale without its changes, and `status` shows the unfinished file', async () => {
    const { web, id, documents } = await applyWithWait('scaled');
    const scaled = await api.call('rita', 'POST', `/api/v1/deployments/${web}.shop/scale`, {
      body: { replicas: 3 },
    });
    expect(scaled.body.spec).toEqual({ image: 'a:1', replicas: 3 });
    expect([await start(id, web), await cancel(id, web)]).toEqual(['skipped', 'failed']);
    await rollOut(web);
    expect((await readRequest(web)).spec).toEqual({ image: 'a:1', replicas: 3 });
    expect((await read(id)).body.state).toBe('failed');
    const readWhy = async () =>
      JSON.stringify(
        (await api.call('ada', 'GET', `/api/v1/why/${web}.shop`, { headers: { prefer: 'wait=6' } }))
          .body,
      );
    expect(await readWhy()).toContain('The file shop.yaml is unfinished');
    const candidates = await api.status.listCandidates({ userId: null });
    expect(
      candidates.find(({ request }) => request.identifier === `${web}.shop`)?.unfinishedFile,
    ).toMatchObject({ revision: 2 });
    await apply(documents);
    expect(await readWhy()).not.toContain('unfinished');
  });

  it('either starts or is overtaken, if a scale races its start', async () => {
    for (let round = 0; round < 5; round += 1) {
      const { web, id } = await applyWithWait(`raced${round}`);
      const scaling = api.call('ada', 'POST', `/api/v1/deployments/${web}.shop/scale`, {
        body: { replicas: 3 },
      });
      // Each round starts later, so that both orders occur.
      for (let delay = 0; delay < round; delay += 1) await readRequest(web);
      const [outcome, scaled] = await Promise.all([start(id, web), scaling]);
      expect(`${outcome} ${scaled.body.spec.image}`).toBeOneOf(['started a:2', 'skipped a:1']);
    }
  });

  it('is cancelled by a PUT of the running spec, and by a rollback', async () => {
    const reverted = await applyWithWait('reverted');
    const put = await api.call('ada', 'PUT', `/api/v1/deployments/${reverted.web}.shop`, {
      body: { image: 'a:1' },
    });
    expect([put.status, put.body.revision]).toEqual([202, 3]);
    const { web } = await applyWithWait('undone');
    const rollback = await api.call('rita', 'POST', `/api/v1/deployments/${web}.shop/rollback`, {
      body: {},
    });
    expect(rollback.body).toMatchObject({ revision: 3, spec: { image: 'a:1' } });
  });

  it('leaves the running version to a rollback, also after it has failed', async () => {
    await apply([deployment('blocked-web', 0)]);
    await rollOut('blocked-web');
    const { web, id } = await applyWithWait('blocked');
    const error = { code: 'prerequisite-failed', message: 'The release has failed.' };
    await api.files.failWaiting(id, await findEntry(id, web), error);
    const rollback = await api.call('ada', 'POST', `/api/v1/deployments/${web}.shop/rollback`, {
      body: {},
    });
    expect(rollback.body).toMatchObject({ revision: 4, spec: { image: 'a:1' } });
  });

  it("is taken over by a file with the same spec, and gets that file's prerequisites", async () => {
    const { web, backend, id, documents } = await applyWithWait('repeated');
    const repeated = await apply(documents);
    expect(repeated.status).toBe(200);
    expect(listStates(repeated)).toEqual([`${web} waiting`, `${backend} applying`]);
    expect([await cancel(id, web), await start(repeated.body.id, web)]).toEqual([
      'skipped',
      'started',
    ]);
    await rollOut(backend);
    await rollOut(web);
    expect([(await read(id)).body.state, (await read(repeated.body.id)).body.state]).toEqual([
      'succeeded',
      'succeeded',
    ]);
  });

  it('only gets a host once it starts, so that the host always has one holder', async () => {
    const host = (name: string) => ({
      service: { ports: [{ port: 80 }] },
      ingress: { host: `${name}.shop.test` },
    });
    await apply([deployment('giver', 1, host('www'))]);
    await rollOut('giver');
    const { body } = await apply([
      deployment('giver', 2, host('old')),
      deployment('taker', 1, host('www')),
    ]);
    expect(body.documents[1].waitsFor).toMatchObject([{ index: 0, reason: 'host' }]);
    await finishOldestRevision(api, 'giver.shop', { kind: 'failure' });
    const scaled = await api.call('ada', 'POST', '/api/v1/deployments/giver.shop/scale', {
      body: { replicas: 2 },
    });
    expect(scaled.status).toBe(202);
    expect(await start(body.id, 'taker')).toBe('failed');
    expect((await readRequest('taker')).error.code).toBe('address-taken');
  });
});

describe('two overlapping files', () => {
  it('leave the later one whole, also in opposite orders and with waiting revisions', async () => {
    const names = ['one', 'two', 'three'].map((name) => `overlap-${name}`);
    for (let round = 0; round < 4; round += 1) {
      const toFile = (version: number, ordered: readonly string[]) =>
        ordered.map((name, position) =>
          deployment(name, version, position === 0 ? { release } : {}),
        );
      const responses = await Promise.all([
        apply(toFile(2 * round, names)),
        apply(toFile(2 * round + 1, names.toReversed())),
      ]);
      expect(responses.map(({ status }) => status)).toEqual([202, 202]);
      const requests = await Promise.all(names.map(readRequest));
      expect(new Set(requests.map(({ spec }) => spec.image)).size).toBe(1);
    }
  });
});

describe('the revision that undoes a file', () => {
  const listEarlier = ({ body }: Response) =>
    body.documents.map(
      (each: { versions: { earlierRevision: number | null } }) => each.versions.earlierRevision,
    );

  it('stays the same for a repeated run after a failure, and moves on after a success', async () => {
    const toFile = (version: number) => [deployment('good', version), deployment('bad', version)];
    expect(listEarlier(await apply(toFile(1)))).toEqual([null, null]);
    await rollOut('good');
    await rollOut('bad');
    // Nobody has read the first file since it has succeeded.
    const failed = await apply(toFile(2));
    await rollOut('good');
    await rollOut('bad', 'Degraded');
    const repeated = await apply(toFile(2));
    expect([repeated.body.state, listEarlier(repeated)]).toEqual(['failed', [1, 1]]);
    expect(listEarlier(await read(failed.body.id))).toEqual([null, null]);
    expect(listEarlier(await apply(toFile(3)))).toEqual([1, 1]);
    await rollOut('good');
    await rollOut('bad');
    expect(listEarlier(await apply(toFile(3)))).toEqual([null, null]);
    await showDeployment(api, await readRequest('bad'), { health: 'Degraded' });
    const broken = await apply(toFile(3));
    expect([listStates(broken), listEarlier(broken)]).toEqual([
      ['good done', 'bad unhealthy'],
      [null, null],
    ]);
  });

  it("is never older than somebody else's change", async () => {
    await apply([deployment('shared', 1)]);
    await rollOut('shared');
    await apply([deployment('shared', 2)]);
    await rollOut('shared', 'Degraded');
    await api.call('ada', 'PUT', '/api/v1/deployments/shared.shop', { body: { image: 'a:fixed' } });
    await rollOut('shared');
    expect(listEarlier(await apply([deployment('shared', 3)]))).toEqual([3]);
  });
});

describe('leftovers', () => {
  const from = (name: string, source: string) => deployment(name, 1, {}, { source });
  async function listLeftovers(documents: readonly object[], more = {}) {
    const { body } = await apply(documents, { more });
    return body.leftovers.map(({ name }: { name: string }) => name);
  }

  it('are the deployments that the same source had in the same namespace', async () => {
    await apply([
      from('left-a', 'app/a.yaml'),
      from('left-b', 'app/a.yaml'),
      from('left-c', 'app/c.yaml'),
    ]);
    expect(await listLeftovers([from('left-c', 'app/c.yaml')])).toEqual([]);
    expect(await listLeftovers([from('left-a.default', 'app/a.yaml')])).toEqual([]);
    expect(await listLeftovers([deployment('left-b', 1)])).toEqual([]);
    expect(await listLeftovers([from('left-a', 'app/a.yaml')])).toEqual(['left-b.shop']);
    expect(
      await listLeftovers([from('left-a', 'app/a.yaml'), from('left-b', 'app/c.yaml')]),
    ).toEqual(['left-c.shop']);
    expect(await listLeftovers([from('left-a', 'app/a.yaml')], { sources: ['app/'] })).toEqual([
      'left-b.shop',
      'left-c.shop',
    ]);
    await api.call('ada', 'DELETE', '/api/v1/deployments/left-c.shop');
    expect(await listLeftovers([from('left-b', 'app/c.yaml')])).toEqual([]);
  });
});

it('keeps the last file of each deployment, and prunes the others', async () => {
  const first = await apply([deployment('pruned', 1)]);
  const second = await apply([deployment('pruned', 2)]);
  for (const { body } of [first, second]) await api.files.scheduleFileCheck(body.id, null);
  await api.files.pruneFiles(0);
  expect([(await read(first.body.id)).status, (await read(second.body.id)).status]).toEqual([
    404, 200,
  ]);
});
