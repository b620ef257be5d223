/** Turns the kubelet's response into the few plain lines that are kept of a crash. */
import { stripControls } from '@windlass/base';
import type { FailedRun } from './evidence.ts';

export const crashLogLimits = {
  /** Long enough to investigate after a weekend. Logs can contain passwords, so no longer. */
  keptDays: 7,
  /** Enough for most stack traces. */
  linesMax: 100,
  /** Characters per line, so that one long line doesn't displace the others. */
  lineLengthMax: 2_000,
  /** Characters in total. The newest lines stay. */
  lengthMax: 32_000,
} as const;

/** `at` is in RFC 3339, by the clock of the node. */
export type LogLine = { readonly at: string; readonly text: string };

/**
 * Parses a log that was requested with timestamps. The kubelet sends its own errors in the body
 * too, but without a timestamp, so they are left out.
 */
export function parseLog(log: string): LogLine[] {
  return log.split('\n').flatMap((line) => {
    const [, at, text = ''] = /^(\d{4}-\d\d-\d\dT[\d:.+Z-]{9,24}) (.*)$/s.exec(line) ?? [];
    return at === undefined ? [] : { at, text };
  });
}

/** Whether the container may have restarted since its status was read, so these are other lines. */
export function mayBeLaterRun([first]: readonly LogLine[], { previous, exit }: FailedRun): boolean {
  if (previous || exit === null) return false;
  // The time of the exit is truncated to seconds.
  return first === undefined || Date.parse(first.at) >= Date.parse(exit.finishedAt ?? '') + 1_000;
}

/** The end of the log and the termination message, within `crashLogLimits`, as plain text. */
export function toCrashLog(log: readonly LogLine[], { exit }: FailedRun): LogLine[] {
  const { linesMax, lengthMax } = crashLogLimits;
  const newest = [...log, ...listMessageLines(log, exit)].slice(-linesMax);
  const kept: LogLine[] = [];
  let length = 0;
  for (const line of newest.toReversed()) {
    const text = toPlainLine(line.text);
    length += text.length;
    if (length > lengthMax) break;
    kept.unshift({ at: line.at, text });
  }
  return kept;
}

/** With `FallbackToLogsOnError`, the termination message only repeats the log. */
function listMessageLines(log: readonly LogLine[], exit: FailedRun['exit']): LogLine[] {
  const { message, finishedAt: at } = exit ?? {};
  if (!message || !at) return [];
  return message
    .split('\n')
    .slice(-crashLogLimits.linesMax)
    .filter((text) => text !== '' && !log.some((line) => line.text.endsWith(text)))
    .map((text) => ({ at, text }));
}

function toPlainLine(text: string): string {
  const { lineLengthMax } = crashLogLimits;
  const short = text.length > lineLengthMax ? `${text.slice(0, lineLengthMax - 1)}…` : text;
  return stripControls(short).toWellFormed();
}
