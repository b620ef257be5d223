/**
 * One side of `locks`: its servers, and the program that generates the load. All programs take the
 * same arguments. For each line of input, they run for that many milliseconds, and print a line.
 *
 * The programs are peers/etcdlock, peers/windlasslock and load/lock-load.ts.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LockLoad } from './lock-loads.ts';
import { cpuSeconds } from './process-usage.ts';

export const turnMs = 300;
/** Single turns vary by 25 %, and the median of 100 rounds by 5 %. */
export const lockPlan = { warmUps: 30, rounds: 100 };
/** The Go programs exit with this status after a change of leader (peers/lockload/failures.go). */
const unavailableStatus = 75;
/** On a busy machine with a slow disk, the leader sometimes changes. */
const attemptsMax = 3;
/** By then, there is a new leader, and all members know it. */
const settledMs = 2_000;

/** Three members, as processes. */
export type LockServers = AsyncDisposable & {
  readonly endpoints: readonly string[];
  /** Of the members, to measure and to limit their CPU time. */
  readonly pids: () => readonly number[];
  /** Elections that were won since the start. Missing if the servers have no leader. */
  readonly countLeaders?: () => Promise<number>;
  /** With client authentication: a file with the clients' token, as in a pod. */
  readonly tokenFile?: string;
};

/** The command that generates the load from Node.js. */
export const library = [process.execPath, resolve(import.meta.dirname, '../load/lock-load.ts')];

/** What a program prints, as JSON. The latencies are those of a pair of lock and unlock. */
export type PrintedFigures = Readonly<Record<'pairs' | 'seconds' | 'p50Us' | 'p99Us', number>> & {
  /** The slowest pair. Only from the Go programs. */
  readonly maxUs?: number;
  /** The longest time in which no client finished a pair. Only from the Go programs. */
  readonly gapUs?: number;
};

/** `turn` and `runFor` measure pairs per second. They throw if two clients held a lock at once. */
export function openLockSide(
  servers: Omit<LockServers, symbol>,
  program: readonly string[],
  load: LockLoad,
) {
  const [command = '', ...args] = program;
  const { endpoints, tokenFile = '' } = servers;
  const { clients, connections, librarySessions: sessions, mode } = load;
  const common = { clients, connections, mode };
  const env = { ...process.env, LOCKS_TOKEN_FILE: tokenFile };
  const start = () => {
    const prefix = `bench/${crypto.randomUUID().slice(0, 6)}`;
    const own = command === process.execPath ? { sessions } : {};
    const flags = Object.entries({ ...common, ...own, prefix, endpoints: endpoints.join(',') });
    const all = [...args, ...flags.map(([name, value]) => `--${name}=${value}`)];
    const child = spawn(command, all, { env, stdio: ['pipe', 'pipe', 'inherit'] });
    child.stdin.on('error', () => undefined);
    return {
      child,
      lines: createInterface(child.stdout)[Symbol.asyncIterator](),
      exited: once(child, 'exit'),
    };
  };
  let running = start();
  const runFor = async (durationMs: number) => {
    for (let attempts = 1; ; attempts += 1) {
      const before = cpuSeconds(servers.pids());
      running.child.stdin.write(`${durationMs}\n`);
      const line = await running.lines.next();
      if (!line.done) {
        const { pairs, seconds, ...latencies }: PrintedFigures = JSON.parse(line.value);
        const serversCpuUs = ((cpuSeconds(servers.pids()) - before) * 1e6) / pairs;
        return { operations: pairs, value: pairs / seconds, serversCpuUs, ...latencies };
      }
      const [status] = await running.exited;
      if (status !== unavailableStatus || attempts === attemptsMax)
        throw new Error(`${command} exited with ${status}`);
      await sleep(settledMs);
      running = start();
    }
  };
  return {
    runFor,
    turn: () => runFor(turnMs),
    signal: (name: NodeJS.Signals) => running.child.kill(name),
    [Symbol.asyncDispose]: async () => {
      running.child.stdin.end();
      await running.exited;
    },
  };
}
