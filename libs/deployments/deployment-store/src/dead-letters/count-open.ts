/** Counts the dead letters of all users that are neither replayed, dropped nor obsolete. */
import type { Postgres } from '@windlass/postgres';
import { countDeadLetters } from '../status/count.ts';

export async function countOpen(postgres: Postgres): Promise<number> {
  return (await countDeadLetters(postgres, { userId: null })).open;
}
