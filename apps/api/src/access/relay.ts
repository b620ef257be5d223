/**
 * Joins two WebSockets (RFC 6455): the client's, and one that the API opens to a pod.
 *
 *   client <-- binary messages, unchanged --> pod
 *   client --- text {token} ----------------> API     renews the caller's token
 *   client --- text {explain} --------------> API     asks what has happened to the pod
 *   client <-- text {reason, message} ------- API     says why the connection ends
 *
 * A connection ends in one of four ways:
 *
 * - The client closes. The API then closes the pod's socket.
 * - The pod's socket closes. The API sends `finished`, or else why the socket has broken off, and
 *   waits for the client to close.
 * - The client asks for an explanation, which it can also do after `finished`. The API closes the
 *   pod's socket, and sends `pod-stopped` or `no-cause`. This takes seconds, so it needs a request.
 * - The API ends it, because of an error, a limit or lost access. The API drops the pod's socket,
 *   sends the reason, and closes the client's socket.
 */
import { pause } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { withDeadline } from '@windlass/lifecycle';
import type { WebSocket } from 'ws';
import type { PodEnd } from '../common/cluster/pod-end.ts';
import {
  accessCheckMs,
  type Grant,
  type SuperviseOptions,
  scheduleEnd,
  sharedEndMessages,
  watchAccess,
} from '../common/cluster/supervise.ts';
import type { Caller } from '../common/http/caller.ts';
import { toClaimant } from '../common/http/claimant.ts';
import { createSlots, describeLimit } from '../common/http/slots.ts';

/** Open connections. A user has enough for a connection pool, or a parallel restore. */
const connectionLimits = { max: 200, perUserMax: 30 } as const;
/** A working day. Whoever needs more time must connect again, which is audited again. */
const durationMsMax = 8 * 3_600_000;
/** The minimum time between two renewals of a token, because each one verifies a signature. */
const renewalIntervalMs = 1_000;
/** Clients renew their tokens about 30 seconds early, which leaves time for several attempts. */
const renewalRetryMs = 5_000;
/** A peer that doesn't confirm the close must not delay a shutdown. */
const closeDeadlineMs = 2_000;
/** The close code for a normal closure. It is also used after an error: the last text has the reason. */
const normalClosure = 1000;
/** What a socket reports if its peer has closed without giving a code. */
const closureWithoutCode = 1005;
/** The first byte of the message with a command's result, in Kubernetes' subprotocol. */
const resultChannel = 3;

/** The only texts that a client may send: `{"token":"…"}` and `{"explain":true}`. */
const renewalPattern = /^\{\s*"token":\s*"(?<token>[\w.-]+)"\s*\}$/;
const explainPattern = /^\{\s*"explain":\s*true\s*\}$/;

/** The default message for each reason. */
const endMessages: Readonly<Record<string, string>> = {
  ...sharedEndMessages,
  finished: 'The pod has closed the connection.',
  'no-cause': 'Kubernetes has not reported that the container has stopped.',
  'time-limit': 'A connection can stay open for at most eight hours.',
  'malformed-request':
    'The only texts that are accepted are {"explain":true}, and {"token":"…"} once a second.',
};

/** A caller's permission to reach one pod, and the means to use that permission. */
type PodAccess = Grant & {
  /** A command has only finished if its result has arrived. A tunnel has no result. */
  readonly isCommand: boolean;
  readonly findPodEnd: (signal: AbortSignal) => Promise<PodEnd | null>;
  /** Opens the socket to the pod, and returns it paused. */
  readonly connect: (signal: AbortSignal) => Promise<WebSocket>;
  /** Verifies a new token of the same user. */
  readonly renew: (token: string) => Promise<Caller>;
};

/** Takes over the client's socket until it is closed. */
export type Relay = (client: WebSocket, access: PodAccess) => void;

export function createRelay(options: SuperviseOptions): Relay {
  const slots = createSlots(connectionLimits);
  return (client, access) => {
    const slot = slots.take(toClaimant(access.caller, access.namespace));
    if (!slot.ok) {
      const limit = describeLimit(slot.error, connectionLimits);
      sendReason(client, 'rate-limited', `Too many connections are open. ${limit}`);
      close(client);
      return;
    }
    const releaseSlot = slot.value;
    client.once('close', releaseSlot);
    new RelayedConnection(client, access, options).start();
  };
}

class RelayedConnection {
  readonly #client: WebSocket;
  readonly #access: PodAccess;
  readonly #options: SuperviseOptions;
  /** Aborts when the client has closed, or the API ends the connection. That stops all checks. */
  readonly #ending = new AbortController();
  /** Null until the pod is connected. */
  #pod: WebSocket | null = null;
  #renewedAtMs = Number.NEGATIVE_INFINITY;
  /** Null until `start`. */
  #setCaller: ((renewed: Caller) => void) | null = null;
  #hasResult = false;
  #isExplaining = false;

  constructor(client: WebSocket, access: PodAccess, options: SuperviseOptions) {
    this.#client = client;
    this.#access = access;
    this.#options = options;
  }

  start(): void {
    // Messages that were read before the pod is connected would be lost.
    this.#client.pause();
    this.#client.once('close', () => this.#handleClientClose());
    this.#supervise();
    this.#connectPod().catch((error: unknown) => this.#fail(error));
  }

  /** Ends the connection at the time limit, at a shutdown, or when the caller loses access. */
  #supervise(): void {
    const connection = {
      ended: this.#ending.signal,
      end: (reason: string, message?: string) => this.#end(reason, message),
      sendHeartbeat: () => this.#pingIdleClient(),
    };
    this.#setCaller = scheduleEnd(this.#access, connection, { ...this.#options, durationMsMax });
    void watchAccess(this.#access, connection, this.#options);
  }

  /**
   * Keeps proxies from closing a connection without traffic. The pod is never pinged, because
   * Kubernetes drops the rest of the output if it closes with an unread ping.
   */
  #pingIdleClient(): void {
    if (this.#client.bufferedAmount === 0) this.#client.ping();
  }

  async #connectPod(): Promise<void> {
    const pod = await this.#access.connect(this.#ending.signal);
    this.#pod = pod;
    if (this.#ending.signal.aborted) {
      pod.terminate();
      return;
    }
    const fail = (error: unknown) => this.#fail(error);
    // Each error is followed by `close`.
    pod.on('error', (error) => this.#logFailure(error));
    pod.once('close', (code) => void this.#handlePodClose(code).catch(fail));
    pod.on('message', (data: Buffer) => {
      // Kubernetes may open a channel with an empty message.
      if (data[0] === resultChannel && data.length > 1) this.#hasResult = true;
    });
    forward(pod, this.#client);
    forward(this.#client, pod, (text) => {
      if (explainPattern.test(text)) this.#explain('no-cause').catch(fail);
      else this.#renewToken(text).catch(fail);
    });
  }

  /**
   * The API doesn't close the client's socket here, because a slow client may still be reading the
   * pod's output. The client closes when it gets the reason.
   */
  async #handlePodClose(code: number): Promise<void> {
    if (this.#isExplaining || this.#ending.signal.aborted) return;
    const isOrderly = code === normalClosure || code === closureWithoutCode;
    const hasFinished = this.#access.isCommand ? this.#hasResult : isOrderly;
    if (hasFinished) sendReason(this.#client, 'finished');
    else await this.#explain('connection-lost');
  }

  /** Only the first call has an effect. @param fallback the reason if the pod shows no cause */
  async #explain(fallback: 'connection-lost' | 'no-cause'): Promise<void> {
    if (this.#isExplaining) return;
    this.#isExplaining = true;
    if (this.#pod !== null) close(this.#pod);
    const end = await this.#access.findPodEnd(this.#ending.signal);
    if (this.#ending.signal.aborted) return;
    if (end === null) sendReason(this.#client, fallback);
    else sendReason(this.#client, 'pod-stopped', end.message);
  }

  /** During an outage, this retries until a newer token arrives, or the old one expires. */
  async #renewToken(text: string): Promise<void> {
    const token = renewalPattern.exec(text)?.groups?.['token'];
    const isTooEarly = this.#options.nowMs() - this.#renewedAtMs < renewalIntervalMs;
    if (token === undefined || isTooEarly) {
      this.#end('malformed-request');
      return;
    }
    const receivedAtMs = this.#options.nowMs();
    this.#renewedAtMs = receivedAtMs;
    const isNeeded = () => this.#renewedAtMs === receivedAtMs && !this.#ending.signal.aborted;
    while (isNeeded()) {
      const caller = await this.#verify(token);
      if (caller !== null && isNeeded()) {
        this.#setCaller?.(caller);
        return;
      }
      await pause(renewalRetryMs, this.#ending.signal);
    }
  }

  /** Null if the token can't be checked now. @throws WindlassError if it is rejected */
  async #verify(token: string): Promise<Caller | null> {
    try {
      return await withDeadline(this.#access.renew(token), accessCheckMs, 'verifying a token');
    } catch (error) {
      if (error instanceof WindlassError && error.status < 500) throw error;
      this.#logFailure(error);
      return null;
    }
  }

  #handleClientClose(): void {
    this.#ending.abort();
    if (this.#pod !== null) close(this.#pod);
  }

  /** Ends the connection after an error. The text of an unexpected error is only logged. */
  #fail(error: unknown): void {
    if (this.#ending.signal.aborted) return;
    const isRejection = error instanceof WindlassError && error.status < 500;
    if (isRejection) {
      this.#end(error.code, error.detail);
      return;
    }
    this.#logFailure(error);
    const isOutage = error instanceof WindlassError && error.code === 'unavailable';
    this.#end('unavailable', isOutage ? error.detail : undefined);
  }

  #logFailure(error: unknown): void {
    this.#options.log.warn('relay_failed', { user_id: this.#access.caller.userId, error });
  }

  /** Only the first call has an effect. */
  #end(reason: string, message?: string): void {
    if (this.#ending.signal.aborted) return;
    this.#ending.abort();
    // The pod is dropped first, so that a client can't keep its access by ignoring the close.
    this.#pod?.terminate();
    sendReason(this.#client, reason, message);
    close(this.#client);
  }
}

/**
 * Passes on the binary messages of a paused source, only as fast as the target accepts them. So a
 * slow reader slows down the writer, instead of filling the API's memory.
 */
function forward(source: WebSocket, target: WebSocket, onText?: (text: string) => void): void {
  // A paused socket still emits the messages that it has already received. So the source is only
  // resumed when all of them have been sent.
  let unsentCount = 0;
  source.on('message', (data: Buffer, isBinary) => {
    if (!isBinary) {
      onText?.(String(data));
      return;
    }
    unsentCount += 1;
    source.pause();
    target.send(data, () => {
      unsentCount -= 1;
      if (unsentCount === 0) source.resume();
    });
  });
  source.resume();
}

function sendReason(client: WebSocket, reason: string, message = endMessages[reason]): void {
  client.send(JSON.stringify({ reason, message }));
}

/** Starts the closing handshake, and drops the socket if the peer doesn't complete it in time. */
function close(socket: WebSocket): void {
  // A paused socket would never read the peer's confirmation.
  socket.resume();
  socket.close(normalClosure);
  setTimeout(() => socket.terminate(), closeDeadlineMs).unref();
}
