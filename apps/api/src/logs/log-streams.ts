/**
 * Streams followed logs as server-sent events. Plain text can't carry heartbeats, without which
 * this server, proxies and fetch close an idle response. It also can't report why the stream ended.
 *
 * Nothing is buffered: logs are only read as fast as the client reads them.
 */
import { PassThrough } from 'node:stream';
import { required } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { findPodEnd } from '../common/cluster/pod-end.ts';
import {
  type Grant,
  type SuperviseOptions,
  scheduleEnd,
  sharedEndMessages,
  watchAccess,
} from '../common/cluster/supervise.ts';
import { toClaimant } from '../common/http/claimant.ts';
import { createSlots, describeLimit, type ReachedLimit } from '../common/http/slots.ts';
import { heartbeatFrame } from '../events/frames.ts';
import type { LogTarget } from './choose-logs.ts';
import { followLog, type LogRead, logFailure } from './logs.ts';

/** Each stream has up to 10 connections to the cluster. */
export const logStreamLimits = { max: 100, perUserMax: 5 } as const;
/** Keeps a forgotten terminal from holding its slot, and gets long reads audited again. */
export const followMaxMs = 3_600_000;

const endMessages = {
  finished: 'The log has ended.',
  'pod-stopped': 'The container has stopped.',
  'time-limit': 'A log can be followed for at most an hour.',
  ...sharedEndMessages,
} as const;
type EndReason = keyof typeof endMessages;
type LogEnd = { readonly reason: EndReason; readonly message: string };

type OpenLog = {
  readonly target: LogTarget;
  readonly opened: Promise<AsyncIterable<readonly string[]>>;
};

export type Follow = Grant & {
  readonly read: LogRead;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
};

export type LogStreams = {
  /**
   * Resolves as soon as one of the logs is open.
   *
   * @throws WindlassError `rate-limited` if too many streams are open; or why no log could be opened
   */
  readonly open: (follow: Follow) => Promise<PassThrough>;
};

/** `open` throws `rate-limited` if no slot is free for the caller. */
export function createLogStreams(options: SuperviseOptions): LogStreams {
  const slots = createSlots(logStreamLimits);
  return {
    open: async (follow) => {
      const { caller, read } = follow;
      const slot = slots.take(toClaimant(caller, read.namespace));
      if (!slot.ok) throw tooManyStreamsError(slot.error);
      const output = createOutput(follow.signal);
      output.stream.once('close', slot.value);
      const fail = (error: unknown) => {
        options.log.warn('log_stream_failed', { user_id: caller.userId, error });
        output.end('unavailable');
      };
      scheduleEnd(follow, output, { ...options, durationMsMax: followMaxMs });
      const logs = read.targets.map((target) => ({
        target,
        opened: followLog(read, target, output.ended),
      }));
      copyLogs(read, logs, output).catch(fail);
      void watchAccess(follow, output, options);
      await Promise.any(logs.map(({ opened }) => opened)).catch(({ errors }: AggregateError) => {
        output.stream.destroy();
        throw logFailure(required(read.targets[0], 'a log to follow'), errors[0]);
      });
      return output.stream;
    },
  };
}

function tooManyStreamsError(reached: ReachedLimit): WindlassError {
  const detail =
    reached === 'user'
      ? `You are already following ${logStreamLimits.perUserMax} logs. Close one of them.`
      : `Too many log streams are open. ${describeLimit(reached, logStreamLimits)}`;
  return new WindlassError('rate-limited', detail, { retryAfterMs: 5_000 });
}

type Output = {
  readonly stream: PassThrough;
  /** Aborts after `end`, or when the client disconnects. */
  readonly ended: AbortSignal;
  /** Resolves when the client is ready for more data. Does nothing once the stream has ended. */
  readonly send: (frames: string) => Promise<void>;
  readonly sendHeartbeat: () => void;
  readonly end: (reason: EndReason, message?: string) => void;
};

function createOutput(left: AbortSignal): Output {
  const stream = new PassThrough();
  const ending = new AbortController();
  let drained = Promise.withResolvers<void>();
  stream.on('drain', () => {
    drained.resolve();
    drained = Promise.withResolvers();
  });
  ending.signal.addEventListener('abort', () => drained.resolve());
  stream.once('close', () => ending.abort());
  // The response's headers only go out with its first bytes.
  stream.write(heartbeatFrame);
  if (left.aborted) stream.destroy();
  else left.addEventListener('abort', () => stream.destroy());
  return {
    stream,
    ended: ending.signal,
    send: async (frames) => {
      if (stream.writable && !stream.write(frames)) await drained.promise;
    },
    // Skipped if the client isn't reading, so that the idle timeout disconnects it.
    sendHeartbeat: () => {
      if (stream.writable && !stream.writableNeedDrain) stream.write(heartbeatFrame);
    },
    end: (reason, message = endMessages[reason]) => {
      if (stream.writable) stream.end(eventFrame('end', { reason, message }));
      ending.abort();
    },
  };
}

/** The last log to end gives the stream its reason. One that breaks off earlier causes a warning. */
async function copyLogs(read: LogRead, logs: readonly OpenLog[], output: Output): Promise<void> {
  let openCount = logs.length;
  const copies = logs.map(async (log) => {
    const failure = await copyLines(log, output);
    const { reason, message } = await explainEnd(read, log.target, failure, output.ended);
    openCount -= 1;
    if (openCount === 0) output.end(reason, message);
    else if (reason !== 'finished') {
      await output.send(eventFrame('warning', { pod: log.target.pod, message }));
    }
  });
  await Promise.all(copies);
}

/** Returns why the log could not be read, or null if the cluster has closed it without an error. */
async function copyLines({ target, opened }: OpenLog, output: Output): Promise<string | null> {
  try {
    for await (const lines of await opened) {
      await output.send(lineFrames(lines));
    }
    return null;
  } catch (error) {
    return logFailure(target, error).detail;
  }
}

/** Kubernetes also closes a log without an error if it loses the kubelet, so this checks the pod. */
async function explainEnd(
  { kube, options }: LogRead,
  { runningIn, container }: LogTarget,
  failure: string | null,
  signal: AbortSignal,
): Promise<LogEnd> {
  if (failure !== null) return { reason: 'connection-lost', message: failure };
  const wasLive = runningIn !== undefined && options.hasEnded !== true;
  if (!wasLive) return { reason: 'finished', message: endMessages.finished };
  const end = await findPodEnd(kube, { pod: runningIn, container }, signal);
  if (end === null) return { reason: 'connection-lost', message: endMessages['connection-lost'] };
  const message = `${endMessages.finished} ${end.message}`;
  return { reason: end.isComplete ? 'finished' : 'pod-stopped', message };
}

/** The whole stream for a log that has already ended. The lines must not contain line breaks. */
export function formatFinishedLog(lines: readonly string[]): string {
  const end = eventFrame('end', { reason: 'finished', message: endMessages.finished });
  return lineFrames(lines) + end;
}

function lineFrames(lines: readonly string[]): string {
  return lines.map((line) => `data: ${line}\n\n`).join('');
}

function eventFrame(event: string, data: object): string {
  return `event: ${event}\ndata: ${JSON.stringify(data)}\n\n`;
}
