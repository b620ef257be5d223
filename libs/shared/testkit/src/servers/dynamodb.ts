/**
 * Starts dynalite, a stand-in for DynamoDB. It supports conditional writes, indexes that are
 * created with their table, and paged scans. It doesn't support transactions or expiry of rows, and
 * doesn't return the item when a condition fails. It accepts any credentials.
 *
 * Below dataDir: `tables` (LevelDB), unless all data is in memory.
 */
import { mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { plainEnv, startProcess } from './keeper.ts';
import { portOrFree } from './ports.ts';
import { logSize, retryTakenPort, whenReady } from './starting.ts';
import type { ServerOptions, ServerProcess } from './types.ts';

const stopDeadlineMs = 5_000;

/** `durable` has no effect: dynalite never calls fsync. Rows still survive its crash. */
export type DynamodbOptions = ServerOptions & {
  /** True: the tables are lost when it stops. Default: false, which stores them in dataDir. */
  readonly inMemory?: boolean;
  /**
   * How long a table stays in each of the states CREATING, UPDATING and DELETING. Default: 0. In
   * the real service, this takes seconds.
   */
  readonly tableStepMs?: number;
};

export type RunningDynamodb = {
  /** http://127.0.0.1:<port>, for AWS_ENDPOINT_URL. */
  readonly url: string;
  readonly port: number;
  readonly process: ServerProcess;
  readonly stop: () => Promise<void>;
};

/** @throws ServerStartError with the end of the server's log */
export function startDynamodb(options: DynamodbOptions): Promise<RunningDynamodb> {
  return retryTakenPort(options.port, () => startOnce(options));
}

async function startOnce(options: DynamodbOptions): Promise<RunningDynamodb> {
  mkdirSync(options.dataDir, { recursive: true });
  const port = await portOrFree(options.port);
  const logOffset = logSize(options.logFile);
  const program = createRequire(import.meta.url).resolve('dynalite/cli.js');
  const server = await startProcess({
    name: 'dynalite',
    command: process.execPath,
    args: [program, ...buildArguments(options, port)],
    env: plainEnv(),
    workDir: options.dataDir,
    logFile: options.logFile,
    pidFile: join(options.dataDir, 'dynalite.pid'),
    stopSignal: 'SIGTERM',
    stopDeadlineMs,
  });
  const url = `http://127.0.0.1:${port}`;
  await whenReady({
    process: server,
    logOffset,
    deadlineMs: options.startDeadlineMs,
    signal: options.signal,
    check: async () => hasLoggedListening(options.logFile, logOffset),
  });
  return { url, port, process: server, stop: async () => void (await server.stop()) };
}

function buildArguments(options: DynamodbOptions, port: number): string[] {
  const stepMs = String(options.tableStepMs ?? 0);
  const steps = ['createTableMs', 'updateTableMs', 'deleteTableMs'];
  const args = ['--host', '127.0.0.1', '--port', String(port)];
  for (const step of steps) args.push(`--${step}`, stepMs);
  if (options.inMemory !== true) args.push('--path', join(options.dataDir, 'tables'));
  return args;
}

/** Reads the log, because another process may have taken the port, and would respond there. */
function hasLoggedListening(logFile: string, logOffset: number): boolean {
  return readFileSync(logFile).subarray(logOffset).includes('Dynalite listening at');
}
