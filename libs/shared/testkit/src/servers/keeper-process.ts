/**
 * The keeper's process: the parent of an owner's servers. When the owner exits, it kills the
 * servers and exits too. keeper.ts explains why.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, rmSync } from 'node:fs';
import type { FromKeeper, ProcessSpec, ToKeeper } from './keeper-messages.ts';
import { writePidFile } from './leftovers.ts';
import { sendSignal, signalTree } from './process-tree.ts';

const children = new Map<number, ChildProcess>();
const heldFolders = new Set<string>();
let orphaned = false;

process.on('message', (message: ToKeeper) => handle(message));
process.on('disconnect', killAll);
// The owner decides when its servers stop. A signal to the whole session must not stop them
// earlier.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});

function handle(message: ToKeeper): void {
  switch (message.kind) {
    case 'start':
      start(message.id, message.spec);
      return;
    case 'signal': {
      const pid = children.get(message.id)?.pid;
      if (pid !== undefined) sendSignal(pid, message.signal);
      return;
    }
    case 'signal-tree': {
      const pid = children.get(message.id)?.pid;
      if (pid !== undefined) signalTree(pid, message.signal);
      send({ kind: 'signalled', id: message.id });
      return;
    }
    case 'hold':
      heldFolders.add(message.folder);
      return;
    case 'release':
      heldFolders.delete(message.folder);
      return;
    default:
      message satisfies never;
  }
}

function start(id: number, spec: ProcessSpec): void {
  let output: number;
  try {
    output = openSync(spec.logFile, 'a', 0o644);
  } catch (error) {
    send({ kind: 'failed', id, reason: String(error) });
    return;
  }
  const child = spawn(spec.command, spec.args, {
    cwd: spec.workDir,
    // In Node.js, SIGUSR1 would open a debugger, which every user of the machine can reach.
    env: { NODE_OPTIONS: '--disable-sigusr1', ...spec.env },
    stdio: ['ignore', output, output],
    ...spec.user,
  });
  closeSync(output);
  let hasExited = false;
  child.once('error', (error) => {
    if (child.pid === undefined) send({ kind: 'failed', id, reason: error.message });
  });
  child.once('exit', (code, signal) => {
    hasExited = true;
    children.delete(id);
    rmSync(spec.pidFile, { force: true });
    if (orphaned) finishWhenEmpty();
    else send({ kind: 'exited', id, code, signal });
  });
  if (child.pid === undefined) return;
  children.set(id, child);
  if (!hasExited) writePidFile(spec.pidFile, child.pid);
  send({ kind: 'started', id, pid: child.pid });
}

/** SIGKILL is safe, because servers lose nothing that they have acknowledged. */
function killAll(): void {
  orphaned = true;
  for (const child of children.values()) {
    if (child.pid !== undefined) signalTree(child.pid, 'SIGKILL');
  }
  finishWhenEmpty();
}

function finishWhenEmpty(): void {
  if (children.size > 0) return;
  for (const folder of heldFolders) rmSync(folder, { recursive: true, force: true });
  process.exit(0);
}

function send(message: FromKeeper): void {
  // If the owner has just exited, sending fails, and `disconnect` follows.
  if (process.connected) process.send?.(message, undefined, {}, () => {});
}
