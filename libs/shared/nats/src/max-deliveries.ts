/**
 * Handles messages that were never acked, because their process died each time. After the last
 * delivery, the server sends an advisory, but the message stays in its work queue forever. This
 * reads the advisories, stores a dead letter, and removes the message.
 */
import { fail, ok, type Result } from '@windlass/base';
import type { StoredMsg } from 'nats';
import { toApiFailure } from './api-failure.ts';
import type { Bus } from './connection/bus.ts';
import { type Consumption, consume } from './consume/consume.ts';
import type { Verdict } from './consume/verdict.ts';
import { type ReceivedMessage, readHeaders } from './message.ts';
import { StreamKind, streamName } from './names.ts';

/** Durable name of the consumer, shared by all workers. */
const consumerName = 'max-deliveries';

/** Advisories are rare, and each one needs three round trips. */
const concurrency = 2;

/** Enough for three round trips and onDeadLetter. After that, the advisory is redelivered. */
const ackWaitMs = 30_000;

/** Half a day with the longest back-off: the database for dead letters can be down that long. */
const deliveriesMax = 150;

const backoff = { initialMs: 1_000, maxMs: 300_000 };

/** The server's message (nats-server, JSConsumerDeliveryExceededAdvisory). */
type Advisory = {
  readonly stream: string;
  readonly consumer: string;
  readonly sequence: number;
  readonly deliveries: number;
};

/**
 * Handles messages that have reached their maximum number of deliveries.
 *
 * @param options.onDeadLetter stores the message, which is then removed from its stream. If it
 *   throws, it is called again. May be called several times for the same message.
 */
export function watchMaxDeliveries(
  bus: Bus,
  options: {
    /** The subject prefix of this installation. */
    readonly prefix: string;
    readonly onDeadLetter: (
      message: ReceivedMessage,
      reason: string,
      attempts: number,
    ) => Promise<void>;
  },
): Consumption {
  const { log } = bus.internal;
  return consume(bus, {
    stream: streamName(options.prefix, StreamKind.Advisories),
    consumer: consumerName,
    concurrency,
    ackWaitMs,
    deliveriesMax,
    backoff,
    handle: async (notice): Promise<Verdict> => {
      const advisory = parseAdvisory(notice.payload);
      if (!advisory.ok) return { kind: 'dead', reason: advisory.error };
      const { manager } = bus.internal.link.clients ?? {};
      if (manager === undefined) return { kind: 'retry', reason: 'no connection to NATS' };
      const { stream, sequence, deliveries } = advisory.value;
      const stored = await manager.streams.getMessage(stream, { seq: sequence }).catch(ignoreGone);
      // The message was acknowledged or replaced meanwhile, so there is nothing to do.
      if (stored === null) return { kind: 'ack' };
      const message = toReceivedMessage(stored, advisory.value);
      const reason = `not acknowledged after ${deliveries} deliveries`;
      await options.onDeadLetter(message, reason, deliveries);
      await manager.streams.deleteMessage(stream, sequence, false).catch(ignoreGone);
      log.error('nats_message_dead', { stream, sequence, subject: message.subject, reason });
      return { kind: 'ack' };
    },
    onDeadLetter: async (notice, reason) => {
      // Nothing is lost, because the message is still in its stream. An admin must check it.
      log.error('nats_advisory_given_up', {
        stream: notice.stream,
        subject: notice.subject,
        reason,
      });
    },
  });
}

/** Parses the server's advisory. Ignores fields that newer servers add. */
export function parseAdvisory(payload: Uint8Array): Result<Advisory, string> {
  let parsed: unknown;
  try {
    parsed = JSON.parse(new TextDecoder().decode(payload));
  } catch {
    return fail('the advisory is not JSON');
  }
  if (typeof parsed !== 'object' || parsed === null) return fail('the advisory is not an object');
  const fields: Record<string, unknown> = { ...parsed };
  const { stream, consumer, stream_seq: sequence, deliveries } = fields;
  const isComplete =
    typeof stream === 'string' &&
    typeof consumer === 'string' &&
    typeof sequence === 'number' &&
    typeof deliveries === 'number';
  if (!isComplete) return fail('the advisory lacks stream, consumer, stream_seq or deliveries');
  return ok({ stream, consumer, sequence, deliveries });
}

function ignoreGone(error: unknown): null {
  const { kind } = toApiFailure(error);
  if (kind === 'message-not-found' || kind === 'stream-not-found') return null;
  throw error;
}

function toReceivedMessage(stored: StoredMsg, advisory: Advisory): ReceivedMessage {
  return {
    ...readHeaders(() => stored.header).fields,
    subject: stored.subject,
    payload: stored.data,
    ...advisory,
    storedAtMs: stored.time.getTime(),
  };
}
