/** Publishes this worker's status to the API over core NATS. Best effort. */
import { newUuid, systemClock } from '@windlass/base';
import { getStreamName } from '@windlass/kinesis';
import type { StreamConsumer } from '@windlass/kinesis-consumer';
import type { Lifetime } from '@windlass/lifecycle';
import { type Bus, encodeMessage, publishCore, subjects } from '@windlass/nats';
import { WorkerPhase, WorkerStatusSchema } from '@windlass/proto/stream/v1/status';
import type { LeaseConsumerSettings } from '../config.ts';
import { StatusTracker } from './status-tracker.ts';

/** The API considers a worker unresponsive after two missed messages. */
const statusMs = 5_000;
/** All changes within this time cause only one message. */
const checkMs = 1_000;

export type StatusPublisher = {
  readonly tracker: StatusTracker;
  readonly follow: (consumer: Pick<StreamConsumer, 'survey'>) => void;
};

/** Start it before the consumer, so that its last message comes after the last handover. */
export function publishStatus(
  { bus, lifetime, settings }: { bus: Bus; lifetime: Lifetime; settings: LeaseConsumerSettings },
  worker: string,
): StatusPublisher {
  const { applicationName: application, natsSubjectPrefix, streamName } = settings;
  const subject = subjects.workerStatus(natsSubjectPrefix, application);
  const sender = { application, stream: getStreamName(streamName), worker, incarnation: newUuid() };
  const tracker = new StatusTracker(worker, settings.failoverMs);
  let consumer: Pick<StreamConsumer, 'survey'> | null = null;
  let dueMs = systemClock.monotonicMs() + statusMs;

  function send(last?: { readonly phase: WorkerPhase }): void {
    const nowMs = systemClock.monotonicMs();
    const status = { ...tracker.status(consumer?.survey ?? null, nowMs), ...sender, ...last };
    const isSent = publishCore(bus, { subject, ...encodeMessage(WorkerStatusSchema, status) });
    // Publish half an interval early, so that timer jitter can't delay it by a whole interval.
    dueMs = isSent ? nowMs + statusMs - checkMs / 2 : nowMs;
  }

  const timer = setInterval(() => {
    if (tracker.hasUpdate || systemClock.monotonicMs() >= dueMs) send();
  }, checkMs);
  lifetime.signal.addEventListener('abort', () => tracker.stopping(), { once: true });
  lifetime.onStop('status', () => {
    clearInterval(timer);
    send({ phase: WorkerPhase.STOPPED });
  });
  return {
    tracker,
    follow: (opened) => {
      consumer = opened;
    },
  };
}
