/**
 * Core NATS: messages that nobody acknowledges. They go to the current subscribers, and to the
 * stream that has their subject, if there is one. For wake-ups whose readers also poll.
 */
import { currentTraceparent } from '@windlass/telemetry';
import type { Bus } from '../connection/bus.ts';
import { buildHeaders, type CoreMessage, readHeaders } from '../message.ts';

export type CorePublication = {
  readonly subject: string;
  /** Full name of the protobuf type. See encodeMessage. */
  readonly type: string;
  readonly payload: Uint8Array;
  /** W3C traceparent to send. Default: the current one. */
  readonly traceparent?: string | null;
};

/**
 * Sends a message. False if there is no connection: the message is dropped, because an old wake-up
 * is useless.
 */
export function publishCore(bus: Bus, publication: CorePublication): boolean {
  const { clients } = bus.internal.link;
  if (clients === null) return false;
  const { subject, type, payload } = publication;
  const traceparent =
    publication.traceparent === undefined ? currentTraceparent() : publication.traceparent;
  try {
    const headers = buildHeaders(type, null, traceparent);
    clients.connection.publish(subject, payload, { headers });
    return true;
  } catch (error) {
    // The connection was just lost, or the message is too large for the server.
    bus.internal.log.warn('nats_core_message_dropped', { subject, error });
    return false;
  }
}

/**
 * Calls the function for each message on the subject, in order. Wildcards are allowed. Messages are
 * missed while the connection is lost, but the subscription continues after that.
 *
 * @param onMessage must be fast; if it throws, the error is logged
 * @param onGap called after each reconnect, because messages may have been missed
 */
export function subscribeCore(
  bus: Bus,
  options: {
    readonly subject: string;
    readonly onMessage: (message: CoreMessage, replySubject: string | null) => void;
    readonly onGap?: () => void;
  },
): { readonly stop: () => void } {
  const { link, log } = bus.internal;
  const { subject } = options;
  let unsubscribe: (() => void) | null = null;
  const subscribe = () => {
    const connection = link.clients?.connection;
    if (connection === undefined) return;
    const subscription = connection.subscribe(subject, {
      callback: (error, message) => {
        // This must not throw: the client would stop reading its socket.
        try {
          if (error !== null) throw error;
          const { type, traceparent } = readHeaders(() => message.headers).fields;
          const received = { subject: message.subject, type, payload: message.data, traceparent };
          options.onMessage(received, message.reply || null);
        } catch (thrown) {
          log.error('nats_core_message_failed', { subject, error: thrown });
        }
      },
    });
    unsubscribe = () => {
      if (!connection.isClosed()) subscription.unsubscribe();
    };
  };
  const stopListening = link.onChange((clients) => {
    if (clients === null) return;
    subscribe();
    options.onGap?.();
  });
  subscribe();
  return {
    stop: () => {
      stopListening();
      unsubscribe?.();
    },
  };
}
