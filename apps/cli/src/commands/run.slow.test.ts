/** One-off commands, with a stub API. */
import { eventually } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { standIn, start } from '../testing/stand-in.ts';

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

it('Ctrl+C stops a run', async () => {
  const api = await standIn((url) => (url.includes('?') ? 'never' : [200, running]));
  const { child, seen, exited } = start(['run', 'web', '--', 'sleep', '9'], api.env);
  await eventually(() => expect(seen.stderr).toContain('Started'));
  child.kill('SIGINT');
  expect(await exited).toEqual([null, 'SIGINT']);
  expect(api.calls.map(({ url }) => url)).toContain('/api/v1/deployments/web/runs/job/stop');
});
