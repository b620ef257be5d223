/** `run` and `exec` never exit with a code that could be that of the user's command. */
import { expect, it } from 'vitest';
import { type StubResponse, standIn } from './testing/stand-in.ts';

it.each<[string, string, StubResponse]>([
  ['NAME web true', 'usage', 'never'],
  ['NAME --bad web -- true', 'usage', 'never'],
  ['--bad -n shop NAME web -- true', 'usage', 'never'],
  ['NAME web --context missing -- true', 'usage', 'never'],
  ['NAME web -- true', 'forbidden', [403, { code: 'forbidden' }]],
  ['NAME web -- true', 'queue-full', [409, { code: 'queue-full' }]],
])('`%s` exits with 125 after the error %s', async (line, code, response) => {
  const api = await standIn([response]);
  for (const name of ['run', 'exec']) {
    const result = await api.run(`-o json ${line.replace('NAME', name)}`);
    expect([result.code, JSON.parse(result.stdout).error.code]).toEqual([125, code]);
  }
});

it('does not mistake a name for the command', async () => {
  const api = await standIn([]);
  expect((await api.run('-n run scale exec many')).code).toBe(2);
});

it.each([
  ['Error', 4, 4],
  ['OOMKilled', 137, 137],
  ['DeadlineExceeded', 0, 125],
  ['DeadlineExceeded', 143, 125],
  ['Stopped', 1, 125],
  ['ErrImagePull', null, 125],
])('a run that ends with %s and the code %s exits with %i', async (reason, exitCode, code) => {
  const run = { name: 'job', state: 'failed', active: false, reason, exitCode };
  const api = await standIn((url) => [200, url.includes('/logs') ? '' : { ...run, items: [run] }]);
  expect((await api.run('run web -- true')).code).toBe(code);
});
