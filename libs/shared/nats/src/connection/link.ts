/**
 * Keeps one connection to NATS open. The first connection has a deadline. If the connection is
 * lost, it reconnects forever, with growing, jittered delays.
 *
 *   connecting ──▶ connected ──▶ connecting ──▶ … ──▶ closed
 *
 * Nothing is buffered without a connection: senders wait for one until their own deadline, or get
 * an error.
 */
import {
  type BackoffPolicy,
  backoffDelayMs,
  pause,
  type Result,
  systemRandom,
} from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { Log } from '@windlass/telemetry';
import { DebugEvents, Events, type Status } from 'nats';
import type { ConnectionMetrics } from '../metrics.ts';
import { settleWithin } from '../waiting.ts';
import type { DialFailure, NatsClients } from './dial.ts';
import { Faults } from './faults.ts';

/**
 * Short at first, because the server usually just restarts. At most 2 s, as in NATS's own clients,
 * so that work resumes within seconds after an outage.
 */
const reconnectBackoff: BackoffPolicy = { initialMs: 100, maxMs: 2_000 };

export type LinkOptions = {
  readonly dial: () => Promise<Result<NatsClients, DialFailure>>;
  /** Addresses without credentials, for the logs. */
  readonly addresses: readonly string[];
  readonly log: Log;
  readonly metrics: ConnectionMetrics;
};

/** Called with the clients of each new connection, and with null when it is lost. */
export type LinkListener = (clients: NatsClients | null) => void;

export class Link {
  readonly faults = new Faults();
  readonly #options: LinkOptions;
  readonly #listeners = new Set<LinkListener>();
  readonly #closing = new AbortController();
  #clients: NatsClients | null = null;
  #reconnecting: Promise<void> | null = null;
  #lostAtMs = 0;

  constructor(options: LinkOptions) {
    this.#options = options;
    options.metrics.connected(false);
  }

  /** Aborts when the link is closed permanently. */
  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  /** The current connection, or null. */
  get clients(): NatsClients | null {
    return this.#clients;
  }

  /** Calls the listener for each change from now on. Returns a function that stops this. */
  onChange(listener: LinkListener): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  /** The first connection. Throws `unavailable` at the deadline or signal, or if rejected. */
  async open(deadlineMs: number, stopping?: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([
      AbortSignal.timeout(deadlineMs),
      this.#closing.signal,
      ...(stopping === undefined ? [] : [stopping]),
    ]);
    const failure = await this.#connect(signal, (candidate) => candidate.isPermanent);
    if (failure !== null) {
      const addresses = this.#options.addresses.join(', ');
      const detail = `no connection to NATS at ${addresses}: ${failure.error.message}`;
      throw new WindlassError('unavailable', detail, { cause: failure.error });
    }
  }

  /** The connection, as soon as there is one. Null at the deadline, or if the link is closed. */
  async whenConnected(deadlineMs: number, signal?: AbortSignal): Promise<NatsClients | null> {
    if (this.#clients !== null || this.closed.aborted || signal?.aborted === true) {
      return this.#clients;
    }
    return new Promise((resolve) => {
      const settle = (clients: NatsClients | null) => {
        clearTimeout(timer);
        stopListening();
        this.closed.removeEventListener('abort', giveUp);
        signal?.removeEventListener('abort', giveUp);
        resolve(clients);
      };
      const giveUp = () => settle(null);
      const timer = setTimeout(giveUp, deadlineMs);
      const stopListening = this.onChange((clients) => {
        if (clients !== null) settle(clients);
      });
      this.closed.addEventListener('abort', giveUp);
      signal?.addEventListener('abort', giveUp);
    });
  }

  /** Waits until the server has received everything that was sent before. */
  async flush(deadlineMs: number): Promise<'flushed' | 'lost' | 'late'> {
    const { connection } = this.#clients ?? {};
    if (connection === undefined) return 'lost';
    const lost = Promise.withResolvers<'lost'>();
    // When its connection ends, the client leaves a flush pending forever.
    const stopListening = this.onChange(() => lost.resolve('lost'));
    const flushed = connection.flush().then(() => 'flushed' as const);
    const outcome = await settleWithin(Promise.race([flushed, lost.promise]), deadlineMs);
    stopListening();
    if (outcome.ok) return outcome.value;
    return outcome.error.kind === 'deadline' ? 'late' : 'lost';
  }

  /** Sends remaining messages, ends subscriptions, and disconnects. Forced at the deadline. */
  async close(deadlineMs: number): Promise<void> {
    if (this.closed.aborted) return;
    const clients = this.#clients;
    this.#closing.abort();
    await settleWithin(this.#reconnecting ?? Promise.resolve(), deadlineMs);
    if (clients === null) return;
    const { connection } = clients;
    const drained = await settleWithin(connection.drain(), deadlineMs);
    if (!drained.ok) {
      this.#options.log.warn('nats_drain_incomplete', { deadline_ms: deadlineMs });
      await connection.close();
    }
    this.#detach(clients);
  }

  async #connect(
    signal: AbortSignal,
    shouldGiveUp: (failure: DialFailure) => boolean,
  ): Promise<DialFailure | null> {
    const { log, metrics, dial, addresses } = this.#options;
    let loggedMessage: string | null = null;
    let failure: DialFailure | null = null;
    for (let failures = 1; !signal.aborted; failures += 1) {
      const dialled = await dial();
      if (dialled.ok) {
        if (!signal.aborted) {
          this.#attach(dialled.value);
          return null;
        }
        // Too late: the caller gets an error, so this connection must not stay open.
        await dialled.value.connection.close();
        break;
      }
      failure = dialled.error;
      metrics.event('dial_failed');
      this.faults.report('connection', `no connection to NATS: ${failure.error.message}`);
      if (failure.error.message !== loggedMessage) {
        loggedMessage = failure.error.message;
        log.warn('nats_connection_failed', { servers: addresses, error: failure.error });
      }
      if (shouldGiveUp(failure)) return failure;
      await pause(backoffDelayMs(failures, reconnectBackoff, systemRandom), signal);
    }
    return failure ?? { isPermanent: false, error: new Error('aborted before the first attempt') };
  }

  #attach(clients: NatsClients): void {
    const { log, metrics } = this.#options;
    const { connection } = clients;
    this.#clients = clients;
    this.faults.clear('connection');
    metrics.connected(true);
    metrics.event('connected');
    log.info('nats_connected', {
      server: connection.getServer(),
      server_version: connection.info?.version,
      ...(this.#lostAtMs === 0
        ? {}
        : { lost_for_ms: Math.round(performance.now() - this.#lostAtMs) }),
    });
    void this.#watch(clients);
    void connection.closed().then((error) => this.#detach(clients, error ?? undefined));
    this.#notify(clients);
  }

  /** Reports the lost connection once, and starts to reconnect. */
  #detach(clients: NatsClients, error?: Error): void {
    if (this.#clients !== clients) return;
    const { log, metrics, addresses } = this.#options;
    this.#clients = null;
    this.#lostAtMs = performance.now();
    metrics.connected(false);
    this.#notify(null);
    if (this.closed.aborted) {
      log.info('nats_disconnected', { servers: addresses });
      return;
    }
    metrics.event('lost');
    log.warn('nats_connection_lost', {
      servers: addresses,
      ...(error === undefined ? {} : { error }),
    });
    this.#reconnecting = this.#reconnect();
  }

  async #reconnect(): Promise<void> {
    await this.#connect(this.closed, () => false);
    this.#reconnecting = null;
  }

  /** Logs what the server reports about the connection. Each kind is logged once per connection. */
  async #watch(clients: NatsClients): Promise<void> {
    const { log, metrics } = this.#options;
    const logged = new Set<string>();
    // The client never ends this loop. It is garbage-collected with the closed connection.
    for await (const status of clients.connection.status()) {
      const event = toConnectionEvent(status);
      if (event === null) continue;
      metrics.event(event);
      const reason = typeof status.data === 'string' ? status.data : '';
      const detail = status.permissionContext;
      if (detail !== undefined) {
        const denied = `the NATS user may not ${verbs[detail.operation] ?? 'use'} ${detail.subject}`;
        this.faults.report('permission', denied);
      }
      const key = [event, reason, detail?.operation, detail?.subject].join(' ');
      if (!logged.has(key)) {
        logged.add(key);
        log.warn(connectionEvents[event], { reason, ...detail });
      }
      if (event === 'stale') {
        // The client would first flush a dead socket. This doesn't wait for that.
        this.#detach(clients, new Error('the server did not respond to pings'));
        void clients.connection.close();
      }
    }
  }

  #notify(clients: NatsClients | null): void {
    for (const listener of this.#listeners) listener(clients);
  }
}

const verbs: Readonly<Record<string, string>> = {
  publish: 'publish to',
  subscription: 'subscribe to',
};

type ConnectionEvent = 'server_error' | 'lame_duck' | 'stale';

const connectionEvents: Readonly<Record<ConnectionEvent, string>> = {
  server_error: 'nats_server_error',
  lame_duck: 'nats_server_ends',
  stale: 'nats_connection_stale',
};

function toConnectionEvent(status: Status): ConnectionEvent | null {
  switch (status.type) {
    case Events.Error:
      return 'server_error';
    case Events.LDM:
      return 'lame_duck';
    case DebugEvents.StaleConnection:
      return 'stale';
    default:
      return null;
  }
}
