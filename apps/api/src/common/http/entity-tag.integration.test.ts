import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { callRoute, createResources, getResourceKind } from '../../testing/access-fixture.ts';
import { paths } from '../../testing/check-responses.ts';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';
import { finishOldestOperation } from '../../testing/worker-stand-in.ts';

let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({ nats: null });
});
afterAll(() => api.stop());

describe('If-Match, on every endpoint of databases and deployments that takes it', () => {
  const routes = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods)
      .filter(([, { parameters = [] }]) => parameters.some(({ name }) => name === 'If-Match'))
      .map(([method]) => `${method.toUpperCase()} ${path}`),
  );
  /** N stands for the current version. After a match, the change may still fail for another reason. */
  const table = {
    '"0"': 412,
    '"0", "999"': 412,
    'W/"N"': 412,
    '"other"': 412,
    N: 400,
    '"N': 400,
    '*, "N"': 400,
    '"0", "N"': 'matches',
    'W/"0", "N.123"': 'matches',
    '*': 'matches',
  };

  it.each(routes)('%s', async (route) => {
    const name = `matched-${routes.indexOf(route)}`;
    const { names, ...target } = await createResources(api, name, { name, namespace: 'default' });
    const database = await api.call(name, 'GET', `/api/v1/databases/${name}`);
    // Only an operation that has failed can be retried.
    await finishOldestOperation(api, database.body.resourceName, 'failed');
    const [id = ''] = names[getResourceKind(route)];
    const resource = route.includes('/deployments/') ? 'deployments/requests' : 'databases';
    const results: Record<string, unknown> = {};
    for (const tags of Object.keys(table)) {
      const current = await api.call(name, 'GET', `/api/v1/${resource}/${name}`);
      const [version = ''] = /\d+/.exec(current.headers.get('etag') ?? '') ?? [];
      const headers = { 'if-match': tags.replace('N', version) };
      const { status } = await callRoute(api, name, route, { ...target, id, headers });
      results[tags] = status === 400 || status === 412 || status >= 500 ? status : 'matches';
    }
    expect(results).toEqual(table);
  });
});
