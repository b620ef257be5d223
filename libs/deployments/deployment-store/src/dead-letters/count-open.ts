/** Counts the dead letters of all users that are neither replayed nor dropped. */
import type { Postgres } from '@windlass/postgres';

export function countOpen({ prisma }: Postgres): Promise<number> {
  return prisma.deadLetter.count({ where: { replayedRevision: null, droppedAt: null } });
}
