/**
 * Chooses the user for PostgreSQL, which won't run as root.
 *
 * If this process runs as root, PostgreSQL runs as `postgres` if that user exists, otherwise as
 * `nobody`. No user is added to the machine. If that user can't open a folder, such as one in
 * /root, the process gets a capability for it. The permissions of the folders above don't change.
 */
import { execFileSync } from 'node:child_process';
import { chownSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

export type PostgresUser = {
  readonly uid: number;
  readonly gid: number;
  /** Arguments before the command, if it needs the capability. */
  readonly prefix: readonly string[];
};

/** Null: run as the current user. */
export function postgresUser(folders: readonly string[]): PostgresUser | null {
  if (process.getuid?.() !== 0) return null;
  const user = findUser('postgres') ?? findUser('nobody');
  if (user === null)
    throw new Error('PostgreSQL cannot run as root, and there is no user postgres or nobody');
  if (folders.every((folder) => isReachable(folder, user))) return { ...user, prefix: [] };
  return { ...user, prefix: capabilityPrefix(user) };
}

/** Changes the owner of a file or folder, unless PostgreSQL runs as the current user. */
export function changeOwner(user: PostgresUser | null, path: string): void {
  if (user !== null) chownSync(path, user.uid, user.gid);
}

type UserIds = { readonly uid: number; readonly gid: number };

function findUser(name: string): UserIds | null {
  try {
    const id = (flag: string) =>
      Number(execFileSync('id', [flag, name], { encoding: 'utf8', stdio: 'pipe' }));
    return { uid: id('-u'), gid: id('-g') };
  } catch {
    return null;
  }
}

/** True if the user can enter all folders of the path. */
function isReachable(path: string, user: UserIds): boolean {
  const { mode, uid, gid } = statSync(path);
  let enter = 0o001;
  if (uid === user.uid) enter = 0o100;
  else if (gid === user.gid) enter = 0o010;
  if ((mode & enter) === 0) return false;
  const parent = dirname(path);
  return parent === path || isReachable(parent, user);
}

/** setpriv(1) switches the user, and grants a capability to ignore folder permissions. */
function capabilityPrefix(user: UserIds): string[] {
  if (process.platform !== 'linux') {
    throw new Error('PostgreSQL cannot run as root: start this as another user');
  }
  return [
    'setpriv',
    `--reuid=${user.uid}`,
    `--regid=${user.gid}`,
    '--clear-groups',
    // PostgreSQL's programs check permissions with access(2), which would otherwise ignore the
    // capability.
    '--securebits=+no_setuid_fixup',
    '--inh-caps=+dac_override',
    '--ambient-caps=+dac_override',
  ];
}
