/** The processes of a command: the command itself, and all that it starts. */
import { readdirSync, readFileSync } from 'node:fs';
import { isObject } from '@windlass/base';

export class ProcessGroup {
  readonly #id: number;
  /** Once the group is gone, its ID can be reused, so it must not be signalled again. */
  #isGone = false;

  /** @param id the process ID of its leader */
  constructor(id: number) {
    this.#id = id;
  }

  signal(signal: NodeJS.Signals | 0): void {
    if (this.#isGone) return;
    try {
      process.kill(-this.#id, signal);
    } catch (error) {
      const code = isObject(error) ? error['code'] : null;
      if (code === 'ESRCH') this.#isGone = true;
      // EPERM: only processes of other users are left, as with sudo. We can only wait for them.
      else if (code !== 'EPERM') throw error;
    }
  }

  isAlive(): boolean {
    this.signal(0);
    if (this.#isGone) return false;
    if (!hasOnlyZombies(this.#id)) return true;
    // A process that was forked during the search isn't in its result.
    this.signal('SIGKILL');
    return !hasOnlyZombies(this.#id);
  }
}

/** In a container without an init process, orphans are never reaped and stay in the group. */
function hasOnlyZombies(groupId: number): boolean {
  if (process.platform !== 'linux') return false;
  const members = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(readStat)
    .filter(([, , group]) => Number(group) === groupId);
  return members.length > 0 && members.every(([state]) => state === 'Z');
}

/** The fields after the program's name: state, parent, group, and so on. See proc_pid_stat(5). */
function readStat(pid: string): readonly string[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  } catch {
    // The process has exited since it was listed.
    return [];
  }
}
