/**
 * Every process of a stack has the stack's folder in its environment. This makes it possible to
 * find processes whose pid was never recorded: one that a supervisor had just started when it was
 * killed, or the children of a server whose parent died.
 *
 * Works where /proc shows environments (Linux). Elsewhere, only recorded processes are found.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { errorCode, identify, type ProcessIdentity } from '@windlass/testkit';

/** The value is the absolute path of the stack's folder, which differs between checkouts. */
export const stackMarker = 'WINDLASS_STACK_FOLDER';

/** True if the environment (as in /proc/<pid>/environ, NUL-separated) names that folder. */
export function carriesMarker(environ: string, folder: string): boolean {
  return environ.split('\0').includes(`${stackMarker}=${folder}`);
}

/** All live processes of the stack, except this one, sorted by pid. */
export function findMarked(folder: string): ProcessIdentity[] {
  if (process.platform !== 'linux') return [];
  const found: ProcessIdentity[] = [];
  for (const entry of readdirSync('/proc')) {
    const pid = Number(entry);
    if (!Number.isSafeInteger(pid) || pid === process.pid) continue;
    // Read the identity first. If the pid is reused while the environment is read, the identity is
    // stale and nothing is signalled.
    const identity = identify(pid);
    const environ = identity && readEnvironment(pid);
    if (identity && environ && carriesMarker(environ, folder)) found.push(identity);
  }
  return found.sort((a, b) => a.pid - b.pid);
}

function readEnvironment(pid: number): string | null {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8');
  } catch (error) {
    const code = errorCode(error);
    // The process has exited, or belongs to another user and so isn't ours.
    if (code === 'ENOENT' || code === 'ESRCH' || code === 'EACCES' || code === 'EPERM') return null;
    throw error;
  }
}
