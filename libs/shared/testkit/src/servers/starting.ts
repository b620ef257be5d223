/** Waits until a server is ready, and reports why it isn't. */
import { closeSync, existsSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerProcess } from './types.ts';

/** Short compared to a start, and long enough to cost nothing. */
const pollMs = 50;
/** A start takes a second on an idle machine. */
const deadlineMsDefault = 60_000;
/** If a health check on loopback takes longer, it is retried. */
const healthDeadlineMs = 2_000;

/** The last lines of the log contain the reason of a failure. */
const tailBytes = 4_000;

/**
 * A port that was free a moment ago may be in use now. After three times in a row, there must be
 * another reason.
 */
const startsMax = 3;

export class ServerStartError extends Error {
  override readonly name = 'ServerStartError';
  readonly portTaken: boolean;

  constructor(message: string, logText: string) {
    super(`${message}\n${logText}`.trimEnd());
    this.portTaken = /address already in use/i.test(logText);
  }
}

export type Readiness = {
  readonly process: ServerProcess;
  /** Size of the log file before the start; see logSize. */
  readonly logOffset: number;
  readonly deadlineMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** True if the server is ready. Throws only if more waiting can't help. */
  readonly check: () => Promise<boolean>;
};

/**
 * Waits until the server is ready.
 *
 * @throws ServerStartError with the end of its log if it exited or wasn't ready in time, or the
 *   signal's reason if it was aborted. In both cases, the process has exited.
 */
export async function whenReady(readiness: Readiness): Promise<void> {
  const { process: server, signal, deadlineMs = deadlineMsDefault } = readiness;
  const failure = (message: string) => startError(server, readiness.logOffset, message);
  let hasExited = false;
  const watchExit = async () => {
    await server.exited;
    hasExited = true;
  };
  void watchExit();
  try {
    const deadline = performance.now() + deadlineMs;
    while (!(await readiness.check())) {
      signal?.throwIfAborted();
      if (hasExited) throw failure('exited during startup');
      if (performance.now() > deadline) {
        throw failure(`wasn't ready within ${deadlineMs / 1_000} s`);
      }
      await sleep(pollMs);
    }
    signal?.throwIfAborted();
  } catch (error) {
    await server.kill();
    throw error;
  }
}

/** The body of a successful response. Null if the server isn't listening, fails or times out. */
export async function probe(url: string, deadlineMs: number): Promise<string | null> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(deadlineMs) });
    const text = await response.text();
    return response.ok ? text : null;
  } catch {
    return null;
  }
}

export async function isHealthy(url: string): Promise<boolean> {
  return (await probe(url, healthDeadlineMs)) !== null;
}

/** An error with the end of the server's log since the offset. */
export function startError(
  server: ServerProcess,
  logOffset: number,
  message: string,
): ServerStartError {
  return new ServerStartError(`${server.name} ${message}`, logTail(server.logFile, logOffset));
}

/** Starts again on other ports, if another process has taken a port that was free. */
export async function retryTakenPort<Server>(
  port: number,
  start: () => Promise<Server>,
): Promise<Server> {
  for (let starts = 1; ; starts += 1) {
    try {
      return await start();
    } catch (error) {
      const mayRetry = port === 0 && error instanceof ServerStartError && error.portTaken;
      if (!mayRetry || starts === startsMax) throw error;
    }
  }
}

/** The current size of a log file. Later output belongs to the next start. */
export function logSize(file: string): number {
  return existsSync(file) ? statSync(file).size : 0;
}

function logTail(file: string, fromOffset: number): string {
  if (!existsSync(file)) return '';
  const handle = openSync(file, 'r');
  try {
    const { size } = fstatSync(handle);
    const start = Math.max(fromOffset, size - tailBytes);
    const buffer = Buffer.alloc(Math.max(0, size - start));
    readSync(handle, buffer, 0, buffer.length, start);
    return buffer.toString('utf8');
  } finally {
    closeSync(handle);
  }
}
