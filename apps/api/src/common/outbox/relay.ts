/**
 * Sends the outbox to JetStream. Each change commits a row together with the request, and the row
 * becomes a wake-up for the worker.
 *
 * Several processes can do this concurrently, because rows are locked, and other processes skip
 * them. It is also safe if a process crashes: a row that was published but not marked is published
 * again with the same ID, and the stream removes the duplicate. Extra wake-ups do no harm.
 */
import {
  type BackoffPolicy,
  backoffDelayMs,
  pause,
  raceDeadline,
  systemRandom,
  unreachable,
} from '@windlass/base';
import { isTransient } from '@windlass/errors';
import { type Bus, encodeMessage, publish, subjects } from '@windlass/nats';
import { type Journal, type OutboxRow, SubjectKind } from '@windlass/postgres';
import { DatabaseWakeSchema } from '@windlass/proto/database/v1';
import { RevisionWakeSchema } from '@windlass/proto/deployment/v1';
import type { Log, Metrics } from '@windlass/telemetry';

/** Rows per transaction: enough for a good throughput, but few enough to hold locks briefly. */
const rowsPerBatchMax = 128;
/** During a burst, waiting for more rows saves most transactions. */
const collectMs = 25;
/** Longest time that a transaction stays open for the network. */
const publishDeadlineMs = 3_000;
/** Longest delay for rows of crashed processes, which send no wake-up. */
const pollMs = 1_000;
/** An invalid row fails again with each retry. */
const invalidRowLogMs = 60_000;
/** The retry delay during a NATS outage, and for rows that have failed. */
const backoffPolicy: BackoffPolicy = { initialMs: 50, maxMs: 2_000 };

export type OutboxRelay = {
  /** Call after every commit: there may be new rows. */
  readonly wake: () => void;
  /** Runs until the signal aborts. Throws if PostgreSQL fails. */
  readonly run: (signal: AbortSignal) => Promise<void>;
};

export function createOutboxRelay(options: {
  readonly journal: Pick<Journal, 'relayOutbox'>;
  readonly bus: Bus;
  readonly subjectPrefix: string;
  readonly log: Log;
  readonly metrics: Metrics;
}): OutboxRelay {
  const { journal, bus, subjectPrefix, log } = options;
  const relayed = options.metrics.counter(
    'outbox_relayed_total',
    'Outbox rows by the result of an attempt to publish them.',
    ['outcome'],
  );
  let quietUntilMs = 0;
  /** Resolves if there was a wake-up since the start of the round. */
  let woken = Promise.withResolvers<void>();
  const wake = () => woken.resolve();
  const waitForWake = (delayMs: number) => raceDeadline(woken.promise, delayMs, () => {});

  return {
    wake,
    run: async (signal) => {
      signal.addEventListener('abort', wake, { once: true });
      let failures = 0;
      /** Rows up to this one were attempted, and some have failed. Newer rows don't wait for them. */
      let skipUntilId: string | undefined;
      let retryAtMs: number | null = null;
      const nextDelayMs = () => {
        failures += 1;
        return backoffDelayMs(failures, backoffPolicy, systemRandom);
      };
      while (!signal.aborted) {
        woken = Promise.withResolvers();
        // Don't start without a connection. The open transaction would lock rows and delay the
        // activity feed for nothing.
        if (!isConnected(bus)) {
          await pause(nextDelayMs(), signal);
          continue;
        }
        if (retryAtMs !== null && performance.now() >= retryAtMs) {
          skipUntilId = undefined;
          retryAtMs = null;
        }
        const { locked, sent, lastId } = await relayBatch(skipUntilId);
        if (sent < locked) {
          if (failures === 0 && skipUntilId === undefined)
            log.warn('outbox_relay_behind', { locked, sent });
          skipUntilId = lastId;
        }
        if (locked === rowsPerBatchMax) {
          if (sent === 0) await pause(backoffPolicy.initialMs, signal);
        } else if (skipUntilId === undefined) {
          failures = 0;
          if (locked > 1) await pause(collectMs, signal);
          await waitForWake(pollMs);
        } else {
          retryAtMs ??= performance.now() + nextDelayMs();
          await waitForWake(retryAtMs - performance.now());
        }
      }
    },
  };

  async function relayBatch(afterId: string | undefined) {
    let lastId = afterId;
    const publishRows = async (rows: readonly OutboxRow[]) => {
      lastId = rows.at(-1)?.id;
      const stored = await Promise.all(rows.map(publishRow));
      return rows.filter((_, index) => stored[index]).map((row) => row.id);
    };
    const { locked, sent } = await journal.relayOutbox(rowsPerBatchMax, publishRows, afterId);
    relayed.inc({ outcome: 'sent' }, sent);
    relayed.inc({ outcome: 'kept' }, locked - sent);
    return { locked, sent, lastId };
  }

  /** Never rejects. A row that can't become a message is kept: a newer version may handle it. */
  async function publishRow(row: OutboxRow): Promise<boolean> {
    const { id, traceparent } = row;
    try {
      const message = toWakeMessage(row, subjectPrefix);
      const options = { id, traceparent, deadlineMs: publishDeadlineMs };
      const result = await publish(bus, { ...options, ...message });
      if (!result.ok) {
        const { kind, reason } = result.error;
        log.debug('outbox_publish_failed', { kind, reason });
      }
      return result.ok;
    } catch (error) {
      if (performance.now() >= quietUntilMs) {
        quietUntilMs = performance.now() + invalidRowLogMs;
        log.error('outbox_row_invalid', { id, error });
      }
      return false;
    }
  }
}

function toWakeMessage(row: OutboxRow, subjectPrefix: string) {
  const { kind, identifier } = row;
  switch (kind) {
    case SubjectKind.Deployment:
      return {
        subject: subjects.revision(subjectPrefix, identifier),
        ...encodeMessage(RevisionWakeSchema, {
          identifier,
          requestId: row.request,
          revision: BigInt(row.revision),
        }),
      };
    case SubjectKind.Database:
      return {
        subject: subjects.database(subjectPrefix, identifier),
        ...encodeMessage(DatabaseWakeSchema, { resourceName: identifier }),
      };
    default:
      return unreachable(kind);
  }
}

/** `bus.connection` throws while there is no connection. */
function isConnected(bus: Bus): boolean {
  try {
    return !bus.connection.isClosed();
  } catch (error) {
    if (isTransient(error)) return false;
    throw error;
  }
}
