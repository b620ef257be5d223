/** Counts the operations of all users that are past their deadline, and still block a database. */
import type { Postgres } from '@windlass/postgres';
import { queryOne } from '@windlass/postgres/sql';
import { operationDeadline } from './records.ts';

export async function countOverdue({ prisma }: Postgres): Promise<number> {
  const row = await queryOne<{ readonly count: number }>(prisma, countStatement);
  return row?.count ?? 0;
}

/** The status isn't enough, because only a running worker sets it. */
const countStatement = `
SELECT count(*)::int AS count
  FROM database_operations o
 WHERE NOT o.settled AND (o.status = 'deadline' OR ${operationDeadline} < now())`;
