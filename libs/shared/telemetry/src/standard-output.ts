/**
 * Writes lines to standard output in batches. It never blocks the exit of a process: if the reader
 * is gone, lines are dropped, and a slow reader causes only a limited delay.
 */
import { writeSync } from 'node:fs';

export type LineOutput = {
  /** @param line including its line break */
  readonly write: (line: string) => void;
  /** Writes all buffered lines before it returns. Never throws. */
  readonly flush: () => void;
};

/** Writes some of the bytes, and returns how many. Throws like `fs.writeSync`. */
export type WriteBytes = (bytes: Uint8Array) => number;

export type LineOutputOptions = {
  /** Lines are buffered up to this size, as a system call per line is too slow. 0: no buffer. */
  readonly batchBytes: number;
  /** Longest time that a line is buffered. */
  readonly batchMs: number;
  /** How long to wait for a full pipe. Then lines are dropped until it accepts data again. */
  readonly fullWaitMs: number;
};

/** Delay before the next write to a full pipe. */
const retryMs = 2;

const standardOutputFd = 1;

/**
 * Buffers lines, and writes them in order. A line is written completely or not at all.
 *
 * @param writeBytes default: standard output
 */
export function createLineOutput(
  options: LineOutputOptions,
  writeBytes: WriteBytes = (bytes) => writeSync(standardOutputFd, bytes),
): LineOutput {
  let collected = '';
  /** The rest of a partly written line. Invariant: ends with a line break, or is empty. */
  let begun: Uint8Array = new Uint8Array();
  let timer: NodeJS.Timeout | null = null;
  let isFull = false;

  const flush = (): void => {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    const bytes = Buffer.concat([begun, Buffer.from(collected)]);
    collected = '';
    const outcome = writeAll(bytes, writeBytes, isFull ? 0 : options.fullWaitMs);
    isFull = outcome.isFull;
    if (outcome.written > 0) begun = getRestOfLine(bytes, outcome.written);
  };
  return {
    flush,
    write: (line) => {
      collected += line;
      if (collected.length >= options.batchBytes) flush();
      else timer ??= setTimeout(flush, options.batchMs).unref();
    },
  };
}

function writeAll(
  bytes: Uint8Array,
  writeBytes: WriteBytes,
  fullWaitMs: number,
): { readonly written: number; readonly isFull: boolean } {
  let written = 0;
  let waitedMs = 0;
  while (written < bytes.length) {
    try {
      written += writeBytes(bytes.subarray(written));
    } catch (error) {
      // For other errors than a full pipe, the reader is gone, and the lines can't be written
      // anywhere.
      if (!isFullPipe(error)) return { written: bytes.length, isFull: false };
      if (waitedMs >= fullWaitMs) return { written, isFull: true };
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retryMs);
      waitedMs += retryMs;
    }
  }
  return { written, isFull: false };
}

/** The bytes that are missing to complete the last written line. */
function getRestOfLine(bytes: Uint8Array, written: number): Uint8Array {
  const isWhole = bytes[written - 1] === lineFeed;
  return isWhole ? new Uint8Array() : bytes.slice(written, bytes.indexOf(lineFeed, written) + 1);
}

const lineFeed = 0x0a;

function isFullPipe(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'EAGAIN';
}
