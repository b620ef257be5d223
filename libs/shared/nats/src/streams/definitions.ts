/**
 * The streams that wake the workers, as data. `ensureStreams` creates them.
 *
 * JetStream reserves the sum of all max_bytes in the server's file store. So each limit is only as
 * high as the stream needs in the worst case: 192 MiB in total, per replica.
 */
import { patterns, StreamKind, streamName } from '../names.ts';

export type StreamDefinition = {
  readonly name: string;
  readonly description: string;
  readonly subjects: readonly string[];
  /** limits: kept until a limit is reached. workqueue: also removed when acknowledged. */
  readonly retention: 'limits' | 'workqueue';
  /** At max_bytes: delete the oldest message, or reject the new one. */
  readonly discard: 'old' | 'new';
  /** Older messages are deleted. */
  readonly maxAgeMs: number;
  readonly maxBytes: number;
  /** Maximum size of a message, including headers. */
  readonly maxMessageBytes: number;
  /** Maximum number of messages per subject. The newest ones are kept. Null = no limit. */
  readonly messagesPerSubjectMax: number | null;
  /** If an ID is repeated within this time, the message is acknowledged but not stored again. */
  readonly duplicateWindowMs: number;
  /** Number of servers with a copy, 1 to 5. Always on disk. */
  readonly replicas: number;
  /** Supports batches that are stored completely or not at all (publishAtomic). Default: false. */
  readonly atomicBatches?: boolean;
};

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;
const kibibyte = 1_024;
const mebibyte = 1_024 * kibibyte;

/**
 * Unfetched wake-up messages expire after a week, which covers an outage over holidays. The
 * workers' sweepers find the pending work anyway.
 */
const wakeMaxAgeMs = 7 * dayMs;

/** About 150,000 wake-ups of 400 bytes: ten per deployment of the largest planned fleet. */
const wakeMaxBytes = 64 * mebibyte;

/** One wake-up of about 400 bytes per database, for 40,000 databases. */
const databaseWakeMaxBytes = 16 * mebibyte;

/** Wake-ups contain names and IDs: less than 1 KiB. A larger one is a mistake of the sender. */
const wakeMaxMessageBytes = 16 * kibibyte;

/**
 * A relay repeats a message within seconds if it wasn't acknowledged. The server keeps all IDs of
 * the window in memory: 2 minutes at 1,500/s need about 20 MB. A later duplicate only causes
 * another wake-up.
 */
const wakeDuplicateWindowMs = 2 * minuteMs;

/** Two weeks, so that people can still read and replay them after a holiday. */
const deadLetterMaxAgeMs = 14 * dayMs;

/** Dead letters are rare. 20,000 of about 2 KiB fit. After that, the oldest are deleted. */
const deadLetterMaxBytes = 40 * mebibyte;

/** A dead letter contains its message, which has at most wakeMaxMessageBytes, and a reason. */
const deadLetterMaxMessageBytes = 64 * kibibyte;

/**
 * If the process dies, a message can be dead-lettered again after its next delivery, which comes
 * within the longest back-off.
 */
const deadLetterDuplicateWindowMs = hourMs;

/** An advisory has about 400 bytes, so 20,000 fit. The sweepers find missed ones. */
const advisoryMaxBytes = 8 * mebibyte;

/**
 * @param prefix the subject prefix of this installation
 * @param replicas number of servers with a copy of each stream: 1, or 3 in a cluster
 */
export function workerStreams(prefix: string, replicas: number): readonly StreamDefinition[] {
  const revisions = streamName(prefix, StreamKind.Revisions);
  const sync = streamName(prefix, StreamKind.Sync);
  const databases = streamName(prefix, StreamKind.Databases);
  const wakes = {
    retention: 'workqueue',
    maxAgeMs: wakeMaxAgeMs,
    maxBytes: wakeMaxBytes,
    maxMessageBytes: wakeMaxMessageBytes,
    duplicateWindowMs: wakeDuplicateWindowMs,
    replicas,
  } as const;
  return [
    {
      ...wakes,
      name: revisions,
      description: 'Wakes a worker for a deployment with an open revision.',
      subjects: [patterns.revisions(prefix)],
      // The sender keeps its outbox row and retries, so a rejected message isn't lost.
      discard: 'new',
      messagesPerSubjectMax: null,
    },
    {
      ...wakes,
      name: sync,
      description: 'Wakes a worker to read a Deployment that changed in the cluster.',
      subjects: [patterns.sync(prefix)],
      // At most one message per name waits, because a newer change replaces it. It also replaces
      // the message that is being handled, and is delivered after it.
      discard: 'old',
      messagesPerSubjectMax: 1,
    },
    {
      ...wakes,
      name: databases,
      description: 'Wakes a worker for a database: it has an operation, or changed in the cluster.',
      subjects: [patterns.databases(prefix)],
      maxBytes: databaseWakeMaxBytes,
      // As above: one check after the last change is enough. Only one worker checks it at a time,
      // and wakes another one if its own message was replaced meanwhile.
      discard: 'old',
      messagesPerSubjectMax: 1,
    },
    {
      name: streamName(prefix, StreamKind.DeadLetters),
      description: 'Work that has failed and is no longer retried, with the reason.',
      subjects: [patterns.deadLetters(prefix)],
      retention: 'limits',
      discard: 'old',
      maxAgeMs: deadLetterMaxAgeMs,
      maxBytes: deadLetterMaxBytes,
      maxMessageBytes: deadLetterMaxMessageBytes,
      messagesPerSubjectMax: null,
      duplicateWindowMs: deadLetterDuplicateWindowMs,
      replicas,
    },
    {
      name: streamName(prefix, StreamKind.Advisories),
      description: 'Advisories for messages that have reached their delivery limit.',
      subjects: [revisions, sync, databases].map(patterns.maxDeliveries),
      retention: 'workqueue',
      discard: 'old',
      maxAgeMs: deadLetterMaxAgeMs,
      maxBytes: advisoryMaxBytes,
      maxMessageBytes: wakeMaxMessageBytes,
      messagesPerSubjectMax: null,
      duplicateWindowMs: wakeDuplicateWindowMs,
      replicas,
    },
  ];
}
