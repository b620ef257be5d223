/**
 * Starts servers that never outlive their owner.
 *
 * The owner is the process that needs the servers: a test run, one of its workers, or the local
 * stack. It forks a keeper in a separate session, and the keeper starts the servers. When the owner
 * exits for any reason, even SIGKILL, the pipe between them closes. The keeper then kills the
 * servers, deletes the folders that it holds, and exits. If the keeper dies first, the owner kills
 * the servers. If both are killed together, pid files remain (leftovers.ts).
 *
 * The keeper is the parent of the servers, so it never signals a reused pid.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { withCpuSavings } from './cpu-savings.ts';
import type { FromKeeper, ProcessSpec, ToKeeper } from './keeper-messages.ts';
import { killLeftover } from './leftovers.ts';
import { signalTree } from './process-tree.ts';
import type { ProcessExit, ServerProcess } from './types.ts';

export type StartSpec = ProcessSpec & {
  /** The signal for a graceful stop. PostgreSQL needs SIGINT. */
  readonly stopSignal: NodeJS.Signals;
  /** After this time, stop() kills the process. */
  readonly stopDeadlineMs: number;
};

type Child = {
  pid: number | null;
  readonly started: (pid: number) => void;
  readonly failed: (reason: string) => void;
  readonly exited: (exit: ProcessExit) => void;
  /** Callers that wait for `signalled`, in the order of their signals. */
  readonly signalled: (() => void)[];
};

type Keeper = { readonly channel: ChildProcess; readonly children: Map<number, Child> };

let current: Keeper | null = null;
let lastId = 0;

/** Starts a program under this process's keeper. Rejects if it can't be started. */
export async function startProcess(spec: StartSpec): Promise<ServerProcess> {
  for (const file of [spec.pidFile, spec.logFile]) mkdirSync(dirname(file), { recursive: true });
  await killLeftover(spec.pidFile);
  const keeper = (current ??= forkKeeper());
  lastId += 1;
  const id = lastId;
  const { stopSignal, stopDeadlineMs, ...processSpec } = spec;
  const exit = Promise.withResolvers<ProcessExit>();
  const start = Promise.withResolvers<number>();
  keeper.children.set(id, {
    pid: null,
    started: start.resolve,
    failed: (reason) => start.reject(new Error(`${spec.name} can't be started: ${reason}`)),
    exited: exit.resolve,
    signalled: [],
  });
  keeper.channel.channel?.ref();
  send(keeper, { kind: 'start', id, spec: withCpuSavings(processSpec) });
  const pid = await start.promise;
  const signalAll = (signal: NodeJS.Signals) => sendToTree(keeper, id, signal);
  return {
    name: spec.name,
    pid,
    logFile: spec.logFile,
    exited: exit.promise,
    pause: () => signalAll('SIGSTOP'),
    resume: () => signalAll('SIGCONT'),
    kill: async () => {
      await signalAll('SIGKILL');
      return exit.promise;
    },
    stop: async () => {
      send(keeper, { kind: 'signal', id, signal: stopSignal });
      // A paused process only reacts to this signal.
      await signalAll('SIGCONT');
      const killer = setTimeout(() => void signalAll('SIGKILL'), stopDeadlineMs);
      return exit.promise.finally(() => clearTimeout(killer));
    },
  };
}

/** Resolves when the signal was sent, or if the process no longer exists. */
async function sendToTree(keeper: Keeper, id: number, signal: NodeJS.Signals): Promise<void> {
  const child = keeper.children.get(id);
  if (child === undefined) return;
  const sent = new Promise<void>((resolve) => {
    child.signalled.push(resolve);
  });
  send(keeper, { kind: 'signal-tree', id, signal });
  await sent;
}

/** The keeper deletes this folder if this process exits without deleting it. */
export function holdFolder(folder: string): void {
  send((current ??= forkKeeper()), { kind: 'hold', folder });
}

export function releaseFolder(folder: string): void {
  if (current !== null) send(current, { kind: 'release', folder });
}

function forkKeeper(): Keeper {
  const child = fork(fileURLToPath(new URL('keeper-process.ts', import.meta.url)), {
    detached: true,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    // Don't inherit from the owner: servers must not get test runner flags, settings or secrets.
    execArgv: ['--disable-sigusr1'],
    env: plainEnv(),
  });
  const keeper: Keeper = { channel: child, children: new Map() };
  child.on('message', (message: FromKeeper) => handleMessage(keeper, message));
  child.once('exit', () => handleKeeperExit(keeper));
  // If a fork or send fails, the keeper counts as dead.
  child.once('error', () => handleKeeperExit(keeper));
  child.unref();
  child.channel?.unref();
  return keeper;
}

/** Only those environment variables that programs need. */
export function plainEnv(): Record<string, string> {
  const names = ['PATH', 'HOME', 'TMPDIR', 'LANG', 'TZ', 'NODE_COMPILE_CACHE'];
  return Object.fromEntries(
    names.flatMap((name) => {
      const value = process.env[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

function handleMessage(keeper: Keeper, message: FromKeeper): void {
  const child = keeper.children.get(message.id);
  if (child === undefined) return;
  switch (message.kind) {
    case 'started':
      child.pid = message.pid;
      child.started(message.pid);
      return;
    case 'signalled':
      child.signalled.shift()?.();
      return;
    case 'failed':
      child.failed(message.reason);
      break;
    case 'exited':
      markExited(child, { code: message.code, signal: message.signal });
      break;
    default:
      message satisfies never;
  }
  keeper.children.delete(message.id);
  // The keeper's channel keeps this process alive only while servers run.
  if (keeper.children.size === 0) keeper.channel.channel?.unref();
}

/** While servers run, the keeper exits only if it is killed. Then this process must kill them. */
function handleKeeperExit(keeper: Keeper): void {
  if (current === keeper) current = null;
  for (const child of keeper.children.values()) {
    if (child.pid === null) {
      child.failed('its keeper exited');
      continue;
    }
    signalTree(child.pid, 'SIGKILL');
    markExited(child, { code: null, signal: 'SIGKILL' });
  }
  keeper.children.clear();
}

function markExited(child: Child, exit: ProcessExit): void {
  child.exited(exit);
  for (const settle of child.signalled.splice(0)) settle();
}

function send(keeper: Keeper, message: ToKeeper): void {
  if (keeper.channel.connected) keeper.channel.send(message);
}
