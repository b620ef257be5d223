/**
 * Identifies processes by pid and start time. The system reuses pids, so a pid alone may name
 * another process by now.
 *
 * The local stack's bootstrap loads this module and stop-process.ts before npm has installed
 * anything. So they must not import a package.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { errorCode } from './system-error.ts';

export type ProcessIdentity = {
  readonly pid: number;
  /**
   * Opaque text that no other process with this pid ever has. On Linux, it is the ID of the boot
   * and the clock ticks since then. Elsewhere, it is the output of `ps -o lstart`, which has a
   * precision of one second.
   */
  readonly startTime: string;
};

/** ps takes milliseconds. If it hangs, `make stop` must not hang too. */
const psDeadlineMs = 5_000;

/** The identity of a live process. Null if there is none, or only a zombie. */
export function identify(pid: number): ProcessIdentity | null {
  if (!Number.isSafeInteger(pid) || pid <= 1) return null;
  const start = processStart(pid);
  if (start === null) return null;
  if (process.platform !== 'linux') return { pid, startTime: start };
  const boot = readIfPresent('/proc/sys/kernel/random/boot_id') ?? '';
  return { pid, startTime: `${boot.trim()}/${start}` };
}

/** True while exactly this process runs, not another one with the same pid. */
export function isAlive(identity: ProcessIdentity): boolean {
  return identify(identity.pid)?.startTime === identity.startTime;
}

/**
 * The process that a file names as JSON, dead or alive. Null if there is no file. If the machine
 * crashes, the file may exist without its content. This counts as a process that no longer runs.
 */
export function readIdentity(file: string): ProcessIdentity | null {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return null;
    throw error;
  }
  if (/^\0*$/.test(text)) return { pid: 0, startTime: '' };
  const value: unknown = JSON.parse(text);
  if (isIdentity(value)) return value;
  throw new TypeError(`not the identity of a process: ${text}`);
}

/** The process that a file names, such as a lock file. Null if it doesn't run any more. */
export function liveHolder(file: string): ProcessIdentity | null {
  const holder = readIdentity(file);
  return holder !== null && isAlive(holder) ? holder : null;
}

export function isIdentity(value: unknown): value is ProcessIdentity {
  return (
    typeof value === 'object' &&
    value !== null &&
    'pid' in value &&
    Number.isSafeInteger(value.pid) &&
    'startTime' in value &&
    typeof value.startTime === 'string'
  );
}

/** This process itself. */
export function ownIdentity(): ProcessIdentity {
  const own = identify(process.pid);
  if (own === null) throw new Error('the start time of this process could not be read');
  return own;
}

/** When a live process started, in a system-specific format that is unique until the next boot. */
export function processStart(pid: number): string | null {
  if (process.platform !== 'linux') return psStartTime(pid);
  return procStat(pid)?.start ?? null;
}

type ProcStat = {
  readonly parent: number;
  /** Clock ticks since boot. */
  readonly start: string;
};

/** Linux only. Null if there is no such process, or only a zombie. */
export function procStat(pid: number): ProcStat | null {
  return parseProcStat(readIfPresent(`/proc/${pid}/stat`) ?? '');
}

/**
 * Reads fields 3, 4 and 22 of /proc/<pid>/stat (proc_pid_stat(5)). The command's name, field 2, can
 * contain spaces and parentheses.
 */
export function parseProcStat(text: string): ProcStat | null {
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const [state, parent] = fields;
  const start = fields[19];
  if (start === undefined || state === 'Z' || state === 'X') return null;
  return { parent: Number(parent), start };
}

function readIfPresent(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    // ESRCH: the process exited after the file was opened.
    const code = errorCode(error);
    if (code === 'ENOENT' || code === 'ESRCH' || code === 'EACCES') return null;
    throw error;
  }
}

function psStartTime(pid: number): string | null {
  try {
    const line = execFileSync('ps', ['-o', 'state=,lstart=', '-p', String(pid)], {
      encoding: 'utf8',
      timeout: psDeadlineMs,
      // Without a fixed language and time zone, two processes could read different texts.
      env: { ...process.env, LC_ALL: 'C', TZ: 'UTC' },
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
    const [state, ...start] = line.split(/\s+/);
    return state === undefined || state.startsWith('Z') ? null : start.join(' ');
  } catch (error) {
    // ps exits with 1 if the process doesn't exist.
    if (error instanceof Error && 'status' in error && error.status === 1) return null;
    throw error;
  }
}
