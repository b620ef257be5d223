/** Reads the end of a log, without reading the whole file. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { errorCode } from '@windlass/testkit';

/** Most log lines are much shorter. If they are longer, fewer lines are shown. */
const lineBytesGuess = 1_024;

/** Up to linesMax of the file's last lines. Empty if the file doesn't exist. */
export function readLastLines(path: string, linesMax: number): string[] {
  if (linesMax <= 0) return [];
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return [];
    throw error;
  }
  try {
    const { size } = fstatSync(file);
    const byteCount = Math.min(size, linesMax * lineBytesGuess);
    const buffer = Buffer.alloc(byteCount);
    const read = readSync(file, buffer, 0, byteCount, size - byteCount);
    const lines = buffer.toString('utf8', 0, read).split('\n');
    // The first line may be incomplete.
    if (byteCount < size) lines.shift();
    if (lines.at(-1) === '') lines.pop();
    return lines.slice(-linesMax);
  } finally {
    closeSync(file);
  }
}
