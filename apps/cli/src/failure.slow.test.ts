/** How the command line reports the errors and outages of a stub API. */
import { ExitCode, errorRegistry } from '@windlass/errors';
import { expect, it } from 'vitest';
import { request, type StubResponse, standIn } from './testing/stand-in.ts';

it('reports each error of the API with its exit code', async () => {
  for (const [code, { status, exitCode }] of Object.entries(errorRegistry)) {
    const errors = [{ field: 'replicas', message: 'is wrong' }];
    const api = await standIn([[status, { code, detail: 'No\u001b.', errors }]]);
    const result = await api.run('scale web 3 -o json');
    expect([code, result.code]).toEqual([code, ExitCode[exitCode]]);
    expect(result.stderr).toContain('error: No.\n  <replicas> is wrong\n');
    expect(JSON.parse(result.stdout).error).toMatchObject({
      code,
      errors: [{ field: '<replicas>', message: 'is wrong' }],
    });
  }
});

it('names the deployment, and not its request, if a viewer tries to deploy', async () => {
  const api = await standIn([
    [200, { items: [request] }],
    [404, { code: 'not-found', detail: 'There is no request r.' }],
  ]);
  const stderr = 'error: Deployment web not found, or you have read-only access.\n';
  expect(await api.run('deploy web --image a:2')).toEqual({ code: 3, stdout: '', stderr });
});

it('names the address of an API that is down, unresponsive, or behind a broken proxy', async () => {
  const pings: StubResponse[] = ['cut', 'never', [502, 'Bad Gateway']];
  await Promise.all(
    pings.map(async (ping) => {
      const api = await standIn([], ping);
      const { code, stdout, stderr } = await api.run('restart web');
      expect([code, stdout, api.calls]).toEqual([4, '', []]);
      expect(stderr).toContain(api.url);
      expect(stderr).toContain('Check WINDLASS_URL');
      expect(stderr).toContain(Array.isArray(ping) ? "check the API's pods" : 'the API is down');
      expect(stderr).not.toContain('network');
    }),
  );
});

it('says what is missing or was done', async () => {
  const engine = { engine: 'postgres', operator: 'cloudnative-pg', versions: [] };
  const api = await standIn([
    [200, { items: [engine], changedKeys: ['B'], deployments: [], usedBy: ['web'] }],
  ]);
  for (const [line, text] of [
    ['promote web --from staging', 'Add --to'],
    ['secret list -n shop --context us,eu', 'take several contexts'],
    ['secret unset keys B -n shop', 'updated: removed B'],
    ['secret unset keys B -n shop', 'It is used by web. No pods need a restart.'],
    ['get engines', 'chosen by the operator'],
  ] as const) {
    const { stdout, stderr } = await api.run(line);
    expect.soft(stdout + stderr).toContain(text);
  }
});

it.each<[string, StubResponse, number, RegExp]>([
  ['run web -- bill', [504, ''], 125, /^(?!.*Try again).*may have run.*windlass get runs web/s],
  ['drop a', 'cut', 4, /may have been made.*windlass get audit/],
  ['drop a', [409, { code: 'conflict', detail: 'No.' }], 3, /^error: No.\n$/],
])('says whether the outcome of `%s` is unknown after %j', async (line, response, code, text) => {
  const api = await standIn([response]);
  expect(await api.run(line)).toMatchObject({ code, stderr: expect.stringMatching(text) });
});
