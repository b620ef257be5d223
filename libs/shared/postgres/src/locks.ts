/** Locks that last until the transaction ends. */

import type { RawQueryable } from './hot-path.ts';
import { type Queryable } from './query.ts';

/**
 * Creates missing users, and locks the rows of all of them, so that their quotas stay exact. Read
 * their usage in a later statement, whose snapshot has the changes of the previous lock holder.
 *
 * Both statements go through the users in the order of their IDs, so that concurrent calls take the
 * locks in the same order. Locking needs a statement of its own, because ON CONFLICT DO NOTHING
 * doesn't lock an existing row.
 */
export async function lockUsers(client: RawQueryable, userIds: readonly string[]): Promise<void> {
  const distinct = [...new Set(userIds)];
  await client.$queryRaw`
    INSERT INTO users (id)
    SELECT id FROM unnest(${distinct}::text[]) AS t(id)
     WHERE (SELECT u.created_at FROM users u WHERE u.id = t.id) IS NULL
     ORDER BY id
    ON CONFLICT DO NOTHING`;
  await client.$queryRaw`
    SELECT id FROM users WHERE id = ANY(${distinct}::text[]) ORDER BY id FOR NO KEY UPDATE`;
}

/** For something that has no row. Transactions with the same name take turns. */
export async function lockName(tx: Queryable, name: string): Promise<void> {
  await tx.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended(${name}, 0))`;
}
