/**
 * A container's termination message is its own output, and can be the end of its log. So only the
 * audited routes for logs return it, as the last lines of the run that left it.
 */

import type { LogOptions } from '@windlass/kube';
import type { ContainerStateTerminated, Pod } from '@windlass/kube-model';

export type TerminationMessage = {
  /** Never empty, and without line breaks. */
  readonly lines: readonly string[];
  /** When the container exited, in RFC 3339, truncated to seconds. */
  readonly at: string;
  /** Whether the kubelet copies the end of the log if the container leaves no message. */
  readonly mayRepeatLog: boolean;
};

/** Null if there is none. The message of a successful job is its result, and no part of its log. */
export function findTerminationMessage(
  { spec }: Pod,
  container: string,
  { message = '', finishedAt: at = '', exitCode }: Partial<ContainerStateTerminated> = {},
): TerminationMessage | null {
  const lines = message.split(/[\r\n]/).filter((line) => line.trim() !== '');
  const isResult = spec?.restartPolicy === 'Never' && exitCode === 0;
  if (lines.length === 0 || isResult) return null;
  const { containers = [], initContainers = [] } = spec ?? {};
  const declared = [...containers, ...initContainers].find(({ name }) => name === container);
  const mayRepeatLog = declared?.terminationMessagePolicy === 'FallbackToLogsOnError';
  return { lines, at, mayRepeatLog };
}

type Selection = Pick<LogOptions, 'tailLines' | 'sinceSeconds' | 'sinceTime' | 'timestamps'>;

/**
 * The lines to add to a log. There are none if the message only repeats the log, or is too old.
 *
 * @param lastLine the last line that was read, with its timestamp; empty if there is none
 */
export function listMessageLines(
  { lines, at, mayRepeatLog }: TerminationMessage,
  lastLine: string,
  { tailLines = lines.length, sinceSeconds = Infinity, sinceTime, timestamps }: Selection,
): readonly string[] {
  const isRepeat = mayRepeatLog && lastLine.trimEnd().endsWith(lines.at(-1)?.trimEnd() ?? '');
  const sinceMs =
    sinceTime === undefined ? Date.now() - sinceSeconds * 1_000 : Date.parse(sinceTime);
  const isTooOld = Date.parse(at) + 1_000 <= sinceMs;
  if (isRepeat || isTooOld) return [];
  const selected = lines.slice(-tailLines);
  if (!timestamps) return selected;
  // Clients resume from the last timestamp, so it must not go back to the start of the second.
  const stamp = /^\S+/.exec(lastLine)?.[0] ?? at;
  return selected.map((line) => `${stamp} ${line}`);
}
