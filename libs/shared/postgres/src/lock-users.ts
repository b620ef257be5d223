/** Locks the rows of users, so that their quotas stay exact for concurrent calls. */
import type { RawQueryable } from './hot-path.ts';

/** Creates missing users, and locks the rows of all of them until the transaction ends. */
export async function lockUsers(client: RawQueryable, userIds: readonly string[]): Promise<void> {
  const distinct = [...new Set(userIds)];
  await client.$queryRawUnsafe(makeUsersStatement, distinct);
  await client.$queryRawUnsafe(lockUsersStatement, distinct);
}

const makeUsersStatement = `
INSERT INTO users (id)
SELECT id FROM unnest($1::text[]) AS t(id)
 WHERE (SELECT u.created_at FROM users u WHERE u.id = t.id) IS NULL
 ORDER BY id
ON CONFLICT DO NOTHING`;

const lockUsersStatement =
  'SELECT id FROM users WHERE id = ANY($1::text[]) ORDER BY id FOR NO KEY UPDATE';
