/** Reads the messages of a JetStream stream, for tests that count them. */
import { DeliverPolicy, type JsMsg, type NatsConnection } from 'nats';

export type StreamMessagesOptions = {
  /** By default, the first message of the stream. */
  readonly fromSequence?: number;
  /** Ends the reading. */
  readonly signal?: AbortSignal;
};

/** Yields each message once and in order, then waits for new ones until the caller stops. */
export async function* streamMessages(
  connection: NatsConnection,
  stream: string,
  { fromSequence, signal }: StreamMessagesOptions = {},
): AsyncGenerator<JsMsg, undefined> {
  const from =
    fromSequence === undefined
      ? undefined
      : { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: fromSequence };
  // A consumer without a name keeps the order, and recovers from errors.
  const consumer = await connection.jetstream().consumers.get(stream, from);
  const messages = await consumer.consume();
  const stop = () => messages.stop();
  signal?.addEventListener('abort', stop);
  if (signal?.aborted === true) stop();
  let newest = 0;
  try {
    for await (const message of messages) {
      // After an interrupted connection, the client may repeat some messages.
      if (message.seq <= newest) continue;
      newest = message.seq;
      yield message;
    }
  } finally {
    signal?.removeEventListener('abort', stop);
    await messages.close();
  }
}
