import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { plainEnv, temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readContents } from './file-contents.ts';

const folder = temporaryFolder();
beforeAll(() => {
  execFileSync('git', ['init', 'repo'], { cwd: folder.path, env: plainEnv(), stdio: 'pipe' });
});
afterAll(() => folder.remove());

it.each([
  [{ from: 'missing' }, '', 'cannot be read: ENOENT'],
  [{ from: '.' }, '', 'cannot be read'],
  [{ content: '' }, '', 'must not be set together with content'],
  [{}, 'ä'.repeat(32_769), 'must have at most 64 KiB'],
  [{}, Buffer.from([0xe4]), 'must be a UTF-8 text file'],
  [{}, '\0', 'must be a UTF-8 text file'],
])('rejects a file that it cannot send unchanged: %#', async (fields, bytes, message) => {
  writeFileSync(join(folder.path, 'a'), bytes);
  const body = { files: [{ path: '/a', from: 'a', ...fields }] };
  const document = { kind: 'deployment', name: 'web', body, location: 'a.yaml' } as const;
  await expect(readContents(document, folder.path, { env: {} })).rejects.toThrow(
    `a.yaml: files[0].from ${message}`,
  );
});

it.each([
  ['repo/deploy', 'repo/app.toml', null, 'the content'],
  ['repo/deploy', 'repo-2/app.toml', null, 'is outside'],
  ['plain/deploy', 'plain/app.toml', null, 'is outside'],
  ['plain/deploy', 'plain/app.toml', 'plain', 'the content'],
  ['repo/deploy', 'repo/.git/config', '', 'credentials'],
  ['repo/deploy', 'repo/config/windlass/logins/a.json', null, 'credentials'],
  ['home', 'home/.ssh/id_rsa', null, 'credentials'],
  ['home/.ci/job', 'home/.ci/job/.htaccess', null, 'the content'],
])(
  'from %s, a link to %s with the root %j gives: %s',
  async (directory, target, root, expected) => {
    const at = (path: string) => join(folder.path, path);
    for (const each of [directory, dirname(target)]) mkdirSync(at(each), { recursive: true });
    writeFileSync(at(target), 'the content');
    const from = crypto.randomUUID();
    symlinkSync(at(target), join(at(directory), from));
    const document = {
      kind: 'deployment',
      name: 'web',
      body: { files: [{ from }] },
      location: '',
    } as const;
    const env = { ...plainEnv(), HOME: at('home'), XDG_CONFIG_HOME: at('repo/config') };
    const read = readContents(document, at(directory), {
      env,
      ...(root !== null && { filesRoot: at(root) }),
    });
    expect(await read.then(JSON.stringify, String)).toContain(expected);
  },
);
