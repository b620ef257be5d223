/** The processes of a run: KCL workers, our workers, and moto. All stop with the run. */
import { join } from 'node:path';
import {
  freePorts,
  type ProcessExit,
  plainEnv,
  type ServerProcess,
  startProcess,
  whenReady,
} from '@windlass/testkit';
import { type StreamServers, standInEnv, startLeaseConsumer } from '@windlass/testkit/streams';
import { buildJava, installMoto } from './build.ts';

/** Long, because a start once took two minutes on a busy machine. */
const startDeadlineMs = 300_000;
/** A KCL worker waits up to 60 s for its processors. */
const stopDeadlineMs = 90_000;

type Line = 'kcl' | 'windlass';

export type Worker = {
  readonly name: string;
  readonly line: Line;
  readonly isRunning: () => boolean;
  /** Sends SIGTERM, and SIGKILL if that takes minutes. Resolves with its exit status. */
  readonly end: () => Promise<string>;
  /** Sends SIGKILL, like a crash. */
  readonly kill: () => Promise<string>;
};

function toWorker(line: Line, { exited, kill, name, stop }: ServerProcess): Worker {
  let isRunning = true;
  void exited.finally(() => {
    isRunning = false;
  });
  return {
    name,
    line,
    isRunning: () => isRunning,
    end: async () => describeExit(await stop()),
    kill: async () => describeExit(await kill()),
  };
}

function describeExit({ code, signal }: ProcessExit): string {
  return signal ?? `exit code ${code}`;
}

/** The JVM uses a single thread for GC, because several programs share two cores. */
const serialGc = '-XX:+UseSerialGC';

function startJava(name: string, folder: string, args: readonly string[]): Promise<ServerProcess> {
  return startProcess({
    ...toProcessOptions(name, folder),
    command: 'java',
    args: [...args],
    env: plainEnv(),
  });
}

function toProcessOptions(name: string, folder: string) {
  return {
    name,
    workDir: folder,
    logFile: join(folder, `${name}.log`),
    pidFile: join(folder, `${name}.pid`),
    stopSignal: 'SIGTERM',
    stopDeadlineMs,
  } as const;
}

export type WorkerOptions = {
  readonly endpoints: StreamServers;
  readonly stream: string;
  readonly application: string;
  readonly folder: string;
};

export type KclVersion = '3' | '3-compatible-with-2' | '2';

/** Writes its records to `<folder>/<name>.jsonl`. */
export async function startKcl(
  name: string,
  version: KclVersion,
  options: WorkerOptions,
): Promise<Worker> {
  const classPath = await buildJava(version === '2' ? 'kcl2' : 'kcl3');
  const worker = await startJava(name, options.folder, [
    serialGc,
    '-Xmx256m',
    // Less compilation, because several programs share two cores.
    '-XX:TieredStopAtLevel=1',
    ...toKclArguments(classPath, 'KclWorker', name, options),
    `file=${join(options.folder, `${name}.jsonl`)}`,
    `compatible2x=${version === '3-compatible-with-2'}`,
  ]);
  return toWorker('kcl', worker);
}

/** KCL 3 with a processor that only counts. See java/v3/BenchWorker.java. */
export async function startBenchKcl(
  name: string,
  { isTuned, jvmOptions }: { readonly isTuned: boolean; readonly jvmOptions: readonly string[] },
  options: WorkerOptions,
): Promise<ServerProcess> {
  const classPath = await buildJava('kcl3');
  return startJava(name, options.folder, [
    ...jvmOptions,
    ...toKclArguments(classPath, 'BenchWorker', name, options),
    `tuned=${isTuned}`,
  ]);
}

function toKclArguments(
  classPath: string,
  mainClass: string,
  worker: string,
  { application, endpoints, stream }: WorkerOptions,
): readonly string[] {
  return [
    `-Dorg.slf4j.simpleLogger.defaultLogLevel=${process.env['KCL_LOG_LEVEL'] ?? 'warn'}`,
    '-Dorg.slf4j.simpleLogger.showDateTime=true',
    '-cp',
    classPath,
    mainClass,
    `kinesis=${endpoints.kinesisUrl}`,
    `dynamodb=${endpoints.dynamodbUrl}`,
    `stream=${stream}`,
    `application=${application}`,
    `worker=${worker}`,
  ];
}

export const subjectPrefix = 'windlass';

/** On a busy machine, the first request for a table can take longer than our worker's timeout. */
const startsMax = 3;

/** Resolves when the worker is ready. If it exits before that, it is restarted, like a pod. */
export async function startWindlass(worker: string, options: WorkerOptions): Promise<Worker> {
  const { application, endpoints, folder, stream } = options;
  const env = {
    ...standInEnv(endpoints),
    APPLICATION_NAME: application,
    STREAM_NAME: stream,
    NATS_SUBJECT_PREFIX: subjectPrefix,
    OUTPUT_BYTES_MAX: String(256 * 1024 * 1024),
    WORKER_COUNT: '3',
  };
  for (let starts = 1; ; starts += 1) {
    const consumer = await startLeaseConsumer({ worker, folder, env });
    try {
      await consumer.whenReady();
      return toWorker('windlass', consumer);
    } catch (error) {
      if (starts === startsMax) throw error;
    }
  }
}

export type Moto = { readonly url: string; readonly stop: () => Promise<unknown> };

/** A stand-in for DynamoDB. Unlike dynalite, it returns the item of a failed condition, as KCL needs. */
export async function startMoto(folder: string): Promise<Moto> {
  const env = { ...plainEnv(), PYTHONPATH: await installMoto() };
  const [port = 0] = await freePorts(1);
  const server = await startProcess({
    ...toProcessOptions('dynamodb', folder),
    command: 'python3',
    args: [join(import.meta.dirname, 'dynamodb/server.py'), String(port)],
    env,
  });
  const url = `http://127.0.0.1:${port}`;
  await whenReady({
    process: server,
    logOffset: 0,
    deadlineMs: startDeadlineMs,
    check: () =>
      fetch(url).then(
        () => true,
        () => false,
      ),
  });
  return { url, stop: server.kill };
}
