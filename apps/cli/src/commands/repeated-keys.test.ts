import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runWindlass } from '../testing/run.ts';
import { standIn } from '../testing/stand-in.ts';

const secret = { changedKeys: ['A'], deployments: [], usedBy: [] };

it.each([
  [
    '--from-file DIR/a.env --from-file DIR/./a.env',
    2,
    /key a.env comes from both .* and .*KEY=PATH/s,
  ],
  ['--from-env-file DIR/a.env --from-file A=DIR/b.env', 2, /key A comes from both .*a.env:1 and/],
  ['--registry a@one.test --registry a@two.test', 2, /Give only one/],
  ['--from-env-file DIR/a.env --from-env-file DIR/b.env', 0, /No deployment uses it/],
])('secret set %s', async (options, code, message) => {
  const { folder, run, calls } = await standIn([[200, secret]]);
  for (const name of ['a.env', 'b.env']) writeFileSync(join(folder.path, name), 'A=1');
  const result = await run(`secret set app -n shop ${options.replaceAll('DIR', folder.path)}`);
  expect(result).toMatchObject({ code, stderr: expect.stringMatching(message) });
  expect(calls).toHaveLength(code === 0 ? 1 : 0);
});

it.each([
  ['apply -f - --set TAG=1 --set TAG=2', 'TAG already has another value'],
  ['db reconfigure orders --config a=1 --config a=2', 'Set a only once'],
  ['db reconfigure orders --config a=1 --config none', 'Use "none" alone'],
])('rejects %s', async (line, message) => {
  const result = await runWindlass(line, {});
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});

it("says when a login replaces another user's", async () => {
  const { url, folder } = await standIn([]);
  const logIn = async (user: string) =>
    (await runWindlass(`login ${url} --user ${user}`, { XDG_CONFIG_HOME: folder.path })).stderr;
  expect([await logIn('ada'), await logIn('ada')].join()).not.toContain('replaced');
  expect(await logIn('bob')).toContain('This replaced its login as ada.');
});
