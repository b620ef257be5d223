/**
 * The connection to NATS, as the apps use it. Read next: link.ts for what happens when the
 * connection is lost, ../publish/publish.ts and ../consume/consume.ts for how to use it.
 */
import { assert } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { Log, Metrics } from '@windlass/telemetry';
import type { JetStreamClient, NatsConnection } from 'nats';
import { createNatsMetrics, type NatsMetrics } from '../metrics.ts';
import { PublishWindow } from '../publish/window.ts';
import { StreamKeeper } from '../streams/keeper.ts';
import { dial, type NatsClients } from './dial.ts';
import { Link } from './link.ts';
import { type NatsCredentials, type NatsTls, parseNatsUrls } from './servers.ts';

/** A server that starts at the same time needs seconds, or longer if its image must be pulled. */
const connectDeadlineMsDefault = 30_000;

/** A readiness probe runs every few seconds, and has its own timeout. */
const pingDeadlineMs = 2_000;

/** At the end, only acknowledgements are left to send. This takes milliseconds on any network. */
const closeDeadlineMs = 5_000;

export type ConnectOptions = {
  /** One or more nats:// or tls:// URLs, separated by commas. They can contain credentials. */
  readonly url: string;
  /** Null: plain TCP, unless a URL starts with tls:// or the server requires TLS. */
  readonly tls: NatsTls | null;
  /** Null: the credentials from the URL, if any. */
  readonly credentials: NatsCredentials | null;
  /** Name of this process, for the server's monitoring. */
  readonly name: string;
  readonly log: Log;
  readonly metrics: Metrics;
  /** Only for the first connection. After that, it retries forever. */
  readonly connectDeadlineMs?: number;
  /** Stops waiting for the first connection, because the process must stop. */
  readonly signal?: AbortSignal;
};

export type Bus = {
  /** The current connection. Throws `unavailable` if there is none. */
  readonly connection: NatsConnection;
  /** JetStream on the current connection. Throws `unavailable` if there is none. */
  readonly jetstream: JetStreamClient;
  /** A round trip to the server. Throws `unavailable` after 2 s. */
  readonly ping: () => Promise<void>;
  /** For readiness: like `ping`, but also throws while there is a fault (see `Faults`). */
  readonly check: () => Promise<void>;
  /**
   * Sends the remaining messages, waits until the server has them, and disconnects. Takes at most 5
   * s. Stop the consumers first, with their own `stop`.
   */
  readonly close: () => Promise<void>;
  /** Only for functions of this package. */
  readonly internal: BusInternals;
};

type BusInternals = {
  readonly link: Link;
  readonly log: Log;
  readonly metrics: NatsMetrics;
  readonly streams: StreamKeeper;
  readonly window: PublishWindow;
};

/**
 * Connects to NATS. Waits for the server until the deadline or the signal, but fails immediately if
 * credentials or certificates are rejected.
 *
 * @throws WindlassError `unavailable`, with the last failure as its cause
 */
export async function connectNats(options: ConnectOptions): Promise<Bus> {
  const parsed = parseNatsUrls(options.url);
  assert(parsed.ok, parsed.ok ? '' : parsed.error);
  const { addresses, credentials, requiresTls } = parsed.value;
  const conflict = 'credentials in NATS_URL have no effect with NATS_TOKEN or a credentials file';
  assert(credentials === null || options.credentials === null, conflict);
  const { log } = options;
  const metrics = createNatsMetrics(options.metrics);
  const tls = options.tls ?? (requiresTls ? { caFile: null, certFile: null, keyFile: null } : null);
  const link = new Link({
    dial: () =>
      dial({ addresses, tls, name: options.name, credentials: options.credentials ?? credentials }),
    addresses,
    log,
    metrics,
  });
  await link.open(options.connectDeadlineMs ?? connectDeadlineMsDefault, options.signal);
  return {
    get connection() {
      return requireClients(link).connection;
    },
    get jetstream() {
      return requireClients(link).jetstream;
    },
    ping: () => ping(link),
    check: async () => {
      const fault = link.faults.find();
      if (fault !== null) throw new WindlassError('unavailable', fault);
      await ping(link);
    },
    close: () => link.close(closeDeadlineMs),
    internal: {
      link,
      log,
      metrics,
      streams: new StreamKeeper(link, log),
      window: new PublishWindow(),
    },
  };
}

/** @throws WindlassError `unavailable` if there is no connection */
export function requireClients(link: Link): NatsClients {
  const { clients } = link;
  if (clients === null) throw new WindlassError('unavailable', 'no connection to NATS');
  return clients;
}

async function ping(link: Link): Promise<void> {
  const outcome = await link.flush(pingDeadlineMs);
  if (outcome === 'flushed') return;
  const detail = outcome === 'late' ? 'NATS did not respond in time' : 'no connection to NATS';
  throw new WindlassError('unavailable', detail);
}
