/** When `--rollback-on-failure` keeps the version, with a stub API. */
import { expect, it } from 'vitest';
import { runWindlass } from '../../testing/run.ts';
import { request, standIn } from '../../testing/stand-in.ts';
import { appliedFile, deploymentDocument } from '../../testing/stand-in-files.ts';

const file =
  'items: [{deployment: first, image: "a:2"}, {deployment: web, image: "a:2"}, {deployment: last, image: "a:2"}]';

/** The deployment `web` fails, either in its rollout, or by a restart during the soak. */
async function apply(phase: 'rollout' | 'soak', diagnosis: object) {
  let restarts = 0;
  const spec = { image: 'a:2' };
  const documents = ['first', 'web', 'last'].map((name) =>
    phase === 'rollout' && name === 'web'
      ? deploymentDocument(name, 'failed', { spec, waited: { outcome: 'degraded' } })
      : deploymentDocument(name, 'done', { spec }),
  );
  const api = await standIn((url, method) => {
    if (url.startsWith('/api/v1/files')) return appliedFile(...documents);
    const [, id = 'web'] = /\/(first|web|last)\b/.exec(url) ?? [];
    const own = { ...request, id, identifier: id, spec };
    if (method !== 'GET') return [202, own];
    if (url.includes('/why/')) {
      const found = { kind: 'deployment', causes: ['The cause'], stillWorks: null, next: [] };
      return [200, { items: [{ ...found, ...diagnosis }] }];
    }
    if (url.includes('/pods')) {
      if (id === 'web') restarts += 1;
      return [
        200,
        { items: [{ name: id, deletedAt: null, restarts: id === 'web' ? restarts : 0 }] },
      ];
    }
    const outcome = phase === 'rollout' && id === 'web' ? 'degraded' : 'healthy';
    const earlier = { ...own, revision: 1, status: 'SUCCESS' };
    return [200, { ...own, waited: { outcome }, items: [earlier], nextCursor: null }];
  });
  const result = await runWindlass('apply -f - --rollback-on-failure --soak 1m', api.env, file);
  return { ...result, rollbacks: api.calls.filter(({ url }) => url?.includes('/rollback')).length };
}

it.each(['rollout', 'soak'] as const)(
  'keeps all versions if a database fails the %s',
  async (phase) => {
    expect(await apply(phase, { externalCause: 'database' })).toMatchObject({
      code: 1,
      rollbacks: 0,
      stderr: expect.stringMatching(/The cause.*Nothing was rolled back.*because of a database/s),
    });
  },
);

it('rolls back the whole file if the change may be at fault too', async () => {
  const diagnosis = { dependency: { name: 'orders' } };
  expect(await apply('rollout', diagnosis)).toMatchObject({ code: 1, rollbacks: 3 });
});
