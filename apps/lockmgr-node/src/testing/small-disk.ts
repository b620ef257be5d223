/**
 * A file system of a few MiB for the data folder of a node, which can really get full. It is
 * mounted in a separate mount namespace, so that no other process sees it. If this process has no
 * privileges to mount, it also uses a user namespace. When the process that holds the namespace
 * exits, nothing is left. It exits together with this process.
 */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { assert, required } from '@windlass/base';

export type SmallDisk = {
  /** For the nodeEnv of a cluster whose program is small-disk-node.ts. */
  readonly env: Readonly<Record<string, string>>;
  readonly resize: (sizeMib: number) => Promise<void>;
  /** Runs a module, and returns its output as JSON. Its first argument is a folder on the disk. */
  readonly run: (module: string, args: readonly string[]) => Promise<Record<string, unknown>>;
  /** The path of the same folder for other processes. */
  readonly folder: string;
  readonly close: () => Promise<void>;
};

/** Arguments of nsenter, as JSON: read by small-disk-node.ts. */
export const enterVariable = 'SMALL_DISK_ENTER';

type MountMethod = { readonly unshare: readonly string[]; readonly enter: readonly string[] };

/** For root, and for other users. */
const methods: readonly MountMethod[] = [
  { unshare: ['--mount'], enter: ['--mount'] },
  {
    unshare: ['--user', '--map-root-user', '--mount'],
    enter: ['--user', '--mount', '--preserve-credentials'],
  },
];

/** False on macOS, and in a container with default settings. */
export function canMount(): boolean {
  const command = ['--', 'mount', '-t', 'tmpfs', 'none', tmpdir()];
  return methods.some(({ unshare }) => spawnSync('unshare', [...unshare, ...command]).status === 0);
}

/** Rejects if no file system can be mounted, with the error of each attempt. */
export async function openSmallDisk(folder: string, sizeMib: number): Promise<SmallDisk> {
  await mkdir(folder, { recursive: true });
  const problems: string[] = [];
  for (const method of methods) {
    const held = await mount(method, folder, sizeMib);
    if (held.ok) return createDisk(held, method, folder);
    problems.push(`unshare ${method.unshare.join(' ')}: ${held.problem}`);
  }
  throw new Error(`cannot mount a small disk: ${problems.join('; ')}`);
}

type Mount = {
  readonly ok: true;
  readonly pid: number;
  readonly end: () => Promise<void>;
};

/** Runs a process that mounts the disk, prints `ready`, and exits when its input ends. */
async function mount(
  { unshare }: MountMethod,
  folder: string,
  sizeMib: number,
): Promise<Mount | { readonly ok: false; readonly problem: string }> {
  const script = 'mount -t tmpfs -o "size=$1m" none "$0" && echo ready && cat';
  const holder = spawn('unshare', [...unshare, '--', 'sh', '-c', script, folder, `${sizeMib}`]);
  const exited = new Promise<void>((resolve) => {
    holder.once('close', () => resolve());
    holder.once('error', () => resolve());
  });
  const problem = readAll(holder.stderr);
  const ready = await Promise.race([firstLine(holder.stdout), exited.then(() => null)]);
  if (ready !== 'ready') return { ok: false, problem: (await problem).trim() };
  const end = () => {
    holder.stdin.end();
    return exited;
  };
  return { ok: true, pid: required(holder.pid, 'a pid'), end };
}

function createDisk({ pid, end }: Mount, { enter }: MountMethod, folder: string): SmallDisk {
  const args = ['--target', String(pid), ...enter, '--'];
  return {
    env: { [enterVariable]: JSON.stringify(args) },
    resize: async (sizeMib) => {
      const remount = ['mount', '-o', `remount,size=${sizeMib}m`, folder];
      await promisify(execFile)('nsenter', [...args, ...remount]);
    },
    run: async (module, rest) => {
      const command = [process.execPath, module, join(folder, 'log'), ...rest];
      const { stdout } = await promisify(execFile)('nsenter', [...args, ...command]);
      const printed: unknown = JSON.parse(stdout);
      assert(isRecord(printed), 'an object was printed');
      return printed;
    },
    folder: `/proc/${pid}/root${folder}`,
    close: end,
  };
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

async function firstLine(stream: Readable): Promise<string | null> {
  for await (const line of createInterface({ input: stream })) return line;
  return null;
}

async function readAll(stream: Readable): Promise<string> {
  let text = '';
  for await (const chunk of stream) text += String(chunk);
  return text;
}
