/**
 * The API's use of NATS: sends the outbox, and receives notifications from other processes. This
 * runs in the background. During a NATS outage, the API accepts requests, and the outbox keeps
 * them.
 */
import { WindlassError } from '@windlass/errors';
import { superviseLoop } from '@windlass/lifecycle';
import {
  type ActivityPublisher,
  type Bus,
  createActivityPublisher,
  ensureStreams,
  listRecordStreams,
  ping,
  type Replication,
  readReplication,
  subjects,
  subscribeCore,
  workerStreams,
} from '@windlass/nats';
import type { Journal } from '@windlass/postgres';
import type { Log, Metrics } from '@windlass/telemetry';
import { createOutboxRelay, type OutboxRelay } from './relay.ts';

/** Delay before the next attempt to connect, or after an error of PostgreSQL. */
const backoffPolicy = { initialMs: 100, maxMs: 5_000 };
/** JetStream normally responds in milliseconds. Retried after this time. */
const streamsDeadlineMs = 10_000;

type Messaging = {
  /** Call after each commit: there are new rows in the outbox and the feed. */
  readonly onCommitted: (identifier: string) => void;
  /** Readiness check: rejects with the reason if NATS is unavailable. */
  readonly check: () => Promise<void>;
  /** Rejects unless a worker responds. */
  readonly pingWorkers: () => Promise<void>;
  /** For the overview: like `check`, but also reads the state of each stream. */
  readonly inspect: () => Promise<Replication>;
  /** Resolves once NATS is reachable and the streams exist. */
  readonly usableBus: Promise<Bus>;
  readonly stop: () => Promise<void>;
};

export function startMessaging(options: {
  readonly journal: Pick<Journal, 'relayOutbox'>;
  readonly connectBus: () => Promise<Bus>;
  readonly subjectPrefix: string;
  readonly streamReplicas: number;
  /** Called when another process has added to the feed. */
  readonly onActivity: () => void;
  /** Called once, when NATS is first reached. */
  readonly onConnected: (bus: Bus) => void;
  readonly log: Log;
  readonly metrics: Metrics;
}): Messaging {
  const { journal, subjectPrefix, log, metrics } = options;
  const controller = new AbortController();
  let bus: Bus | null = null;
  let relay: OutboxRelay | null = null;
  let subscription: { readonly stop: () => void } | null = null;
  let activity: ActivityPublisher | null = null;
  let connectError: unknown = new WindlassError('unavailable', 'no connection to NATS');
  const streams = workerStreams(subjectPrefix, options.streamReplicas);
  const usable = Promise.withResolvers<Bus>();

  const finished = superviseLoop('messaging', run, {
    signal: controller.signal,
    log,
    backoff: backoffPolicy,
  });

  return {
    onCommitted: (identifier) => {
      relay?.wake();
      activity?.wake(identifier);
    },
    check: async () => connected().check(),
    pingWorkers: async () => ping(connected(), subjects.workerPing(subjectPrefix)),
    inspect: async () => {
      await connected().check();
      const records = await listRecordStreams(connected(), subjectPrefix);
      return readReplication(connected(), [...streams.map(({ name }) => name), ...records]);
    },
    usableBus: usable.promise,
    stop: async () => {
      controller.abort();
      await finished;
      activity?.stop();
      subscription?.stop();
    },
  };

  function connected(): Bus {
    if (bus === null) throw connectError;
    return bus;
  }

  async function run(signal: AbortSignal): Promise<void> {
    if (bus === null) {
      bus = await options.connectBus().catch((error: unknown) => {
        connectError = error;
        throw error;
      });
      options.onConnected(bus);
    }
    activity ??= createActivityPublisher(bus, subjectPrefix);
    if (relay === null) {
      await ensureStreams(bus, streams, streamsDeadlineMs);
      usable.resolve(bus);
      subscription ??= subscribeCore(bus, {
        subject: subjects.activity(subjectPrefix),
        onMessage: options.onActivity,
        onGap: options.onActivity,
      });
      relay = createOutboxRelay({ journal, bus, subjectPrefix, log, metrics });
    }
    await relay.run(signal);
  }
}
