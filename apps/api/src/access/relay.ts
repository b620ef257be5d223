/**
 * Passes binary messages between a client and a pod, unchanged, and only as fast as they are read.
 * Text is for Windlass itself: `{token}` from the client, and finally `{reason, message}` to it.
 */
import { WindlassError } from '@windlass/errors';
import type { WebSocket } from 'ws';
import * as supervise from '../common/cluster/supervise.ts';
import type { Caller } from '../common/http/caller.ts';
import { createSlots } from '../common/http/slots.ts';

/** Enough for a connection pool, or a parallel restore. */
const limits = { max: 200, perUserMax: 30 } as const;
/** A working day. Longer access is audited again. */
const durationMsMax = 8 * 3_600_000;
/** Each renewal verifies a signature. */
const renewalIntervalMs = 1_000;
/** A peer that doesn't confirm the close must not delay a shutdown. */
const closeDeadlineMs = 2_000;

const endMessages: Readonly<Record<string, string>> = {
  ...supervise.sharedEndMessages,
  'time-limit': 'A connection can stay open for at most eight hours.',
  'rate-limited': `Too many connections are open. The limit is ${limits.perUserMax} for each user, and ${limits.max} for the server.`,
  'malformed-request': 'The only text that is accepted is {"token":"…"}, once a second.',
};

type Link = supervise.Grant & {
  /** Returns a paused socket. */
  readonly connect: (signal: AbortSignal) => Promise<WebSocket>;
  readonly renew: (token: string) => Promise<Caller>;
};

export type Relay = (client: WebSocket, link: Link) => void;

export function createRelay(options: supervise.SuperviseOptions): Relay {
  const slots = createSlots(limits);
  return (client, link) => {
    const ending = new AbortController();
    let pod: WebSocket | undefined;
    const end = (reason: string, message = endMessages[reason]) => {
      if (ending.signal.aborted) return;
      ending.abort();
      // First, so that a client can't keep its access by ignoring the close.
      pod?.terminate();
      client.send(JSON.stringify({ reason, message }));
      close(client);
    };
    const fail = (error: unknown) => {
      if (error instanceof WindlassError && error.status < 500)
        return end(error.code, error.detail);
      if (ending.signal.aborted) return;
      options.log.warn('relay_failed', { user_id: link.caller.userId, error });
      const isOutage = error instanceof WindlassError && error.code === 'unavailable';
      end('unavailable', isOutage ? error.detail : undefined);
    };
    const slot = slots.take(link.caller.userId);
    if (!slot.ok) return end('rate-limited');
    client.pause();
    client.once('close', () => {
      slot.value();
      ending.abort();
      if (pod) close(pod);
    });
    let renewedAtMs = Number.NEGATIVE_INFINITY;
    const renew = async (text: string) => {
      const [, token] = /^\{\s*"token":\s*"([\w.-]+)"\s*\}$/.exec(text) ?? [];
      const isEarly = options.nowMs() - renewedAtMs < renewalIntervalMs;
      if (token === undefined || isEarly) return end('malformed-request');
      renewedAtMs = options.nowMs();
      link.caller = await link.renew(token);
    };
    const sendHeartbeat = () => client.bufferedAmount === 0 && client.ping();
    const connection = { ended: ending.signal, end, sendHeartbeat };
    supervise.scheduleEnd(link, connection, { ...options, durationMsMax });
    supervise.watchAccess(link, connection).catch(fail);
    const connect = async () => {
      pod = await link.connect(ending.signal);
      if (ending.signal.aborted) return pod.terminate();
      // The client closes when it has read this. A deadline would cut off a slow reader's output.
      const finished = { reason: 'finished', message: 'The pod has closed the connection.' };
      pod.on('error', fail).once('close', () => client.send(JSON.stringify(finished)));
      forward(pod, client);
      forward(client, pod, (text) => void renew(text).catch(fail));
    };
    connect().catch(fail);
  };
}

function forward(source: WebSocket, target: WebSocket, onText?: (text: string) => void): void {
  // One read can contain many messages, and all of them must be sent before the next read.
  let unsent = 0;
  source.on('message', (data: Buffer, isBinary) => {
    if (!isBinary) return onText?.(String(data));
    unsent += 1;
    source.pause();
    target.send(data, () => {
      unsent -= 1;
      if (unsent === 0) source.resume();
    });
  });
  source.resume();
}

function close(socket: WebSocket): void {
  socket.resume();
  socket.close(1000);
  setTimeout(() => socket.terminate(), closeDeadlineMs).unref();
}
