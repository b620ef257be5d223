/** Reads the logs of containers from the cluster: once, or as they are written. */
import { WindlassError } from '@windlass/errors';
import { type KubeClient, KubeError, type LogOptions } from '@windlass/kube';
import { clusterDeadlineMs, clusterFailure } from '../common/cluster/connection.ts';
import type { LogTarget } from './choose-logs.ts';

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

/** Reads the pods one at a time. Fails only if no log can be read. */
export async function readLogs(read: LogRead): Promise<string> {
  const logs = await Promise.all(
    read.targets.map(async (target) => {
      const log = await readLog(read, target).catch((error: unknown) => logFailure(target, error));
      return { target, log };
    }),
  );
  if (logs.every(({ log }) => log instanceof WindlassError)) throw logs[0]?.log;
  const texts = logs.map(({ target, log }) => {
    const text = typeof log === 'string' ? log : `windlass: ${log.detail}`;
    if (!read.prefixWithPod || text === '') return text;
    return `${splitLines(read, target, text.replace(/\n$/, '')).join('\n')}\n`;
  });
  return texts.join('');
}

async function readLog(read: LogRead, target: LogTarget): Promise<string> {
  requireLog(target);
  const text = await read.kube.podLogs(toLogOptions(read, target));
  // A container can print such a line too. An error response isn't audited, so it must not quote it.
  if (kubeletError.test(text.slice(text.lastIndexOf('\n') + 1))) throw unreadableLog(target);
  return text;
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
  requireLog(target);
  const pieces = await read.kube.followPodLogs({ ...toLogOptions(read, target), signal });
  return completeLines(target, pieces, (text) => splitLines(read, target, text));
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

async function* completeLines(
  target: LogTarget,
  pieces: AsyncIterable<string>,
  split: (text: string) => readonly string[],
): AsyncGenerator<readonly string[]> {
  let rest = '';
  for await (const piece of pieces) {
    rest += piece;
    const end = rest.lastIndexOf('\n');
    if (end >= 0) yield split(rest.slice(0, end));
    rest = rest.slice(end + 1);
    for (; rest.length > lineLengthMax; rest = rest.slice(lineLengthMax)) {
      yield split(rest.slice(0, lineLengthMax));
    }
  }
  if (kubeletError.test(rest)) throw unreadableLog(target, rest);
  if (rest !== '') yield split(rest);
}
