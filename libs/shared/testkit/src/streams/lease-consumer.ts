/** A lease consumer in its own process, with its log and its metrics. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@windlass/base';
import { getAppProgram } from '../run/app-programs.ts';
import { plainEnv, startProcess } from '../servers/keeper.ts';
import { whenReady } from '../servers/starting.ts';
import type { ServerProcess } from '../servers/types.ts';

/** A start takes a second of CPU time, and far longer on a busy machine. */
const startDeadlineMs = 180_000;
/** Longer than the grace period in any test. A worker that uses all of it must not be killed. */
const stopDeadlineMs = 180_000;

export type LeaseConsumerOptions = {
  readonly worker: string;
  /** Folder for the log. Each start has its own file. */
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
  /** Node's arguments. By default, the app's main.ts, or its bundle in a test run. */
  readonly args?: readonly string[];
};

type Labels = Readonly<Record<string, string>>;

/** The process. Its `name` is the name of the worker. */
export type LeaseConsumer = ServerProcess & {
  /** The whole log, as JSON lines. */
  readonly output: () => string;
  /** All log entries with this message. A running worker buffers its log: wait for new ones. */
  readonly entries: (message: string) => readonly Readonly<Record<string, unknown>>[];
  /** Status and body of /ready. */
  readonly ready: () => Promise<{ readonly status: number; readonly body: string }>;
  /** @throws ServerStartError with the end of the log, if it exits or takes too long */
  readonly whenReady: () => Promise<void>;
  /** A metric, summed over the labels that aren't given; 0 if it doesn't exist. */
  readonly metric: (name: string, labels?: Labels) => Promise<number>;
  readonly metrics: () => Promise<string>;
};

let starts = 0;

/** Resolves when the process runs. It may not be ready yet. */
export async function startLeaseConsumer({
  args,
  env,
  folder,
  worker,
}: LeaseConsumerOptions): Promise<LeaseConsumer> {
  starts += 1;
  const file = join(folder, `${worker}-${starts}`);
  const server = await startProcess({
    name: worker,
    command: process.execPath,
    args: args === undefined ? [await getAppProgram('lease-consumer')] : [...args],
    env: { ...plainEnv(), LOG_FORMAT: 'json', HTTP_PORT: '0', WORKER_ID: worker, ...env },
    workDir: folder,
    logFile: `${file}.log`,
    pidFile: `${file}.pid`,
    stopSignal: 'SIGTERM',
    stopDeadlineMs,
  });
  const output = () => readFileSync(server.logFile, 'utf8');
  const entries = (message: string) =>
    output()
      .split('\n')
      // The last line may be incomplete.
      .slice(0, -1)
      .filter((line) => line.includes(`"${message}"`))
      .map(parseLogEntry);
  const get = async (path: string) => {
    const url: unknown = entries('listening')[0]?.['url'];
    assert(typeof url === 'string', `${worker} does not listen yet: ${output()}`);
    const response = await fetch(`${url}${path}`);
    return { status: response.status, body: await response.text() };
  };
  const metrics = async () => (await get('/metrics')).body;
  const ready = () => get('/ready');
  const isReady = async () => (await ready()).status === 200;
  return {
    ...server,
    output,
    entries,
    ready,
    whenReady: () =>
      whenReady({
        process: server,
        logOffset: 0,
        deadlineMs: startDeadlineMs,
        // The request is rejected until the process listens.
        check: () => isReady().catch(() => false),
      }),
    metric: async (name, labels = {}) => sumMetric(await metrics(), `windlass_${name}`, labels),
    metrics,
  };
}

function parseLogEntry(line: string): Readonly<Record<string, unknown>> {
  const parsed: Readonly<Record<string, unknown>> = JSON.parse(line);
  return parsed;
}

function sumMetric(metrics: string, name: string, labels: Labels): number {
  const matchers = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
  return metrics
    .split('\n')
    .filter((line) => line.startsWith(`${name} `) || line.startsWith(`${name}{`))
    .filter((line) => matchers.every((label) => line.includes(label)))
    .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' ') + 1)), 0);
}
