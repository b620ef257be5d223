/** The command line as a process: signals, closed pipes and a missing home folder. */
import { eventually } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { request, standIn, start } from './testing/stand-in.ts';
import { appliedFile, deploymentDocument, rejectedFile } from './testing/stand-in-files.ts';

it('ignores SIGUSR1, and reports after Ctrl+C that the change continues', async () => {
  const api = await standIn([[202, request], 'never']);
  const { child, seen, exited } = start(['restart', 'web'], api.env);
  await eventually(() => expect(seen.stderr).toContain('Waiting'));
  child.kill('SIGUSR1');
  child.kill('SIGINT');
  // After an exit code, even 130, a shell would run the next command of its script.
  expect(await exited).toEqual([null, 'SIGINT']);
  expect(seen.stderr).not.toContain('Debugger');
  expect(seen.stderr).toContain('To check on it, run: windlass why deployment/web');
});

it('works for a user without a home folder', async () => {
  const api = await standIn([[204, '']]);
  const withoutHome = `data:text/javascript,import os from 'node:os'; import m from 'node:module';
    os.homedir = () => { throw new Error('ENOENT') }; m.syncBuiltinESMExports();`;
  const NODE_OPTIONS = `--import ${encodeURI(withoutHome)}`;
  const { seen, exited } = start(['drop', 'a'], { WINDLASS_URL: api.url, HOME: '', NODE_OPTIONS });
  expect([await exited, seen.stderr]).toEqual([[0, null], '']);
});

it('exits quietly if stdout is closed', async () => {
  const { child, seen, exited } = start(['--help'], {});
  child.stdout.destroy();
  expect([await exited, seen.stderr]).toEqual([[141, null], '']);
});

const accepted = appliedFile(...['a', 'b', 'c'].map((name) => deploymentDocument(name)));

it.each([
  ['apply -f - --no-wait', 0, accepted, /\/files$/],
  ['apply -f - --no-wait', 3, rejectedFile(2, { code: 'conflict' }), /\/files$/],
  ['drop a b c', 0, [202, request], /\/c$/],
] as const)(
  'finishes `%s` without stdout and stderr, and exits with %i',
  async (line, code, response, lastUrl) => {
    const api = await standIn([response]);
    const { child, exited } = start(line.split(' '), api.env);
    child.stdout.destroy();
    child.stderr.destroy();
    // The placeholder causes a warning before the file is sent.
    child.stdin.end(
      `items: [{deployment: a, image: "\${IMAGE}"}, {deployment: b}, {deployment: c}]`,
    );
    expect([await exited, api.calls.at(-1)?.url]).toEqual([
      [code, null],
      expect.stringMatching(lastUrl),
    ]);
  },
);

it('stops watching if stdout is closed', async () => {
  const api = await standIn([[200, { items: [] }]]);
  const { child, exited } = start(['get', 'deployments', '--watch', '-o', 'json'], api.env);
  child.stdout.destroy();
  expect(await exited).toEqual([141, null]);
});
