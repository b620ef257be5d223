import { write } from 'node:fs';
import { plain } from '../text/lines.ts';

/**
 * Writes a line to stderr, in another thread. `process.stderr` blocks if a pipe is full or the
 * terminal is paused, and then this process could neither renew the session nor stop the command.
 */
export function printNotice(line: string): void {
  // Errors are ignored: there is nowhere else to report them.
  write(2, `windlass: ${plain(line)}\n`, () => {});
}
