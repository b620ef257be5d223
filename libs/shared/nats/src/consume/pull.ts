/**
 * Fetches messages in a loop, only as many as the handlers have capacity for. The client's
 * `consume()` can't do this: it fetches messages regardless of capacity (ADR 0057).
 */
import { addAbortListener } from 'node:events';
import { assert } from '@windlass/base';
import {
  ConsumerEvents,
  type ConsumerInfo,
  type ConsumerMessages,
  ErrorCode,
  NatsError,
  type Subscription,
} from 'nats';
import type { NatsClients } from '../connection/dial.ts';
import { settleWithin } from '../waiting.ts';
import { toDelivery } from './delivery.ts';
import type { Handlers } from './handlers.ts';

/** Requests are renewed after this time. The server then forgets those of dead processes. */
const expiresMs = 30_000;

/** Interval of the server's heartbeats. If two are missed, the request is lost. */
const heartbeatMs = 5_000;

/** Messages per request. A process that is paused keeps up to this many more until ack_wait. */
const messagesPerRequestMax = 128;

/** At a stop, messages that are still in flight are accepted for at most this long. */
const drainDeadlineMs = 2_000;

/**
 * Returns after the signal, or when the connection is lost.
 *
 * @throws the client's error, for example if the consumer was deleted
 */
export async function pull(
  { connection, jetstream }: NatsClients,
  info: ConsumerInfo,
  handlers: Handlers,
  stopping: AbortSignal,
): Promise<void> {
  const consumer = jetstream.consumers.getPullConsumerFor(info);
  const lost = new AbortController();
  void connection.closed().then(() => lost.abort());
  const signal = AbortSignal.any([stopping, lost.signal]);
  // The server rejects requests for more messages.
  const batchMax = info.config.max_batch || Number.POSITIVE_INFINITY;
  while (await handlers.waitForCapacity(signal)) {
    const messages = await consumer.fetch({
      max_messages: Math.min(handlers.capacity, batchMax, messagesPerRequestMax),
      expires: expiresMs,
      idle_heartbeat: heartbeatMs,
    });
    void failOnMissedHeartbeats(messages);
    const listener = addAbortListener(signal, () => void drain(messages));
    try {
      for await (const message of messages) handlers.take(toDelivery(message));
    } finally {
      listener[Symbol.dispose]();
    }
  }
}

/** The client would retry silently, but the log and readiness must report the reason. */
async function failOnMissedHeartbeats(messages: ConsumerMessages): Promise<void> {
  for await (const { type } of await messages.status()) {
    if (type !== ConsumerEvents.HeartbeatsMissed) continue;
    messages.stop(NatsError.errorForCode(ErrorCode.Timeout));
  }
}

/** `close` alone drops messages that are in flight. They would have to wait for ack_wait. */
async function drain(messages: ConsumerMessages & { readonly sub?: Subscription }): Promise<void> {
  assert(messages.sub !== undefined, "the client's type only hides the subscription");
  await settleWithin(messages.sub.drain(), drainDeadlineMs);
  await messages.close();
}
