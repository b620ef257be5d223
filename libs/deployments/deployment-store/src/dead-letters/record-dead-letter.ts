/** Stores a message that couldn't be processed, and from which no revision could be read. */
import { newUuid } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import { truncateMessage } from '@windlass/postgres/sql';
import type { DeadLetterInput } from './dead-letters.ts';

export async function recordDeadLetter(
  { prisma }: Postgres,
  letter: DeadLetterInput,
): Promise<void> {
  const { deduplicationId, stream, subject, attempts } = letter;
  const payload = new Uint8Array(letter.payload);
  const reason = truncateMessage(letter.reason);
  await prisma.deadLetter.createMany({
    data: { id: newUuid(), deduplicationId, stream, subject, payload, reason, attempts },
    skipDuplicates: true,
  });
}
