/** The commands that change a deployment, with a stub API. */
import { expect, it } from 'vitest';
import { dryRun, healthy, request, standIn } from '../../testing/stand-in.ts';

it('only patches the image if the deployment is created concurrently', async () => {
  const api = await standIn([
    [200, { items: [] }],
    [412, { code: 'version-mismatch' }],
    [200, { items: [request] }],
    [202, request],
  ]);
  expect((await api.run('deploy web --image a:2 --create --no-wait')).code).toBe(0);
  expect(api.calls.map(({ method }) => method)).toEqual(['GET', 'PUT', 'GET', 'PATCH']);
  expect(api.calls[1]?.headers['if-none-match']).toBe('*');
});

it("requires the namespace before an admin changes a team's deployment", async () => {
  const problem = { code: 'validation-failed', namespaces: ['shop'] };
  const api = await standIn([], undefined, () => [400, problem]);
  const stderr = expect.stringContaining('add -n shop');
  expect(await api.run('restart web')).toMatchObject({ code: 2, stderr });
});

it('resolves a name, and checks the role, in one request', async () => {
  const api = await standIn([[202, request]], undefined, () => [200, { name: 'web.shop' }]);
  const urls: unknown[] = [];
  api.server.on('request', ({ url }) => url !== '/api/v1/ping' && urls.push(url));
  expect((await api.run('restart web --no-wait')).code).toBe(0);
  expect(urls).toEqual([
    '/api/v1/names/web?kind=deployment&role=responder',
    '/api/v1/deployments/web.shop/restart',
  ]);
});

it.each([
  [true, 'a:2', 'Promoting a:2'],
  [false, 'a:2', 'Cannot promote'],
  [true, 'a:2-kubectl', 'Cannot promote'],
])('promotes while pods are added, if they have worked: %s, %s', async (healthy, image, text) => {
  const api = await standIn(() => {
    const items = [{ ...request, healthy, spec: { image: 'a:2' } }];
    const live = { health: 'Progressing', readyReplicas: 1, image };
    return [200, { ...request, ...live, items }];
  });
  expect((await api.run('promote web --from a --to b --no-wait')).stderr).toContain(text);
});

it('replays and drops dead letters', async () => {
  const api = await standIn([
    [202, { ...request, operation: 'REPLAY' }],
    [200, healthy],
    ...['b', 'c'].map((identifier) => [200, { identifier, namespace: 'shop' }] as const),
    [204, ''],
  ]);
  expect((await api.run('replay a')).stdout).toBe(
    'deployment web replayed: revision 2 is healthy\n',
  );
  expect((await api.run('drop b c -o name')).stdout).toBe('b\nc\n');
});

it.each([
  ['replay', 'owner'],
  ['drop', 'deployer'],
])('does not %s any dead letter if a later one needs the role %s', async (verb, needed) => {
  const letters = ['dev', 'prod'].map(
    (namespace) => [200, { identifier: 'web', namespace, replayRole: 'owner' }] as const,
  );
  const detail = `You are a responder in prod. This needs the role ${needed}.`;
  const api = await standIn(letters, undefined, (url) =>
    url.endsWith(`role=${needed}&namespace=prod`)
      ? [403, { code: 'forbidden', detail }]
      : [200, {}],
  );
  const stderr = `error: ${detail}\n`;
  expect(await api.run(`${verb} a b`)).toMatchObject({ code: 3, stderr });
  expect(api.calls.map(({ method }) => method)).toEqual(['GET', 'GET']);
});

it('tells a responder who can accept the risk of a refused rollback', async () => {
  const me = { namespaces: [{ name: 'prod', role: 'responder' }] };
  const responses = [dryRun({ code: 'unsafe-change' }), [200, { namespace: 'prod' }] as const];
  const api = await standIn(responses, undefined, undefined, me);
  const stderr = expect.stringContaining('--accept-risk needs the role deployer');
  expect(await api.run('rollback web -n prod')).toMatchObject({ code: 3, stderr });
});
