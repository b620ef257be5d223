/** `--watch`: polls, because locks, streams and the overview have no events. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ExitCode } from '@windlass/errors';
import { toFailure } from '../../failure.ts';
import type { Output, View } from '../../output.ts';
import type { Session } from '../../session.ts';

/** The API caches some responses for this long. */
const WATCH_INTERVAL_MS = 2_000;

/** Redraws a terminal, or otherwise prints each change. Only stops on a permanent error. */
export async function watch(session: Session, read: () => Promise<View>): Promise<never> {
  const { io, out, advice } = session;
  const redraws = io.isTerminal && out.format === undefined;
  const separator = chooseSeparator(out.format);
  let last: string | null = null;
  for (; ; await sleep(WATCH_INTERVAL_MS)) {
    try {
      const view = await read();
      // Ignore the timestamps that change on every poll.
      const state = redraws ? null : JSON.stringify(view.data, withoutReadingTimes);
      if (state !== null && state === last) continue;
      if (redraws) session.clearScreen();
      else if (last !== null) io.stdout(separator);
      out.print(view);
      last = state;
    } catch (error) {
      const failure = toFailure(error, advice);
      if (failure.exitCode !== ExitCode.TryAgain) throw failure;
      if (last !== failure.message) out.note(`${failure.message} Retrying…`);
      last = failure.message;
    }
  }
}

/** What is printed between two views. */
function chooseSeparator(format: Output['format']): string {
  if (format === 'yaml') return '---\n';
  return format === undefined ? '\n' : '';
}

function withoutReadingTimes(field: string, value: unknown): unknown {
  return ['at', 'readAt', 'asOf', 'syncedAt', 'heardAt'].includes(field) ? undefined : value;
}
