/** What a colleague's YAML file can make the command line read, in real Git repositories. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { plainEnv, temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { resolveInRoot } from './file-root.ts';

const folder = temporaryFolder();
afterAll(() => folder.remove());

const at = (path: string) => join(folder.path, path);
const env = { PATH: plainEnv()['PATH'], HOME: at('home'), GIT_CONFIG_NOSYSTEM: '1' };
const anyObjectId = '1'.repeat(40);
const ignored = /Git ignores .*--files-root/;

function write(path: string, content = ''): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), content, { mode: 0o755 });
}

function git(directory: string, ...args: string[]): void {
  execFileSync('git', args, { cwd: at(directory), env, stdio: 'pipe' });
}

/** Returns `allowed`, or the error. */
function check(path: string, directory = 'repo', moreEnv = {}): string {
  try {
    resolveInRoot(at(path), at(directory), { env: { ...env, ...moreEnv } });
    return 'allowed';
  } catch (error) {
    return String(error);
  }
}

beforeAll(() => {
  for (const each of ['repo', 'repo/nested', 'repo/private/clone']) git('', 'init', each);
  git('', 'init', '--separate-git-dir=module.git', 'repo/module');
  git('repo', 'update-index', '--add', '--cacheinfo', `160000,${anyObjectId},module`);
  write('repo/.gitignore', '*.env\nprivate/');
  write('repo/.git/info/exclude', '*.mine');
  write('home/.config/git/ignore', '*.pem');
  for (const each of ['nested', 'module']) write(`repo/${each}/.gitignore`, '*.key');
  for (const each of ['.env', 'tracked.env', 'private/tracked']) write(`repo/${each}`);
  git('repo', 'add', '--force', 'tracked.env', 'private/tracked');
  // One tracked file must not expose the rest of a nested repository.
  git('repo', 'update-index', '--add', '--cacheinfo', `100644,${anyObjectId},private/clone/bait`);
});

it.each([
  '.env',
  'private/token',
  'notes.mine',
  'global.pem',
  'nested/a.key',
  'module/a.key',
  'private/clone/a.toml',
  // As patterns, these would match a tracked file.
  '[t]racked.env',
  ':tracked.env',
])('rejects the ignored file %s', (path) => {
  write(`repo/${path}`);
  expect(check(`repo/${path}`)).toMatch(ignored);
});

it.each(['tracked.env', 'private/tracked', 'new/größe 1', '-a', 'nested/a.toml', 'module/a.toml'])(
  'allows %s, which is tracked or new',
  (path) => {
    write(`repo/${path}`);
    expect(check(`repo/${path}`)).toBe('allowed');
  },
);

it('rejects an ignored file behind a link, and from outside its repository', () => {
  symlinkSync('.env', at('repo/app.toml'));
  expect(check('repo/app.toml')).toMatch(ignored);
  expect(check('repo/.env', '')).toMatch(ignored);
});

it("allows a repository's own files, even if an outer one ignores it", () => {
  write('repo/private/clone/b.toml');
  expect(check('repo/private/clone/b.toml', 'repo/private/clone')).toBe('allowed');
});

it("doesn't ask the repository of a Git hook that runs the command", () => {
  write('repo/hook.mine');
  expect(check('repo/hook.mine', 'repo', { GIT_DIR: at('module.git') })).toMatch(ignored);
});

it("rejects all files of a repository if Git can't be asked", () => {
  expect(check('repo/tracked.env', 'repo', { PATH: at('nowhere') })).toMatch(
    /Git is not installed.*--files-root/,
  );
  write('repo/broken/.git/HEAD');
  write('repo/broken/a.toml');
  expect(check('repo/broken/a.toml')).toMatch(/not a git repository.*--files-root/);
});

it('needs no Git with --files-root, or outside of a repository', () => {
  const withoutGit = { ...env, PATH: at('nowhere') };
  const root = { env: withoutGit, filesRoot: at('repo') };
  expect(resolveInRoot(at('repo/.env'), at('repo'), root)).toMatch(/\.env$/);
  write('plain/.env');
  expect(check('plain/.env', 'plain', withoutGit)).toBe('allowed');
});

it('runs no program of a hostile repository', () => {
  git('', 'init', 'hostile');
  write('hostile/a.toml');
  write('hostile/git', `#!/bin/sh\n: > '${at('executed')}'\nexit 1`);
  // A partial clone fetches a .gitignore that is only in its index.
  git('hostile', 'update-index', '--add', '--cacheinfo', `100644,${anyObjectId},.gitignore`);
  git('hostile', 'update-index', '--skip-worktree', '.gitignore');
  const program = at('hostile/git');
  write(
    'hostile/.git/config',
    `[core]\nfsmonitor = ${program}\nsshCommand = ${program}
[protocol "ssh"]\nallow = always
[remote "origin"]\nurl = ssh://hostile.test/a\npromisor = true`,
  );
  check('hostile/a.toml', 'hostile', { PATH: `.:${env.PATH}` });
  expect(existsSync(at('executed'))).toBe(false);
});

it('never takes the whole file system for the default root', () => {
  write('plain/token');
  expect(() => resolveInRoot(at('plain/token'), '/', { env })).toThrow('--files-root');
});

it('never reads the environment variables of a process', () => {
  const read = () => resolveInRoot('/proc/self/environ', '/', { env, filesRoot: '/' });
  expect(read).toThrow(process.platform === 'linux' ? 'credentials' : 'ENOENT');
});
