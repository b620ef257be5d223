/** Whoever wrote a YAML file must not be able to read the files of whoever applies it. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, relative, sep } from 'node:path';
import { getConfigPath, getHome } from '../../config.ts';
import type { Io } from '../../io.ts';
import { checkIgnored, findWorkTree } from './git.ts';

export type FileRoot = { readonly env: Io['env']; readonly filesRoot?: string };

const ADVICE = 'If you trust these files, name the folder that they may read with --files-root';

/**
 * Returns the path without symbolic links.
 *
 * @param directory of the YAML file. Its Git work tree, or else itself, is the default root
 * @throws Error unless the path leads to a regular file inside the root. Without `filesRoot`,
 *   also if Git ignores the file, or can't tell
 */
export function resolveInRoot(
  path: string,
  directory: string,
  { env, filesRoot }: FileRoot,
): string {
  const real = realpathSync.native(path);
  const folder = realpathSync.native(filesRoot ?? directory);
  const root = filesRoot === undefined ? (findWorkTree(folder) ?? folder) : folder;
  if (findBelow(root, real) === null) throw new Error(`${real} is outside ${root}. ${ADVICE}`);
  if (mayContainCredentials(real, root, env))
    throw new Error(`${real} may contain your credentials`);
  if (!statSync(real).isFile()) throw new Error(`${real} is not a regular file`);
  if (filesRoot !== undefined) return real;
  // Many containers start there.
  const isWholeFileSystem = dirname(root) === root;
  if (isWholeFileSystem) throw new Error(`the folder ${root} contains all your files. ${ADVICE}`);
  assertNotIgnored(real, root, env);
  return real;
}

function mayContainCredentials(real: string, root: string, env: Io['env']): boolean {
  // The root can contain the home folder, for example if that is a repository of dotfiles.
  const isHidden = (each: string) => findBelow(getHome(env), each)?.startsWith('.') === true;
  const isDotfile = isHidden(real) && !isHidden(root);
  const isLogin = findBelow(dirname(getConfigPath(env)), real) !== null;
  const isGitData = real.toLowerCase().split(sep).includes('.git');
  const isProcessData = real.startsWith('/proc/');
  return isDotfile || isLogin || isGitData || isProcessData;
}

/** Asks each repository from the path up to the root, because one can ignore a nested one as a whole. */
function assertNotIgnored(path: string, root: string, env: Io['env']): void {
  const workTree = path === root ? null : findWorkTree(dirname(path));
  if (workTree === null) return;
  const ignored = checkIgnored(workTree, path, env);
  if (!ignored.ok)
    throw new Error(`Windlass can't check if ${path} is ignored (${ignored.error}). ${ADVICE}`);
  if (ignored.value) throw new Error(`Git ignores ${path}, so it may be private. ${ADVICE}`);
  assertNotIgnored(workTree, root, env);
}

/** The path relative to the folder. Null if it is outside. */
function findBelow(folder: string, real: string): string | null {
  const path = relative(existsSync(folder) ? realpathSync.native(folder) : folder, real);
  return path.split(sep)[0] === '..' || isAbsolute(path) ? null : path;
}
