/** Lists the waiting dead letters, newest first: neither replayed nor dropped. */
import type { Page, PageInput, Postgres, Scope } from '@windlass/postgres';
import { afterUuid, listInScope, toPage } from '@windlass/postgres/sql';
import {
  canBeReplayed,
  type DeadLetterRow,
  toDeadLetterRecord,
  waitingLetters,
} from './dead-letter-record.ts';
import type { DeadLetterFilter, DeadLetterRecord } from './dead-letters.ts';

export async function listDeadLetters(
  { prisma }: Postgres,
  scope: Scope,
  { replayable, reason }: DeadLetterFilter,
  page: PageInput,
): Promise<Page<DeadLetterRecord>> {
  const rows = await listInScope<DeadLetterRow>(prisma, waitingLetters, scope, {
    equal: { [canBeReplayed]: replayable },
    contains: { 'l.reason': reason },
    after: afterUuid(page),
    limit: page.limit + 1,
  });
  return toPage(rows, page, toDeadLetterRecord, ({ id }) => id);
}
