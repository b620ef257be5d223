import { write } from 'node:fs';
import { plain } from '../text/lines.ts';

/**
 * Writes a line to stderr, in another thread. `process.stderr` blocks if a pipe is full or the
 * terminal is paused, and then nobody would renew the session or stop the command.
 */
export function printNotice(line: string): void {
  // If stderr is closed, there is nobody to tell.
  write(2, `windlass: ${plain(line)}\n`, () => {});
}
