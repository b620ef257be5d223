/** Measures the revisions of all users that are due, but that no worker has claimed. */
import type { Postgres } from '@windlass/postgres';
import { queryOne } from '@windlass/postgres/sql';

export async function readStalledRevisions({ prisma }: Postgres) {
  const row = await queryOne<{ count: number; oldestMs: number }>(prisma, statement);
  return row ?? { count: 0, oldestMs: 0 };
}

/** A revision is due when the one before it has ended, and its claim or its delay is over. */
const statement = `
SELECT count(*)::int AS count,
       coalesce(extract(epoch FROM now() - min(due_at)) * 1000, 0)::float8 AS "oldestMs"
  FROM (SELECT greatest(o.created_at, o.claimed_until, o.not_before,
                        (SELECT ended_at FROM revisions
                          WHERE identifier = o.identifier AND revision = o.revision - 1)) AS due_at
          FROM (SELECT DISTINCT ON (identifier)
                       identifier, revision, created_at, claimed_until, not_before
                  FROM revisions WHERE status = 'OPEN' ORDER BY identifier, revision) o) due
 WHERE due_at < now()`;
