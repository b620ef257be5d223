/**
 * Recovers inherited state that Node.js hides: at startup, it resets ignored signals and marks
 * descriptors as close-on-exec. This only works on Linux.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';

/** Higher descriptors stay inheritable. Node.js opens its copies of the terminal up there. */
const MARKED_FD_MAX = 16;
/** O_ACCMODE */
const ACCESS_MODE_MASK = 3;

/**
 * The descriptors above stderr that the command gets, such as `3>log` or make's jobserver.
 * Call it before this process opens a connection.
 */
export function findInheritedDescriptors(): readonly number[] {
  const own = readDescriptors('self');
  const parents = new Set(readDescriptors(String(process.ppid)).map(({ target }) => target));
  // Node.js holds both ends of its own pipes. So does a make job, but its parent holds them too.
  const isOwnPipe = ({ target, accessMode }: Descriptor) =>
    target.startsWith('pipe:') &&
    !parents.has(target) &&
    own.some((other) => other.target === target && other.accessMode !== accessMode);
  return own
    .filter((each) => each.fd > 2 && !isOwnPipe(each) && !isOwnDevice(each))
    .map(({ fd }) => fd);
}

/**
 * True if the shell has started `nohup`, which bash and zsh record in `_`, or if the parent ignores
 * SIGHUP, as a script under `nohup` does. For other cases, there is --ignore-signals.
 */
export function isUnderNohup(env: NodeJS.ProcessEnv): boolean {
  const status = orEmpty(() => readFileSync(`/proc/${process.ppid}/status`, 'utf8'), '');
  // SIGHUP is the lowest bit of this hexadecimal mask.
  return basename(env['_'] ?? '') === 'nohup' || /^SigIgn:.*[13579bdf]$/m.test(status);
}

type Descriptor = { readonly fd: number; readonly target: string; readonly accessMode: number };

function isOwnDevice({ fd, target }: Descriptor): boolean {
  if (target.startsWith('anon_inode:')) return true;
  return fd > MARKED_FD_MAX && /^\/dev\/(?:null|pts|tty)/.test(target);
}

function readDescriptors(pid: string): readonly Descriptor[] {
  const folder = `/proc/${pid}/fd`;
  const read = (name: string) => {
    const [, flags = ''] =
      /^flags:\s*(\d+)/m.exec(readFileSync(`${folder}info/${name}`, 'utf8')) ?? [];
    const accessMode = Number.parseInt(flags, 8) & ACCESS_MODE_MASK;
    return [{ fd: Number(name), target: readlinkSync(`${folder}/${name}`), accessMode }];
  };
  return orEmpty(() => readdirSync(folder), []).flatMap((name) => orEmpty(() => read(name), []));
}

/** There may be no /proc, the parent may belong to another user, and descriptors get closed. */
function orEmpty<Value>(read: () => Value, empty: Value): Value {
  try {
    return read();
  } catch {
    return empty;
  }
}
