/** Asks Git for a repository's name, and which files it ignores. The repository may be hostile, for example if it came in an archive. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { devNull } from 'node:os';
import { basename, dirname, join, relative, sep } from 'node:path';
import { fail, ok, type Result } from '@windlass/base';
import type { Io } from '../../io.ts';

/** Git takes milliseconds, unless it waits for a network drive or a named pipe. */
const DEADLINE_MS = 30_000;

/** These override the repository's configuration, which could name programs or another work tree. */
const SAFE_OPTIONS = ['-c', 'core.fsmonitor=', '-c', `core.hooksPath=${devNull}`, '--work-tree=.'];

/** The nearest folder that has a `.git`, starting with this one. */
export function findWorkTree(folder: string): string | null {
  if (existsSync(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? null : findWorkTree(dirname(folder));
}

/**
 * A tracked file is never ignored. The error says why Git couldn't tell.
 *
 * @param path of a file or a nested repository: absolute, and without symbolic links
 */
export function checkIgnored(
  workTree: string,
  path: string,
  env: Io['env'],
): Result<boolean, string> {
  const name = relative(workTree, path).replaceAll(sep, '/');
  // Not check-ignore, which takes the name for a pattern, and passes it if a tracked file matches.
  const command = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', name];
  const output = runGit(workTree, ['--literal-pathspecs', ...command], env);
  if (!output.ok) return output;
  // On macOS, Git and the file system can use different forms of Unicode.
  const listed = output.value.normalize().split('\0');
  const isListed = [name, `${name}/`].some((each) => listed.includes(each.normalize()));
  return ok(!isListed);
}

/** The last part of its origin's URL, which all clones share. Without an origin, its folder's name. */
export function findRepositoryName(workTree: string, env: Io['env']): string {
  // With --file, it also works in a pipeline's checkout that belongs to another user.
  const config = existsSync(join(workTree, '.git', 'config')) ? ['--file', '.git/config'] : [];
  const url = runGit(workTree, ['config', ...config, '--get', 'remote.origin.url'], env);
  const name = url.ok ? /([^/\\:]+?)(?:\/?\.git)?\/*$/.exec(url.value.trim())?.[1] : undefined;
  return name ?? basename(workTree);
}

function runGit(workTree: string, args: readonly string[], env: Io['env']): Result<string, string> {
  const { error, status, stdout, stderr } = spawnSync(
    'git',
    ['-C', workTree, ...SAFE_OPTIONS, ...args],
    {
      // Not in the repository, where Windows or a relative PATH could find another `git`.
      cwd: dirname(process.execPath),
      env: toGitEnv(workTree, env),
      encoding: 'utf8',
      timeout: DEADLINE_MS,
      killSignal: 'SIGKILL',
    },
  );
  if (error !== undefined) {
    const isMissing = 'code' in error && error.code === 'ENOENT';
    return fail(isMissing ? 'Git is not installed' : error.message);
  }
  if (status === 0) return ok(stdout);
  return fail(/^fatal: (.*)/m.exec(stderr)?.[1] ?? `git exited with code ${status}`);
}

function toGitEnv(workTree: string, env: Io['env']): Io['env'] {
  // In a hook, variables such as GIT_DIR would select another repository.
  const kept = Object.entries(env).filter(
    ([name]) => !name.startsWith('GIT_') || name.startsWith('GIT_CONFIG_'),
  );
  return {
    ...Object.fromEntries(kept),
    // If `.git` is broken, an outer repository must not take its place.
    GIT_CEILING_DIRECTORIES: dirname(workTree),
    // A partial clone would fetch missing objects, with a program that its configuration names.
    GIT_ALLOW_PROTOCOL: '',
    GIT_NO_LAZY_FETCH: '1',
    LC_ALL: 'C',
  };
}
