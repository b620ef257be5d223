/**
 * Joins two WebSockets (RFC 6455): the client's, and one that the API opens to a pod.
 *
 *   client <-- binary messages, unchanged --> pod
 *   client --- text {token} ----------------> API     renews the caller's token
 *   client <-- text {reason, message} ------- API     says why the connection ends
 *
 * A connection ends in one of three ways:
 *
 * - The client closes. The API then closes the pod's socket.
 * - The pod closes. The API sends the reason `finished`, and waits for the client to close.
 * - The API ends it, because of an error, a limit or lost access. The API drops the pod's socket,
 *   sends the reason, and closes the client's socket.
 */
import { WindlassError } from '@windlass/errors';
import type { WebSocket } from 'ws';
import {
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
/** A peer that doesn't confirm the close must not delay a shutdown. */
const closeDeadlineMs = 2_000;
/** The close code for a normal closure. It is also used after an error: the last text has the reason. */
const normalClosure = 1000;

/** The only text that a client may send: `{"token":"…"}`. */
const renewalPattern = /^\{\s*"token":\s*"(?<token>[\w.-]+)"\s*\}$/;

/** The default message for each reason. */
const endMessages: Readonly<Record<string, string>> = {
  ...sharedEndMessages,
  finished: 'The pod has closed the connection.',
  'time-limit': 'A connection can stay open for at most eight hours.',
  'malformed-request': 'The only text that is accepted is {"token":"…"}, once a second.',
};

/** A caller's permission to reach one pod, and the means to use that permission. */
type PodAccess = Grant & {
  readonly namespace: string;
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
      end: (reason: string) => this.#end(reason),
      sendHeartbeat: () => this.#pingIdleClient(),
    };
    scheduleEnd(this.#access, connection, { ...this.#options, durationMsMax });
    watchAccess(this.#access, connection).catch((error: unknown) => this.#fail(error));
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
    pod.on('error', (error) => this.#fail(error));
    // The API doesn't close the client's socket here, because a slow client may still be reading
    // the pod's output. The client closes when it gets the reason.
    pod.once('close', () => sendReason(this.#client, 'finished'));
    forward(pod, this.#client);
    forward(this.#client, pod, (text) => {
      this.#renewToken(text).catch((error: unknown) => this.#fail(error));
    });
  }

  async #renewToken(text: string): Promise<void> {
    const token = renewalPattern.exec(text)?.groups?.['token'];
    const isTooEarly = this.#options.nowMs() - this.#renewedAtMs < renewalIntervalMs;
    if (token === undefined || isTooEarly) {
      this.#end('malformed-request');
      return;
    }
    this.#renewedAtMs = this.#options.nowMs();
    // The checks that `#supervise` has started use the new caller from now on.
    this.#access.caller = await this.#access.renew(token);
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
    this.#options.log.warn('relay_failed', { user_id: this.#access.caller.userId, error });
    const isOutage = error instanceof WindlassError && error.code === 'unavailable';
    this.#end('unavailable', isOutage ? error.detail : undefined);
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
