/**
 * One side of `locks`: its servers, and the program that generates the load. All programs take the
 * same arguments and print the same figures, and the cost of a pair is calculated in the same way.
 *
 * The loads are in lock-loads.ts, and the programs in peers/etcdlock, peers/windlasslock and
 * load/lock-load.ts.
 */
import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatLoadName, type LockLoad } from './lock-loads.ts';

/**
 * With one client, the code runs only a hundred times per second, and V8 compiles it after half a
 * minute. Until then, a pair takes twice as long. Long-running servers aren't affected.
 */
const warmUpMs = 30_000;

const durationMs = 8_000;

/** Extra time of a run, to open and close the sessions, and for one lock that times out. */
const runGraceMs = 120_000;

/** The Go programs exit with this status after a change of leader (peers/lockload/failures.go). */
const unavailableStatus = 75;

/**
 * On a quiet machine, the leader doesn't change for hours. On a busy one with a slow disk, it
 * sometimes does.
 */
const attemptsMax = 3;

/** By then, there is a new leader, and all members know it. */
const settledMs = 2_000;

/** The output can have one line per client, which is too much. */
const stderrShownMax = 1_000;

export type LockFigures = {
  /** Pairs of lock and unlock. If all clients want the same lock, each pair is a handover. */
  readonly pairsPerSecond: number;
  /** Latency of a pair. In shared mode, of a handover: from unlock to the next grant. */
  readonly p50Us: number;
  readonly p99Us: number;
  readonly p999Us: number;
  /** fdatasync calls of all servers, per pair. */
  readonly syncsPerPair: number;
  readonly serversCpuUsPerPair: number;
  readonly clientCpuUsPerPair: number;
};

export type LockSide = {
  /**
   * Repeats the load if the leader has changed, and prints this.
   * @returns null if the leader changed in every run, because the machine is too busy
   * @throws Error if two clients held a lock at once, and for all other failures
   */
  readonly run: (load: LockLoad) => Promise<LockFigures | null>;
  readonly stop: () => Promise<void>;
};

/** Three members, as processes. */
export type LockServers = {
  /** Addresses of all members. */
  readonly endpoints: readonly string[];
  /** fdatasync calls of all members for their logs so far, from their own metrics. */
  readonly syncs: () => Promise<number>;
  /** CPU time of all members so far. */
  readonly cpuSeconds: () => number;
  readonly stop: () => Promise<void>;
};

/** The program that generates the load from Node.js. */
export const loadProgram = resolve(import.meta.dirname, '../load/lock-load.ts');

export type LockProgram = {
  readonly command: string;
  /** Arguments in addition to those that all programs take. */
  readonly args: (load: LockLoad) => readonly string[];
};

export type Latencies = {
  readonly p50Us: number;
  readonly p99Us: number;
  readonly p999Us: number;
};

/** What a program prints, as one line of JSON. */
export type PrintedFigures = {
  readonly pairsPerSecond: number;
  readonly pair: Latencies;
  /** Null if each client has its own lock. */
  readonly handover: Latencies | null;
  /** Of the whole run, including the warm-up. */
  readonly pairsTotal: number;
  /** CPU time of the program, from the first lock to the last unlock. */
  readonly cpuSeconds: number;
};

export function createLockSide(servers: LockServers, program: LockProgram): LockSide {
  let runs = 0;
  const runOnce = async (load: LockLoad): Promise<LockFigures | null> => {
    runs += 1;
    const [syncs, cpu] = [await servers.syncs(), servers.cpuSeconds()];
    const { exitStatus, stderr, stdout } = await execute(program.command, [
      ...program.args(load),
      `--endpoints=${servers.endpoints.join(',')}`,
      `--mode=${load.mode}`,
      `--clients=${load.clients}`,
      `--connections=${load.connections}`,
      `--warm-up-ms=${warmUpMs}`,
      `--duration-ms=${durationMs}`,
      `--prefix=bench/run-${runs}`,
    ]);
    if (exitStatus === unavailableStatus) return null;
    if (exitStatus !== 0) {
      throw new Error(`${formatLoadName(load)}: ${exitStatus} ${stderr.slice(0, stderrShownMax)}`);
    }
    const printed = JSON.parse(stdout) as PrintedFigures;
    const perPair = (amount: number) => amount / Math.max(1, printed.pairsTotal);
    return {
      ...(printed.handover ?? printed.pair),
      pairsPerSecond: printed.pairsPerSecond,
      syncsPerPair: perPair((await servers.syncs()) - syncs),
      serversCpuUsPerPair: perPair((servers.cpuSeconds() - cpu) * 1e6),
      clientCpuUsPerPair: perPair(printed.cpuSeconds * 1e6),
    };
  };
  const run = async (load: LockLoad): Promise<LockFigures | null> => {
    for (let attempts = 1; attempts <= attemptsMax; attempts += 1) {
      const figures = await runOnce(load);
      if (figures !== null) return figures;
      console.log(
        `${formatLoadName(load)}: run ${attempts} doesn't count, because the leader changed`,
      );
      await sleep(settledMs);
    }
    return null;
  };
  return { run, stop: servers.stop };
}

type Execution = {
  /** Null if a signal or the timeout stopped it. */
  readonly exitStatus: number | null;
  readonly stdout: string;
  readonly stderr: string;
};

function execute(command: string, args: readonly string[]): Promise<Execution> {
  const timeout = warmUpMs + durationMs + runGraceMs;
  return new Promise((settle) => {
    execFile(command, args, { timeout }, (error, stdout, stderr) => {
      const code = error === null ? 0 : error.code;
      settle({ exitStatus: typeof code === 'number' ? code : null, stdout, stderr });
    });
  });
}
