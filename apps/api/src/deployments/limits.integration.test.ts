/** What limits the cost of a deployment: the size of its spec, of pages, and of its history. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDeploymentCalls, summarize } from '../testing/deployment-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision } from '../testing/worker-stand-in.ts';

let api: TestApi;
beforeAll(async () => {
  api = await startTestApi();
});
afterAll(() => api.stop());

const { running, put } = createDeploymentCalls(() => api);
const deployments = '/api/v1/deployments';
const patch = (id: string, body: object) =>
  api.call('alice', 'PATCH', `${deployments}/requests/${id}`, { body });
const post = (path: string, body: object, headers: Record<string, string> = {}) =>
  api.call('alice', 'POST', `${deployments}/${path}`, { body, headers });
const toNote = (kilobytes: number, name = 'note') => ({
  annotations: { [name]: 'x'.repeat(kilobytes * 1_000) },
});

/** A takeover or a catch-up can store such a spec. */
async function createOversized(user = 'alice') {
  const request = await running(user);
  await api.requests.transaction(
    (tx) => tx.$executeRaw`
      UPDATE revisions SET spec = spec || ${JSON.stringify(toNote(240))}::jsonb
       WHERE identifier = ${request.identifier}`,
  );
  return request;
}

describe('the limits of a spec', () => {
  it('are checked before the policy', async () => {
    const { body } = await put('large', { image: 'nginx:1.27', hostNetwork: true, ...toNote(240) });
    expect(body.errors).toMatchObject([{ field: 'annotations', limit: 65_536 }]);
  });

  it('apply to the sum of several patches, and to a run', async () => {
    const { id, identifier } = await running('alice');
    expect(summarize(await patch(id, toNote(40, 'a')))).toBe('202 UPDATE 2');
    expect(summarize(await patch(id, toNote(40, 'b')))).toBe('400 validation-failed');
    const run = await post(`${identifier}/runs`, { command: ['x'.repeat(70_000)] });
    expect(run.body.errors).toMatchObject([{ field: 'command', limit: 65_536 }]);
  });

  it('allow everything but growth if the spec is already too large', async () => {
    const { id, identifier } = await createOversized();
    const responses = [
      await patch(id, toNote(241)),
      await post(`${identifier}/scale`, { replicas: 10 }),
      await api.call('alice', 'POST', `${deployments}/${identifier}/restart`),
      await patch(id, toNote(100)),
      await post(`${identifier}/rollback`, { revision: 1 }),
      await post(`${identifier}/rollback`, { revision: 4 }),
      await api.call('alice', 'DELETE', `${deployments}/${identifier}`),
    ];
    expect(responses.map(summarize)).toEqual([
      '400 validation-failed',
      '202 SCALE 2',
      '202 RESTART 3',
      '202 UPDATE 4',
      '202 ROLLBACK 5',
      // That revision was never applied.
      '409 conflict',
      '202 DELETE 6',
    ]);
  });

  it('leave at most 100 problems to report', async () => {
    const env = Array.from({ length: 500 }, () => ({ name: '=' }));
    expect((await put('wrong', { image: 'nginx:1.27', env })).body.errors).toHaveLength(100);
  });
});

it('limits the parameters of a database', async () => {
  const config = Object.fromEntries(
    Array.from({ length: 17 }, (_, index) => [`app.p${index}`, 'x'.repeat(1_000)]),
  );
  const body = { name: 'orders', engine: 'postgres', config };
  const response = await api.call('alice', 'POST', '/api/v1/databases', { body });
  expect(response.body.errors).toContainEqual(
    expect.objectContaining({ field: 'config', limit: 16_384 }),
  );
});

describe('a page', () => {
  /** The revision numbers on each page. */
  async function readPages(user: string, path: string): Promise<number[][]> {
    const pages = [];
    let query = '';
    do {
      const { body } = await api.call(user, 'GET', `${deployments}${path}${query}`);
      pages.push(body.items.map(({ revision }: { revision: number }) => revision));
      query = body.nextCursor === null ? '' : `?cursor=${body.nextCursor}`;
    } while (query !== '');
    return pages;
  }

  it('of the history ends when its specs and their predecessors have 1 MiB', async () => {
    const { identifier } = await createOversized();
    for (const replicas of [2, 3, 4, 5]) await post(`${identifier}/scale`, { replicas });
    expect(await readPages('alice', `/${identifier}/history`)).toEqual([[5, 4], [3, 2], [1]]);
  });

  it('of requests ends at 1 MiB', async () => {
    for (let count = 0; count < 6; count += 1) await createOversized('bob');
    expect((await readPages('bob', '/requests')).map((page) => page.length)).toEqual([4, 2]);
  });

  it('of deployments ends at 1 MiB, even if PostgreSQL has compressed them', async () => {
    for (let count = 0; count < 6; count += 1) await running('carol');
    const labels = JSON.stringify(toNote(240).annotations);
    await api.requests.transaction(
      (tx) => tx.$executeRaw`
        UPDATE deployments SET labels = ${labels}::jsonb WHERE user_id = 'carol'`,
    );
    expect((await readPages('carol', '')).map((page) => page.length)).toEqual([4, 2]);
  });
});

it("recognizes the retry of a pruned revision, and explains why it can't be restored", async () => {
  const { identifier } = await running('alice');
  const scale = (revision: number, query = '') =>
    post(
      `${identifier}/scale${query}`,
      { replicas: revision % 2 },
      { 'x-request-id': `scale-${revision}` },
    );
  for (let revision = 2; revision <= 103; revision += 1) {
    await scale(revision);
    await finishOldestRevision(api, identifier);
  }
  await api.requests.pruneRevisions();

  expect(summarize(await scale(2))).toBe('200 SCALE 103');
  expect((await scale(2, '?wait=applied')).body.waited.outcome).toBe('superseded');
  const rollback = await post(`${identifier}/rollback`, { revision: 2 });
  expect(rollback.body.detail).toContain('Revision 2 is no longer kept');
  const history = await api.call('alice', 'GET', `${deployments}/${identifier}/history?limit=200`);
  expect(history.body.items.slice(99)).toMatchObject([
    { revision: 4, summary: 'replicas 1 -> 0' },
    { revision: 3, summary: 'scale; the previous revision is no longer kept', changes: [] },
    { revision: 1, summary: 'created with nginx:1.27' },
  ]);
});
