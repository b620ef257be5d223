/** Selects the dead letters to replay next. */
import type { Postgres, Scope } from '@windlass/postgres';
import { listInScope, type Model, type ScopedList } from '@windlass/postgres/sql';
import { canBeReplayed, waitingLetters } from './dead-letter-record.ts';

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
    const page = { equal: { [canBeReplayed]: isReplayable }, after: null, limit: most };
    const rows = await listInScope<Pick<Model.DeadLetter, 'id'>>(prisma, waitingIds, scope, page);
    return rows.map(({ id }) => id);
  };
  const replayable = await listIds(true, limit);
  const others = await listIds(false, limit - replayable.length);
  return [...replayable, ...others];
}

const waitingIds: ScopedList = {
  ...waitingLetters,
  select: 'SELECT id FROM dead_letters l',
};
