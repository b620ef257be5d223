/** Reads the logs of containers from the cluster: once, or as they are written. */
import { formatCount, formatNames } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { type KubeClient, KubeError, type LogOptions } from '@windlass/kube';
import { clusterDeadlineMs, clusterFailure } from '../common/cluster/connection.ts';
import type { LogTarget } from './choose-logs.ts';
import { listMessageLines } from './termination-message.ts';

/** Longer lines of a followed log are split, so that a log without line breaks can't fill the memory. */
export const lineLengthMax = 65_536;

/**
 * The kubelet sends status 200 before it opens a log, so its errors arrive as the end of the body. Unlike the lines of
 * a container, they don't end with a line break.
 */
const kubeletError =
  /^(?:unable to retrieve container logs for |failed to (?:try resolving symlinks|(?:open|read) log file|tail \d+ lines|seek \d+ in|reset seek|create fsnotify watcher|watch (?:file|directory)|get parse function))/;

export type LogRead = {
  readonly kube: KubeClient;
  readonly namespace: string;
  /** Never empty. */
  readonly targets: readonly LogTarget[];
  readonly options: Pick<LogOptions, 'tailLines' | 'sinceSeconds' | 'sinceTime' | 'timestamps'> & {
    readonly hasEnded?: boolean;
  };
  /** Whether each line is prefixed with the pod name. */
  readonly prefixWithPod: boolean;
};

/** Reads the pods one at a time. Fails only if there is no log and no termination message. */
export async function readLogs(read: LogRead): Promise<{ text: string; notices: string[] }> {
  const logs = await Promise.all(
    read.targets.map(async (target) => {
      const { text: log, cutLines } = await readLog(read, target).catch((error: unknown) => ({
        text: logFailure(target, error),
        cutLines: 0,
      }));
      const message = listLinesAfter(read, target, typeof log === 'string' ? log : '');
      return { target, log, cutLines, message };
    }),
  );
  const hasText = logs.some(({ log, message }) => typeof log === 'string' || message.length > 0);
  if (!hasText) throw logs[0]?.log;
  const texts = logs.map(({ target, log, message }) => {
    const text = appendLines(typeof log === 'string' ? log : `windlass: ${log.detail}`, message);
    if (!read.prefixWithPod || text === '') return text;
    return `${splitLines(read, target, text.replace(/\n$/, '')).join('\n')}\n`;
  });
  const cuts = logs
    .filter(({ cutLines }) => cutLines > 0)
    .map(({ target, cutLines }) => `${formatCount(cutLines, 'older line')} of pod ${target.pod}`);
  const notice = `Cut ${formatNames(cuts)}, because only the last 256 KiB of a log are sent. A followed log has no such limit.`;
  return { text: texts.join(''), notices: cuts.length > 0 ? [notice] : [] };
}

/** The lines of the termination message that follow this end of the log. */
function listLinesAfter(
  { options }: LogRead,
  { terminationMessage }: LogTarget,
  logEnd: string,
): readonly string[] {
  if (terminationMessage === undefined) return [];
  const text = logEnd.trimEnd();
  return listMessageLines(terminationMessage, text.slice(text.lastIndexOf('\n') + 1), options);
}

function appendLines(text: string, lines: readonly string[]): string {
  if (lines.length === 0) return text;
  const isAtLineStart = text === '' || text.endsWith('\n');
  return `${text}${isAtLineStart ? '' : '\n'}${lines.join('\n')}\n`;
}

async function readLog(read: LogRead, target: LogTarget) {
  requireLog(target);
  const { text, cutLines } = await read.kube.podLogs(toLogOptions(read, target));
  // A container can print such a line too. An error response isn't audited, so it must not quote it.
  if (kubeletError.test(text.slice(text.lastIndexOf('\n') + 1))) throw unreadableLog(target);
  return { text, cutLines };
}

function requireLog({ absence }: LogTarget): void {
  if (absence !== null) throw absence;
}

function unreadableLog({ pod }: LogTarget, cause?: string): WindlassError {
  const quote = cause === undefined ? '' : ` (${cause})`;
  const message = `The node can't read the log of pod ${pod}${quote}. If the container has just restarted, try again.`;
  return new WindlassError('unavailable', message);
}

/**
 * Opens the log of one container. It yields the lines that have arrived together.
 *
 * @throws KubeError or WindlassError, now or later; see `logFailure`
 */
export async function followLog(
  read: LogRead,
  target: LogTarget,
  signal: AbortSignal,
): Promise<AsyncIterable<readonly string[]>> {
  const opening = openLog(read, target, signal);
  // A termination message can be sent even if the log is gone.
  const hasMessage = listLinesAfter(read, target, '').length > 0;
  await (hasMessage ? Promise.allSettled([opening]) : opening);
  return followLines(read, target, opening);
}

type Pieces = AsyncIterable<string>;

async function openLog(read: LogRead, target: LogTarget, signal: AbortSignal): Promise<Pieces> {
  requireLog(target);
  return read.kube.followPodLogs({ ...toLogOptions(read, target), signal });
}

/** Yields the log, and then its termination message. A log that breaks off gets no such end. */
async function* followLines(
  read: LogRead,
  target: LogTarget,
  opening: Promise<Pieces>,
): AsyncGenerator<readonly string[]> {
  let logEnd = '';
  function* formatMessage() {
    const lines = listLinesAfter(read, target, logEnd);
    if (lines.length > 0) yield splitLines(read, target, lines.join('\n'));
  }
  try {
    for await (const text of completeLines(target, await opening)) {
      if (text.trim() !== '') logEnd = text;
      yield splitLines(read, target, text);
    }
  } catch (error) {
    const isLogGone = logEnd === '';
    if (isLogGone) yield* formatMessage();
    throw error;
  }
  yield* formatMessage();
}

/** The error for the client. Errors of other types are bugs, and are thrown. */
export function logFailure({ pod, node }: LogTarget, error: unknown): WindlassError {
  if (error instanceof WindlassError) return error;
  const failure = clusterFailure(error);
  if (!(error instanceof KubeError && failure instanceof WindlassError)) throw error;
  if (!isNodeFailure(error)) return failure;
  const message = `The log of pod ${pod} on node ${node} is not available: ${error.message}`;
  return new WindlassError('unavailable', message, { cause: error });
}

/** The API server has just listed the pod, so it is the kubelet that fails or doesn't respond. */
export function isNodeFailure(error: unknown): boolean {
  return error instanceof KubeError && (error.status >= 500 || error.reason === 'DeadlineExceeded');
}

function toLogOptions({ namespace, options }: LogRead, { pod, container, previous }: LogTarget) {
  return { namespace, name: pod, container, previous, ...options, deadlineMs: clusterDeadlineMs };
}

/** A carriage return also ends a line. Otherwise, a log could fake events, or lines of other pods. */
function splitLines({ prefixWithPod }: LogRead, { pod }: LogTarget, text: string): string[] {
  const lines = text.replace(/\r$/, '').split(/\r\n|\r|\n/);
  return prefixWithPod ? lines.map((line) => `${pod} ${line}`) : lines;
}

/** Yields texts of whole lines, without the last line break. */
async function* completeLines(target: LogTarget, pieces: Pieces): AsyncGenerator<string> {
  let rest = '';
  for await (const piece of pieces) {
    rest += piece;
    const end = rest.lastIndexOf('\n');
    if (end >= 0) yield rest.slice(0, end);
    rest = rest.slice(end + 1);
    for (; rest.length > lineLengthMax; rest = rest.slice(lineLengthMax)) {
      yield rest.slice(0, lineLengthMax);
    }
  }
  if (kubeletError.test(rest)) throw unreadableLog(target, rest);
  if (rest !== '') yield rest;
}
