/**
 * Writes lines to standard output in batches, without waiting for its reader. Lines that the reader
 * doesn't take stay in a buffer. If that is full, the oldest ones are dropped, because the last
 * ones explain a crash.
 *
 * The writes are synchronous, on a non-blocking descriptor. An asynchronous write to a stalled
 * reader would occupy a thread of the pool that disk writes and DNS lookups need, and would block
 * the exit.
 */
import { writeSync } from 'node:fs';

export type LineOutput = {
  /** @param line including its line break */
  readonly write: (line: string) => void;
  /** Writes what the reader takes now, and retries the rest later. Never waits or throws. */
  readonly flush: () => void;
  /** For the exit: blocks until the reader has taken all lines, for about `waitMs` at most. */
  readonly drain: (waitMs: number) => void;
};

/** Writes some of the bytes, and returns how many. Throws like `fs.writeSync`. */
export type WriteBytes = (bytes: Uint8Array) => number;

export type LineOutputOptions = {
  /** A batch is written at this size, as a system call per line is too slow. 0: no batches. */
  readonly batchBytes: number;
  /** Longest time between two attempts to write. */
  readonly batchMs: number;
  /** If more characters than this wait for the current batch, the older half of them is dropped. */
  readonly bufferLengthMax: number;
  /** Called with the number of lines as soon as they are dropped. */
  readonly onDropped: (lines: number) => void;
  /** Returns the line that the reader gets in place of this many dropped ones. */
  readonly formatGap: (lines: number) => string;
};

/** Delay between the attempts of drain(). */
const retryMs = 2;

/**
 * Buffers lines, and writes them in order. Only whole lines are dropped.
 *
 * @param writeBytes default: standard output
 */
export function createLineOutput(
  options: LineOutputOptions,
  writeBytes: WriteBytes = writeToStandardOutput,
): LineOutput {
  /** The rest of the current batch. It can start in the middle of a line. */
  let unsent: Uint8Array = new Uint8Array();
  /** Lines that were dropped between `unsent` and `collected`. */
  let dropped = 0;
  let collected = '';
  /** Characters since the last attempt, so that a stalled reader costs no system call per line. */
  let added = 0;
  let timer: NodeJS.Timeout | null = null;

  /** Returns true if the pipe is full, so that waiting can help. */
  const flush = (): boolean => {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    added = 0;
    while (unsent.length > 0 || collected !== '') {
      if (unsent.length === 0) {
        unsent = Buffer.from(dropped > 0 ? options.formatGap(dropped) + collected : collected);
        collected = '';
        dropped = 0;
      }
      try {
        unsent = unsent.subarray(writeBytes(unsent));
      } catch (error) {
        // Other errors can pass too: a full disk gets space, and a named pipe a new reader.
        timer = setTimeout(flush, options.batchMs).unref();
        return error instanceof Error && 'code' in error && error.code === 'EAGAIN';
      }
    }
    return false;
  };
  const dropOlderHalf = (): void => {
    const end = collected.indexOf('\n', collected.length / 2);
    const lines = collected.slice(0, end).split('\n').length;
    collected = collected.slice(end + 1);
    dropped += lines;
    options.onDropped(lines);
  };
  return {
    flush,
    write: (line) => {
      if (collected.length > options.bufferLengthMax) dropOlderHalf();
      collected += line;
      added += line.length;
      if (added >= options.batchBytes) flush();
      else timer ??= setTimeout(flush, options.batchMs).unref();
    },
    drain: (waitMs) => {
      for (let waitedMs = 0; flush() && waitedMs < waitMs; waitedMs += retryMs) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retryMs);
      }
    },
  };
}

/**
 * Pipes, sockets and terminals have a handle, and files have none. The mode is set for each batch,
 * because any process that shares the pipe can reset it.
 */
function writeToStandardOutput(bytes: Uint8Array): number {
  // Node.js has no public API for this. Standard error gets its warnings, and often has the same
  // reader.
  for (const stream of [process.stdout, process.stderr]) {
    Reflect.get(stream, '_handle')?.setBlocking?.(false);
  }
  return writeSync(1, bytes);
}
