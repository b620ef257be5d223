/** Runs the consumer process of one pod. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePorts } from '@windlass/testkit';

const repository = fileURLToPath(new URL('../../../', import.meta.url));
const mainFile = join('apps', 'lease-consumer', 'src', 'main.ts');
/** Loopback responses are fast, so a slower one counts as a failure. */
const probeDeadlineMs = 2_000;

export type ConsumerProcess = {
  readonly pod: string;
  /** UID of the pod that it was started for. */
  readonly uid: string;
  readonly pid: number;
  readonly port: number;
  readonly startedAtMs: number;
  isStopping: boolean;
  isReady: boolean;
  /** Resolves with the reason when the process has exited. */
  readonly exited: Promise<string>;
  /** Sends SIGTERM, and SIGKILL after the grace period. */
  readonly end: (graceMs: number) => void;
};

export type StartOptions = {
  readonly pod: string;
  readonly uid: string;
  /** Its output is appended here. */
  readonly logFile: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
};

export async function startConsumer(options: StartOptions): Promise<ConsumerProcess> {
  const { environment, logFile, pod, uid } = options;
  const [port = 0] = await freePorts(1);
  const log = openSync(logFile, 'a', 0o600);
  let child: ChildProcess;
  try {
    child = spawn(process.execPath, [mainFile], {
      cwd: repository,
      env: { ...environment, WORKER_ID: pod, HTTP_HOST: '127.0.0.1', HTTP_PORT: String(port) },
      stdio: ['ignore', log, log],
    });
  } finally {
    closeSync(log);
  }
  const exited = new Promise<string>((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
  });
  const started: ConsumerProcess = {
    pod,
    uid,
    port,
    pid: child.pid ?? 0,
    startedAtMs: Date.now(),
    isStopping: false,
    isReady: false,
    exited,
    end: (graceMs) => {
      started.isStopping = true;
      started.isReady = false;
      child.kill('SIGTERM');
      const timer = setTimeout(() => child.kill('SIGKILL'), graceMs);
      void exited.then(() => clearTimeout(timer));
    },
  };
  return started;
}

/** True if the process reports that it is ready. Never rejects. */
export async function isConsumerReady({ port }: Pick<ConsumerProcess, 'port'>): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(probeDeadlineMs);
    const response = await fetch(`http://127.0.0.1:${port}/ready`, { signal });
    await response.body?.cancel();
    return response.ok;
  } catch {
    return false;
  }
}
