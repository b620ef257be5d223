/** Counts the dead letters of all users that are neither replayed nor dropped. */
import type { Postgres } from '@windlass/postgres';
import { queryOne, type Statement } from '@windlass/postgres/sql';
import { waitingLetters } from './dead-letter-record.ts';

export async function countOpen({ pool }: Postgres): Promise<number> {
  const row = await queryOne<{ readonly count: number }>(pool, countStatement, []);
  return row?.count ?? 0;
}

const countStatement: Statement = {
  name: 'count_open_dead_letters',
  text: `SELECT count(*)::int AS count FROM dead_letters l WHERE ${waitingLetters.where}`,
};
