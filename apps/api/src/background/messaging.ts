/**
 * The API's use of NATS: wakes a worker after each commit, and receives notifications from other
 * processes. No request waits for NATS. If a message isn't published, the workers' sweeper finds
 * the work in PostgreSQL.
 */
import { once } from 'node:events';
import { WindlassError } from '@windlass/errors';
import { superviseLoop } from '@windlass/lifecycle';
import {
  type ActivityPublisher,
  type Bus,
  createActivityPublisher,
  createWorkQueues,
  ensureStreams,
  listRecordStreams,
  ping,
  type Replication,
  readReplication,
  subjects,
  subscribeCore,
  type Work,
  type WorkQueues,
  workerStreams,
} from '@windlass/nats';
import type { Log } from '@windlass/telemetry';

/** Delay before the next attempt to connect. */
const backoffPolicy = { initialMs: 100, maxMs: 2_000 };
/** JetStream normally responds in milliseconds. Retried after this time. */
const streamsDeadlineMs = 10_000;

export type Messaging = {
  /** Call after each commit. `work` wakes a worker, and `name` the readers of the activity feed. */
  readonly onCommitted: (queue: keyof WorkQueues, work: Work, name: string) => void;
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
  readonly connectBus: () => Promise<Bus>;
  readonly subjectPrefix: string;
  readonly streamReplicas: number;
  /** Called when another process has added to the feed. */
  readonly onActivity: () => void;
  /** Called once, when NATS is first reached. */
  readonly onConnected: (bus: Bus) => void;
  readonly log: Log;
}): Messaging {
  const { subjectPrefix, log } = options;
  const controller = new AbortController();
  let bus: Bus | null = null;
  let queues: WorkQueues | null = null;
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
    onCommitted: (queue, work, name) => {
      queues?.[queue].wakeUnconfirmed(work);
      activity?.wake(name);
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
    queues ??= createWorkQueues(bus, subjectPrefix);
    await ensureStreams(bus, streams, streamsDeadlineMs);
    usable.resolve(bus);
    subscription = subscribeCore(bus, {
      subject: subjects.activity(subjectPrefix),
      onMessage: options.onActivity,
      onGap: options.onActivity,
    });
    // From here on, the bus reconnects by itself.
    if (!signal.aborted) await once(signal, 'abort');
  }
}
