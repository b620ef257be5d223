/**
 * One subscription that pulls from one consumer until something fails. Then it ends with a reason.
 * consume.ts checks that the consumer exists, and starts a new session with its own inbox. So there
 * is only one way to recover, and no message of an old session can reach a new one.
 */
import { createInbox, type NatsConnection, nanos, type Subscription } from 'nats';
import { withDeadline } from '../waiting.ts';
import { type Delivery, deliveryOf, type PulledMessage } from './delivery.ts';

/** Pull requests are renewed after this time. The server then forgets those of dead processes. */
const pullExpiresMs = 30_000;

/** Interval of the server's heartbeats for an open request. */
const heartbeatMs = 5_000;

/** Without any message for this long, the request is lost: two heartbeats and some delay. */
const silenceMaxMs = 12_000;

/** When a session ends, it accepts messages that are still on their way for at most this long. */
const drainDeadlineMs = 2_000;

export type SessionEnd =
  | 'stopped'
  | 'connection_lost'
  | 'consumer_deleted'
  | 'no_responders'
  | 'leadership_changed'
  | 'heartbeats_missed'
  | 'refused';

/** The part of a connection that a session needs. */
export type PullConnection = Pick<NatsConnection, 'publish' | 'isClosed'> & {
  subscribe(
    subject: string,
    options: { readonly callback: (error: Error | null, message: PulledMessage) => void },
  ): Pick<Subscription, 'getSubject' | 'drain'>;
  closed(): Promise<unknown>;
};

export type SessionOptions = {
  readonly connection: PullConnection;
  readonly stream: string;
  readonly consumer: string;
  /** How many more messages can be accepted now. */
  readonly room: () => number;
  /** Maximum number of messages held. Determines the minimum size of a request. */
  readonly heldMax: number;
  /** The server rejects requests for more messages. */
  readonly batchMax: number;
  readonly onDelivery: (delivery: Delivery) => void;
};

/**
 * How many messages to request now. 0 if it is better to wait. A request asks for at least a
 * quarter of heldMax, unless no other request is open.
 */
export function pullBatch(window: {
  readonly room: number;
  readonly outstanding: number;
  readonly heldMax: number;
}): number {
  const missing = Math.max(0, window.room - window.outstanding);
  const isWorthwhile = missing >= window.heldMax / 4 || window.outstanding === 0;
  return isWorthwhile ? missing : 0;
}

export class PullSession {
  /** Why the session ended. Never rejects. */
  readonly ended: Promise<{ readonly reason: SessionEnd; readonly detail: string }>;
  readonly #options: SessionOptions;
  readonly #subscription: Pick<Subscription, 'getSubject' | 'drain'>;
  readonly #heartbeats: NodeJS.Timeout;
  #end: (end: { readonly reason: SessionEnd; readonly detail: string }) => void = () => undefined;
  #isEnding = false;
  /** Messages that were requested but haven't arrived. Invariant: at least 0. */
  #outstanding = 0;
  #heardAtMs = performance.now();
  #received = 0;

  constructor(options: SessionOptions) {
    this.#options = options;
    this.ended = new Promise((resolve) => {
      this.#end = resolve;
    });
    const { connection } = options;
    this.#subscription = connection.subscribe(createInbox(), {
      callback: (error, message) => this.#onMessage(error, message),
    });
    void connection.closed().then(() => this.close('connection_lost'));
    this.#heartbeats = setInterval(() => this.#checkSilence(), heartbeatMs);
    this.refill();
  }

  /** Number of messages received in this session. */
  get received(): number {
    return this.#received;
  }

  /** Requests as many messages as there is room for. Called whenever there is more room. */
  refill(): void {
    if (this.#isEnding) return;
    const { connection, stream, consumer, room, heldMax, batchMax } = this.#options;
    const wanted = pullBatch({ room: room(), outstanding: this.#outstanding, heldMax });
    const batch = Math.min(wanted, batchMax);
    if (batch === 0 || connection.isClosed()) return;
    if (this.#outstanding === 0) this.#heardAtMs = performance.now();
    this.#outstanding += batch;
    const request = {
      batch,
      expires: nanos(pullExpiresMs),
      idle_heartbeat: nanos(heartbeatMs),
    };
    connection.publish(`$JS.API.CONSUMER.MSG.NEXT.${stream}.${consumer}`, JSON.stringify(request), {
      reply: this.#subscription.getSubject(),
    });
  }

  /** Ends the session. Requests nothing more, but passes on messages that still arrive. */
  async close(reason: SessionEnd, detail = ''): Promise<void> {
    if (this.#isEnding) return;
    this.#isEnding = true;
    clearInterval(this.#heartbeats);
    if (!this.#options.connection.isClosed()) {
      await withDeadline(this.#subscription.drain(), drainDeadlineMs);
    }
    this.#end({ reason, detail });
  }

  // This must not throw: the client would stop reading its socket.
  #onMessage(error: Error | null, message: PulledMessage): void {
    if (error !== null) {
      void this.close('refused', error.message);
      return;
    }
    this.#heardAtMs = performance.now();
    const delivery = deliveryOf(message);
    if (delivery === null) {
      this.#onStatus(message);
      return;
    }
    this.#outstanding = Math.max(0, this.#outstanding - 1);
    this.#received += 1;
    this.#options.onDelivery(delivery);
    this.refill();
  }

  #onStatus(message: PulledMessage): void {
    const code = message.headers?.code ?? 0;
    const detail = message.headers?.description ?? '';
    if (code >= 100 && code < 200) return;
    const unfilled = Number.parseInt(message.headers?.get('Nats-Pending-Messages') ?? '', 10);
    if (code === 408 && Number.isSafeInteger(unfilled)) {
      this.#outstanding = Math.max(0, this.#outstanding - unfilled);
      this.refill();
      return;
    }
    void this.close(reasonOf(code, detail), `${code} ${detail}`);
  }

  #checkSilence(): void {
    if (this.#outstanding === 0) return;
    const isSilent = () => performance.now() - this.#heardAtMs > silenceMaxMs;
    // After a pause, timers run before the socket is read. So this reads, and checks again.
    if (isSilent()) setImmediate(() => isSilent() && void this.close('heartbeats_missed'));
  }
}

function reasonOf(code: number, description: string): SessionEnd {
  if (code === 503) return 'no_responders';
  if (code === 409 && /consumer deleted/i.test(description)) return 'consumer_deleted';
  if (code === 409 && /leadership change|server shutdown/i.test(description)) {
    return 'leadership_changed';
  }
  return 'refused';
}
