/**
 * Handles messages that never got a verdict, because their process died each time. After the last
 * delivery, the server sends an advisory, but the message stays in its work queue forever. This
 * reads the advisories, stores a dead letter, and removes the message.
 */
import { fail, ok, type Result } from '@windlass/base';
import type { JetStreamManager, StoredMsg } from 'nats';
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

/** Enough for three round trips and onDeadLetter. Otherwise, it is retried. */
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
      const stored = await loadMessage(manager, stream, sequence);
      // The message was acknowledged or replaced meanwhile, so there is nothing to do.
      if (stored === null) return { kind: 'ack' };
      const message = toReceivedMessage(stored, advisory.value);
      const reason = `not acknowledged after ${deliveries} deliveries`;
      await options.onDeadLetter(message, reason, deliveries);
      await removeMessage(manager, stream, sequence);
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
  const fields = new Map<string, unknown>(Object.entries(parsed));
  const stream = fields.get('stream');
  const consumer = fields.get('consumer');
  const sequence = fields.get('stream_seq');
  const deliveries = fields.get('deliveries');
  const isComplete =
    typeof stream === 'string' &&
    typeof consumer === 'string' &&
    typeof sequence === 'number' &&
    typeof deliveries === 'number';
  if (!isComplete) return fail('the advisory lacks stream, consumer, stream_seq or deliveries');
  return ok({ stream, consumer, sequence, deliveries });
}

async function loadMessage(
  manager: JetStreamManager,
  stream: string,
  sequence: number,
): Promise<StoredMsg | null> {
  try {
    return await manager.streams.getMessage(stream, { seq: sequence });
  } catch (error) {
    if (isGone(error)) return null;
    throw error;
  }
}

async function removeMessage(
  manager: JetStreamManager,
  stream: string,
  sequence: number,
): Promise<void> {
  try {
    await manager.streams.deleteMessage(stream, sequence, false);
  } catch (error) {
    if (!isGone(error)) throw error;
  }
}

function isGone(error: unknown): boolean {
  const { kind } = toApiFailure(error);
  return kind === 'message-not-found' || kind === 'stream-not-found';
}

function toReceivedMessage(stored: StoredMsg, advisory: Advisory): ReceivedMessage {
  return {
    ...readHeaders(() => stored.header).fields,
    subject: stored.subject,
    payload: stored.data,
    stream: advisory.stream,
    consumer: advisory.consumer,
    sequence: advisory.sequence,
    deliveries: advisory.deliveries,
    storedAtMs: stored.time.getTime(),
  };
}
