/** The limits of one request, in time and in bytes, and the errors of its connection. */

import { setImmediate } from 'node:timers/promises';
import { formatDuration } from '@windlass/base';
import type { Limits, PodLog } from './calls.ts';
import { type CallSubject, errorWithoutResponse, KubeError, NoResponse } from './kube-error.ts';

export type Deadline = {
  /** Aborts at the deadline, or with the caller's signal. Its reason is a KubeError. */
  readonly signal: AbortSignal;
  /** Rejects as soon as the signal aborts, even if the work ignores it. */
  readonly race: <Value>(work: Promise<Value>) => Promise<Value>;
  /** Sets a new deadline, from now. Null: none. */
  readonly restart: (deadlineMs: number | null) => void;
  /** Call it once the outcome is known. */
  readonly release: () => void;
};

export function startDeadline(subject: CallSubject, limits: Limits): Deadline {
  const controller = new AbortController();
  const { promise: aborted, resolve } = Promise.withResolvers<KubeError>();
  let timer: NodeJS.Timeout | undefined;
  const abort = (reason: NoResponse, message: string, cause?: unknown) => {
    const error = errorWithoutResponse(subject, reason, message, cause);
    controller.abort(error);
    resolve(error);
  };
  const restart = (deadlineMs: number | null) => {
    clearTimeout(timer);
    if (deadlineMs === null) return;
    const message = `timed out after ${formatDuration(deadlineMs)}`;
    timer = setTimeout(() => abort(NoResponse.DeadlineExceeded, message), deadlineMs);
  };
  const onAbort = () => abort(NoResponse.Aborted, 'aborted', limits.signal?.reason);
  restart(limits.deadlineMs);
  limits.signal?.addEventListener('abort', onAbort, { once: true });
  if (limits.signal?.aborted) onAbort();
  return {
    signal: controller.signal,
    race: (work) => Promise.race([work, aborted.then((error) => Promise.reject(error))]),
    restart,
    release: () => {
      clearTimeout(timer);
      limits.signal?.removeEventListener('abort', onAbort);
    },
  };
}

/** undici frees a socket one turn after its response. An earlier request would open a new one. */
export const untilSocketIsFree = setImmediate;

/** Reads a complete response, up to a maximum size. */
export async function readBody(
  subject: CallSubject,
  body: AsyncIterable<Buffer>,
  bytesMax: number,
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > bytesMax) {
      const message = `the response is larger than ${bytesMax} bytes`;
      throw errorWithoutResponse(subject, NoResponse.ResponseTooLarge, message);
    }
    chunks.push(chunk);
  }
  await untilSocketIsFree();
  return Buffer.concat(chunks);
}

/** Reads a response of any size, and keeps the whole lines at its end. A longer last line loses its start. */
export async function readLastLines(
  body: AsyncIterable<Buffer>,
  bytesMax: number,
): Promise<PodLog> {
  let chunks: Buffer[] = [];
  let [bytes, cutLines] = [0, 0];
  const keepEnd = () => {
    const all = Buffer.concat(chunks);
    // One more byte shows whether the rest starts with a new line.
    const start = Math.max(0, all.length - bytesMax - 1);
    cutLines += countLineBreaks(all.subarray(0, start));
    chunks = [all.subarray(start)];
    bytes = all.length - start;
    return all.subarray(start);
  };
  for await (const chunk of body) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > 2 * bytesMax) keepEnd();
  }
  await untilSocketIsFree();
  const end = keepEnd();
  if (end.length <= bytesMax) return { text: String(end), cutLines };
  const start = Math.max(end.subarray(0, -1).indexOf('\n'), 0) + 1;
  return { text: String(end.subarray(start)), cutLines: cutLines + 1 };
}

function countLineBreaks(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf('\n'); at >= 0; at = bytes.indexOf('\n', at + 1)) count += 1;
  return count;
}

/** Converts socket, TLS, HTTP and JSON errors to KubeErrors. Rethrows anything else, as a bug. */
export function asKubeError(subject: CallSubject, error: unknown): KubeError {
  if (error instanceof KubeError) return error;
  if (error instanceof SyntaxError) {
    return errorWithoutResponse(subject, NoResponse.MalformedResponse, 'the response is not JSON');
  }
  if (!(error instanceof Error) || error instanceof TypeError) throw error;
  const isMalformed = error.name === 'HTTPParserError';
  const reason = isMalformed ? NoResponse.MalformedResponse : NoResponse.ConnectionFailed;
  return errorWithoutResponse(subject, reason, error.message, error);
}
