/**
 * Pid files find servers that keep running because their owner and its keeper were both killed. The
 * next start with the same folder stops these servers, and so does `killLeftovers`.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { identify, isAlive, ownIdentity, type ProcessIdentity } from './process-identity.ts';
import { signalTree } from './process-tree.ts';
import { waitUntilGone } from './stop-process.ts';

/** A killed process is gone within milliseconds, or within seconds on a busy machine. */
const killDeadlineMs = 10_000;

type PidFile = { readonly server: ProcessIdentity; readonly keeper: ProcessIdentity };

/** The keeper calls this when a server runs. */
export function writePidFile(file: string, serverPid: number): void {
  const server = identify(serverPid);
  if (server === null) return;
  const record: PidFile = { server, keeper: ownIdentity() };
  writeFileSync(file, `${JSON.stringify(record)}\n`, { mode: 0o644 });
}

/**
 * Kills the server of a pid file if its keeper is gone, and deletes the file.
 *
 * @throws Error if the keeper still runs, because the server then belongs to a live owner
 */
export async function killLeftover(file: string): Promise<void> {
  const record = readPidFile(file);
  if (record === null) return;
  const { keeper, server } = record;
  if (isAlive(server)) {
    if (isAlive(keeper)) {
      throw new Error(
        `${file}: process ${server.pid} is still in use, under keeper process ${keeper.pid}`,
      );
    }
    signalTree(server.pid, 'SIGKILL');
  }
  if (!(await waitUntilGone(server, killDeadlineMs))) {
    throw new Error(`process ${server.pid} didn't exit within ${killDeadlineMs / 1_000} s`);
  }
  rmSync(file, { force: true });
}

/** Kills all servers of a folder's pid files whose keeper is gone. */
export async function killLeftovers(dataDir: string): Promise<void> {
  if (!existsSync(dataDir)) return;
  const files = readdirSync(dataDir).filter((file) => file.endsWith('.pid'));
  for (const file of files.sort()) await killLeftover(join(dataDir, file));
}

function readPidFile(file: string): PidFile | null {
  if (!existsSync(file)) return null;
  const text = readFileSync(file, 'utf8');
  // Incomplete, because the keeper crashed while it wrote the file. The server wasn't in use yet.
  if (!text.endsWith('\n')) return null;
  return JSON.parse(text);
}
