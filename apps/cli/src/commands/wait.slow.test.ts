/** When a command that waits for a change succeeds, with a stub API. */
import { expect, it } from 'vitest';
import { runWindlass } from '../testing/run.ts';
import { healthy, request, standIn } from '../testing/stand-in.ts';
import { appliedFile, databaseDocument } from '../testing/stand-in-files.ts';

it('makes a change once and waits for it, while the API restarts', async () => {
  const api = await standIn(['cut', [202, request], 'cut', [503, ''], [200, healthy]]);
  expect(await api.run('restart web')).toMatchObject({ code: 0 });
  const [first, second] = api.calls.map(({ headers }) => headers['x-request-id']);
  expect(second).toBe(first ?? 'a key');
});

it.each([
  [{ waited: { outcome: 'timeout' } }, 4, 'The change continues'],
  [{ revision: 3, waited: { outcome: 'superseded' } }, 3, 'superseded by revision 3'],
  [{ revision: 3, waited: { outcome: 'suspended' } }, 3, 'is paused'],
  [{ revision: 3, waited: { outcome: 'drifted' } }, 3, 'is not healthy'],
])('does not report success after %j', async (last, code, text) => {
  const api = await standIn([
    [202, request],
    [200, { ...request, ...last }],
  ]);
  const result = await api.run('restart web --timeout 1s');
  expect(result).toMatchObject({ code, stdout: '', stderr: expect.stringContaining(text) });
});

it('does not succeed with a database that is unchanged, but unhealthy', async () => {
  const api = await standIn([appliedFile(databaseDocument('orders', 'unhealthy'))]);
  const file = 'database: orders\nengine: postgres';
  expect(await runWindlass('apply -f - --timeout 1s', api.env, file)).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('waiting for database orders'),
  });
});

it.each([
  ['a restart that crashes', ['RESTART'], 'degraded', 1],
  ['a restart that crashes, and was scaled', ['SCALE', 'RESTART'], 'degraded', 1],
  ['a restart that is paused', ['RESTART', 'PAUSE'], 'suspended', 3],
  ['a restart that has worked, and a pause', ['PAUSE', 'RESTART healthy'], 'suspended', 0],
  ['a restart, and a scale to 0', ['SCALE', 'RESTART'], 'unverified', 0],
  ['a restart, and an edit with kubectl', ['RESTART'], 'superseded', 0],
  ['a later change, which the next `apply` may fix', ['UPDATE', 'RESTART'], 'degraded', 0],
])('sets an unchanged secret after %s', async (_, history, outcome, code) => {
  const deployments = [{ identifier: 'web', request: 'r', outcome: 'up-to-date', revision: 2 }];
  const items = history.map((each) => each.split(' '));
  const newest = { ...request, namespace: 'shop', error: null, spec: { replicas: 0 } };
  const api = await standIn([
    [200, { changedKeys: [], deployments }],
    [200, newest],
    [200, { items: items.map(([operation, healthy]) => ({ operation, healthy })) }],
    [200, { ...newest, waited: { outcome } }],
  ]);
  expect(await runWindlass('secret set keys A -n shop', api.env, 'no')).toMatchObject({ code });
});
