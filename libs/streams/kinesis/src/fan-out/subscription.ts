/**
 * One subscription to a shard. Events are only decoded when the caller requests them. Otherwise,
 * flow control applies backpressure to Kinesis.
 */
import { SubscribeToShardCommand, type SubscribeToShardEventStream } from '@aws-sdk/client-kinesis';
import type { Result } from '@windlass/base';
import { callOnce } from '../calls/call.ts';
import type { KinesisFailure } from '../calls/failure.ts';
import { requireField } from '../calls/fields.ts';
import type { KinesisConnection } from '../connection.ts';
import { type Page, parseEvent } from '../reader/responses.ts';
import { iteratorInput } from '../reader/shard-cursor.ts';
import type { Position } from '../reader/types.ts';

/** Kinesis responds immediately, its stand-in after a second. */
const openTimeoutMs = 15_000;

export type SubscriptionRead =
  | { readonly kind: 'event'; readonly event: Page }
  /** Kinesis has ended the subscription, as it does after 5 minutes. */
  | { readonly kind: 'over' };

export class Subscription {
  readonly #events: AsyncIterator<SubscribeToShardEventStream>;
  readonly #controller: AbortController;

  constructor(events: AsyncIterable<SubscribeToShardEventStream>, controller: AbortController) {
    this.#events = events[Symbol.asyncIterator]();
    this.#controller = controller;
  }

  /**
   * Waits for the next event. Returns `unavailable` after `eventTimeoutMs` without one. Close the
   * subscription after any result other than an event. Never rejects.
   */
  next(
    eventTimeoutMs: number,
    signal: AbortSignal,
  ): Promise<Result<SubscriptionRead, KinesisFailure>> {
    return callOnce(() => this.#pull(), eventTimeoutMs, signal);
  }

  async #pull(): Promise<SubscriptionRead> {
    for (;;) {
      const pulled = await this.#events.next();
      if (pulled.done === true) return { kind: 'over' };
      const event = pulled.value.SubscribeToShardEvent;
      // Event types of newer versions of Kinesis are unknown here.
      if (event !== undefined) return { kind: 'event', event: parseEvent(event) };
    }
  }

  /** Closes the stream immediately. Events that haven't been read are lost. */
  close(): void {
    this.#controller.abort();
  }
}

export type SubscribeOptions = {
  readonly consumerArn: string;
  readonly shardId: string;
  readonly from: Position;
};

export async function subscribe(
  client: KinesisConnection['client'],
  { consumerArn, from, shardId }: SubscribeOptions,
  signal: AbortSignal,
): Promise<Result<Subscription, KinesisFailure>> {
  const { ShardIteratorType, StartingSequenceNumber, Timestamp } = iteratorInput(from);
  const command = new SubscribeToShardCommand({
    ConsumerARN: consumerArn,
    ShardId: shardId,
    StartingPosition: {
      Type: ShardIteratorType,
      SequenceNumber: StartingSequenceNumber,
      Timestamp,
    },
  });
  // Needed after the call too, to close the stream.
  const controller = new AbortController();
  const opened = await callOnce(
    async (sendOptions) => {
      sendOptions.abortSignal.addEventListener('abort', () => controller.abort(), { once: true });
      const { EventStream } = await client.send(command, { abortSignal: controller.signal });
      return new Subscription(requireField(EventStream, 'EventStream'), controller);
    },
    openTimeoutMs,
    signal,
  );
  if (!opened.ok) controller.abort();
  return opened;
}
