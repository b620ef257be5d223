/** Reads dead letters. */

import { isUuid } from '@windlass/base';
import type { Page, PageInput, Postgres } from '@windlass/postgres';
import { afterUuid, type Model, sql, toPage } from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import { contains, inScope, listInScope, type ScopedList } from '@windlass/team-store/sql';
import { countDeadLetters } from '../status/count.ts';
import {
  canBeReplayed,
  type DeadLetterRow,
  deadLetterColumns,
  lettersWithNamespace,
  toDeadLetterRecord,
  waitingLetters,
} from './dead-letter-record.ts';
import type { DeadLetterFilter, DeadLetterRecord } from './dead-letters.ts';

/** Reads a dead letter, even if it was replayed or dropped. */
export async function getDeadLetter(
  { prisma }: Postgres,
  scope: Scope,
  id: string,
): Promise<DeadLetterRecord | null> {
  if (!isUuid(id)) return null;
  const [row] = await prisma.$queryRaw<DeadLetterRow[]>`
    SELECT ${deadLetterColumns} FROM ${lettersWithNamespace} l WHERE id = ${id}
       AND ${inScope('l', scope)}`;
  return row === undefined ? null : toDeadLetterRecord(row);
}

/** Lists the waiting dead letters, newest first: neither replayed nor dropped. */
export async function listDeadLetters(
  { prisma }: Postgres,
  scope: Scope,
  { replayable, reason, namespaces }: DeadLetterFilter,
  page: PageInput,
): Promise<Page<DeadLetterRecord>> {
  const rows = await listInScope<DeadLetterRow>(prisma, waitingLetters, scope, {
    where: [
      replayable !== undefined && sql`${canBeReplayed} = ${replayable}`,
      reason !== undefined && contains(sql`l.reason`, reason),
    ],
    namespaces,
    after: afterUuid(page),
    limit: page.limit + 1,
  });
  return toPage(rows, page, toDeadLetterRecord, ({ id }) => id);
}

/**
 * IDs of waiting dead letters: first those that can be replayed, then the others, each newest
 * first. Two queries, because each one can use the order of an index. One query would sort all
 * waiting rows.
 */
export async function listForReplay(
  { prisma }: Postgres,
  scope: Scope,
  limit: number,
): Promise<readonly string[]> {
  const listIds = async (isReplayable: boolean, most: number) => {
    const page = { where: [sql`${canBeReplayed} = ${isReplayable}`], after: null, limit: most };
    const rows = await listInScope<Pick<Model.DeadLetter, 'id'>>(prisma, waitingIds, scope, page);
    return rows.map(({ id }) => id);
  };
  const replayable = await listIds(true, limit);
  const others = await listIds(false, limit - replayable.length);
  return [...replayable, ...others];
}

const waitingIds: ScopedList = {
  ...waitingLetters,
  select: sql`SELECT id FROM dead_letters l`,
};

/** Counts the dead letters outside previews that are neither replayed, dropped nor obsolete. */
export async function countOpen(postgres: Postgres): Promise<number> {
  return (await countDeadLetters(postgres, { userId: null })).open;
}
