/**
 * Stores dead letters in two places. The stream keeps them even if the database is lost, and the
 * API lists and replays them from the table. Writing a dead letter twice stores it only once, in
 * both places.
 */
import { create } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import type { ClaimedRevision, DeadLetterStore } from '@windlass/deployment-store';
import { type Bus, publishDeadLetter, type ReceivedMessage, toDeadLetter } from '@windlass/nats';
import { DeadLetterSchema } from '@windlass/proto/deployment/v1';

export type DeadLetterWriter = {
  /** For a revision without attempts left. Its row is written when the revision finishes. */
  readonly revision: (claim: ClaimedRevision, reason: string, attempts: number) => Promise<void>;
  /** For a message that can't be decoded, or has reached its limit of deliveries. */
  readonly message: (message: ReceivedMessage, reason: string, attempts?: number) => Promise<void>;
};

export function createDeadLetterWriter(
  bus: Bus,
  prefix: string,
  store: Pick<DeadLetterStore, 'recordDeadLetter'>,
): DeadLetterWriter {
  return {
    revision: (claim, reason, attempts) =>
      publishDeadLetter(
        bus,
        prefix,
        create(DeadLetterSchema, {
          identifier: claim.identifier,
          requestId: claim.request,
          revision: BigInt(claim.revision),
          attempts,
          reason,
          givenUpAt: timestampFromMs(Date.now()),
        }),
      ),
    message: async (message, reason, attempts = message.deliveries) => {
      await publishDeadLetter(bus, prefix, toDeadLetter(message, reason, attempts));
      await store.recordDeadLetter({
        deduplicationId: toDeduplicationId(message),
        stream: message.stream,
        subject: message.subject,
        payload: message.payload,
        reason,
        attempts,
      });
    },
  };
}

/** Includes the time, because a recreated stream reuses its sequence numbers. */
export function toDeduplicationId({
  stream,
  sequence,
  storedAtMs,
}: Pick<ReceivedMessage, 'stream' | 'sequence' | 'storedAtMs'>): string {
  return `${stream}:${sequence}:${storedAtMs}`;
}
