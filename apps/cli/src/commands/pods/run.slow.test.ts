/** One-off commands, with a stub API. */
import { eventually } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { standIn, start } from '../../testing/stand-in.ts';

const running = { name: 'job', state: 'running', active: true, startedAt: 'then', message: null };

it('run prints each line once and returns the exit code, even if the log keeps breaking', async () => {
  const logs = ['data: a\n\n', 'data: a\n\ndata: b\n\n'];
  const failed = { ...running, state: 'failed', active: false, exitCode: 7, message: 'exited' };
  const api = await standIn((url) => {
    if (url.includes('/logs')) return [200, logs.shift()];
    return url.endsWith('/runs') ? [202, running] : [200, { items: [logs[1] ? running : failed] }];
  });
  const stderr = expect.stringContaining('The log is incomplete.');
  expect(await api.run('run web -- false')).toEqual({ code: 7, stdout: 'a\nb\n', stderr });
});

it.each([
  ['SIGINT', [null, 'SIGINT']],
  ['SIGTERM', [143, null]],
] as const)('%s stops a run', async (signal, exit) => {
  const api = await standIn((url) => (url.includes('?') ? 'never' : [200, running]));
  const { child, seen, exited } = start(['run', 'web', '--', 'sleep', '9'], api.env);
  await eventually(() => expect(seen.stderr).toContain('Started'));
  child.kill(signal);
  expect(await exited).toEqual(exit);
  expect(api.calls.map(({ url }) => url)).toContain('/api/v1/deployments/web/runs/job/stop');
});

it('a second SIGTERM does not abort the stop of a run', async () => {
  let stops = 0;
  const api = await standIn((url) => {
    if (!url.endsWith('/stop')) return url.includes('?') ? 'never' : [200, running];
    stops += 1;
    if (stops > 1) return [200, running];
    child.kill('SIGTERM');
    return 'cut';
  });
  const { child, seen, exited } = start(['run', 'web', '--', 'sleep', '9'], api.env);
  await eventually(() => expect(seen.stderr).toContain('Started'));
  child.kill('SIGTERM');
  expect([await exited, stops]).toEqual([[143, null], 2]);
});

it("run keeps waiting after a proxy's error", async () => {
  const succeeded = { ...running, state: 'succeeded', active: false };
  const api = await standIn([
    [202, running],
    [504, ''],
    [200, { items: [succeeded] }],
    [200, ''],
  ]);
  expect((await api.run('run web -- true')).code).toBe(0);
});
