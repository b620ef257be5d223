import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';
import { eventually } from '../eventually.ts';
import { temporaryFolder } from '../run/folder.ts';
import { plainEnv, startProcess } from './keeper.ts';
import { killLeftovers } from './leftovers.ts';
import { freePorts, isFree } from './ports.ts';
import { startPostgres } from './postgres.ts';
import { processStart } from './process-identity.ts';
import { processParents, processTree } from './process-tree.ts';

type OwnedServer = { readonly folder: string; readonly pid: number; readonly port: number };

const owners: ChildProcess[] = [];

afterEach(() => {
  for (const owner of owners.splice(0)) owner.kill('SIGKILL');
});

/** Starts another process that owns a PostgreSQL server, like a test run or the local stack. */
async function startOwner(): Promise<{ owner: ChildProcess; server: OwnedServer }> {
  const file = fileURLToPath(new URL('keeper-owner.fixture.ts', import.meta.url));
  const owner = spawn(process.execPath, [file], { stdio: ['ignore', 'pipe', 'inherit'] });
  owners.push(owner);
  const [line] = await once(createInterface({ input: owner.stdout }), 'line');
  const server: OwnedServer = JSON.parse(line);
  return { owner, server };
}

function getParentPid(pid: number): number {
  const parent = processParents().get(pid);
  if (parent === undefined) throw new Error(`process ${pid} has exited`);
  return parent;
}

async function expectGone(pids: readonly number[]): Promise<void> {
  await eventually(() => expect(pids.filter((pid) => processStart(pid) !== null)).toEqual([]));
}

/** Two processes start in a row. Each takes half a minute on an overloaded machine. */
const timeout = 120_000;

describe('a keeper', { timeout }, () => {
  it('kills the servers, and removes their folder, when the owner is killed', async () => {
    const { owner, server } = await startOwner();
    const tree = processTree(server.pid);
    expect(tree.length).toBeGreaterThan(3);
    const keeper = getParentPid(server.pid);
    owner.kill('SIGKILL');
    await expectGone([...tree, keeper]);
    expect(existsSync(server.folder)).toBe(false);
    expect(await isFree(server.port)).toBe(true);
  });

  it('also kills a paused server', async () => {
    const { owner, server } = await startOwner();
    const tree = processTree(server.pid);
    expect(tree.length).toBeGreaterThan(3);
    for (const pid of tree) process.kill(pid, 'SIGSTOP');
    owner.kill('SIGKILL');
    await expectGone(tree);
  });

  it('ignores signals, and no server outlives it when it is killed', async () => {
    const folder = temporaryFolder();
    const server = await startPostgres({
      dataDir: join(folder.path, 'data'),
      logFile: join(folder.path, 'log'),
      port: 0,
      durable: false,
    });
    const tree = processTree(server.process.pid);
    const keeper = getParentPid(server.process.pid);
    process.kill(keeper, 'SIGTERM');
    process.kill(keeper, 'SIGINT');
    expect(await isFree(server.port)).toBe(false);
    process.kill(keeper, 'SIGKILL');
    await server.process.exited;
    await expectGone(tree);
    folder.remove();
  });

  it('leaves pid files if owner and keeper are killed together', async () => {
    const { owner, server } = await startOwner();
    const tree = processTree(server.pid);
    await expect(killLeftovers(join(server.folder, 'data'))).rejects.toThrow(/is still in use/);
    const keeper = getParentPid(server.pid);
    process.kill(keeper, 'SIGSTOP');
    owner.kill('SIGKILL');
    process.kill(keeper, 'SIGKILL');
    await expectGone([keeper]);
    expect(processStart(server.pid)).not.toBe(null);
    await killLeftovers(join(server.folder, 'data'));
    await expectGone(tree);
    expect(existsSync(join(server.folder, 'data/postgres.pid'))).toBe(false);
    execFileSync('rm', ['-r', server.folder]);
  });

  it('reports the output of a program that fails', async () => {
    const folder = temporaryFolder();
    // In a container, every user may listen on low ports too. Only a port in use always fails.
    const [port = 0] = await freePorts(1);
    const holder = createServer().listen({ host: '127.0.0.1', port });
    await once(holder, 'listening');
    const start = startPostgres({
      dataDir: join(folder.path, 'data'),
      logFile: join(folder.path, 'log'),
      port,
      durable: false,
    });
    await expect(start).rejects.toThrow(/postgres exited during startup\n.*could not bind/s);
    holder.close();
    folder.remove();
  });

  it('kills a program that ignores the stop signal, after its deadline', async () => {
    const folder = temporaryFolder();
    const server = await startProcess({
      name: 'stubborn',
      command: 'sh',
      args: ['-c', 'trap "" TERM; echo up; while :; do sleep 1; done'],
      env: plainEnv(),
      workDir: folder.path,
      logFile: join(folder.path, 'log'),
      pidFile: join(folder.path, 'stubborn.pid'),
      stopSignal: 'SIGTERM',
      stopDeadlineMs: 300,
    });
    // It prints this after it has started to ignore the signal. The file itself exists earlier.
    await eventually(() => expect(readFileSync(join(folder.path, 'log'), 'utf8')).toBe('up\n'));
    expect(await server.stop()).toEqual({ code: null, signal: 'SIGKILL' });
    folder.remove();
  });

  it("rejects a program that doesn't exist", async () => {
    const folder = temporaryFolder();
    const start = startProcess({
      name: 'absent',
      command: join(folder.path, 'absent'),
      args: [],
      env: plainEnv(),
      workDir: folder.path,
      logFile: join(folder.path, 'log'),
      pidFile: join(folder.path, 'absent.pid'),
      stopSignal: 'SIGTERM',
      stopDeadlineMs: 300,
    });
    await expect(start).rejects.toThrow(/absent can't be started: .*ENOENT/);
    folder.remove();
  });
});
