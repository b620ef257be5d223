/**
 * Deletes builds that nothing has used for a while. Each set of pins has its own folder, so that
 * different checkouts don't conflict. If no checkout uses a set any more, its folder stays behind.
 *
 * `markUsed` sets the modification time of a folder, which shows when it was last used.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { errorCode } from '@windlass/testkit';

/** Long enough for a holiday. Without its build, the next start of a checkout takes ten minutes. */
export const unusedMsMax = 14 * 86_400_000;

/** A complete build, an interrupted one, or one that was being deleted. */
const buildNames = /^infra-(?:[a-z0-9]+-)?[0-9a-f]{16}(?:\.building-\d+|\.removing-\d+)?$/;

/** Called at each start of the servers. If the cache is read-only, another user cleans it up. */
export function markUsed(folder: string, nowMs: number): void {
  try {
    utimesSync(folder, nowMs / 1000, nowMs / 1000);
  } catch (error) {
    const code = errorCode(error);
    if (code !== 'EACCES' && code !== 'EPERM' && code !== 'EROFS') throw error;
  }
}

/**
 * Deletes builds that were last used more than `unusedMsMax` ago, unless a process runs from them.
 * Keeps the current builds.
 *
 * @returns the deleted folders
 */
export function removeUnused(currentFolders: readonly string[], nowMs: number): readonly string[] {
  const [parent = ''] = currentFolders.map(dirname);
  const unused = readdirSync(parent)
    .filter((name) => buildNames.test(name))
    .map((name) => join(parent, name))
    .filter((folder) => !currentFolders.includes(folder) && isUnused(folder, nowMs))
    .toSorted();
  if (unused.length === 0) return [];
  const commands = runningCommands();
  return unused.filter((folder) => {
    // Check again, because another process may have started to use it.
    if (commands.includes(`${folder}/`) || !isUnused(folder, nowMs)) return false;
    return remove(folder);
  });
}

function isUnused(folder: string, nowMs: number): boolean {
  const status = statSync(folder, { throwIfNoEntry: false });
  return status !== undefined && nowMs - status.mtimeMs > unusedMsMax;
}

/** The command lines of all processes. Servers are started with the full path of their program. */
function runningCommands(): string {
  // Small Linux images have no `ps`.
  if (process.platform === 'linux') return linuxCommands();
  return execFileSync('ps', ['-A', '-ww', '-o', 'args='], {
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
  });
}

function linuxCommands(): string {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.map(linuxCommand).join('\n');
}

function linuxCommand(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return ''; // It has exited in the meantime.
  }
}

/** Renames first, so that no partial build is left. False if another process was faster. */
function remove(folder: string): boolean {
  const aside = basename(folder).includes('.') ? folder : `${folder}.removing-${process.pid}`;
  try {
    if (aside !== folder) renameSync(folder, aside);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return false;
    throw error;
  }
  rmSync(aside, { recursive: true, force: true });
  return true;
}
