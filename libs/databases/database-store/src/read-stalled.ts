/** Measures the operations of all users whose next step is due, but that no worker has taken. */
import type { Postgres } from '@windlass/postgres';
import { queryOne } from '@windlass/postgres/sql';

export async function readStalledOperations({ prisma }: Postgres) {
  const row = await queryOne<{ count: number; oldestMs: number }>(prisma, statement);
  return row ?? { count: 0, oldestMs: 0 };
}

/** Only the first open operation of a database can be due, once the previous one has finished. */
const statement = `
SELECT count(*)::int AS count,
       coalesce(extract(epoch FROM now() - min(due_at)) * 1000, 0)::float8 AS "oldestMs"
  FROM (SELECT greatest(o.next_look_at,
                        (SELECT ended_at FROM database_operations
                          WHERE database_id = o.database_id AND id < o.id
                          ORDER BY id DESC LIMIT 1)) AS due_at
          FROM (SELECT DISTINCT ON (database_id) database_id, id, next_look_at
                  FROM database_operations WHERE NOT settled ORDER BY database_id, id) o) due
 WHERE due_at < now()`;
