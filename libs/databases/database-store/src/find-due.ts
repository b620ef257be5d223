/** Finds databases that are due for a check without a wake-up message. */
import type { Postgres } from '@windlass/postgres';
import { query, type Statement } from '@windlass/postgres/sql';
import type { KnownResource } from './contract.ts';
import { waitMax } from './records.ts';

export async function findDue({ pool }: Postgres, limit: number): Promise<readonly string[]> {
  const rows = await query<{ readonly resourceName: string }>(pool, dueStatement, [limit]);
  return rows.map(({ resourceName }) => resourceName);
}

/** An operation that waits behind another one is only due when it has waited for too long. */
const dueStatement: Statement = {
  name: 'due_databases',
  text: `
SELECT DISTINCT d.resource_name AS "resourceName"
  FROM (SELECT o.* FROM database_operations o
         WHERE NOT o.settled AND o.next_look_at < now()
           AND (o.status <> 'queued' OR o.created_at + ${waitMax} < now()
                OR NOT EXISTS (SELECT FROM database_operations x
                                WHERE x.database_id = o.database_id AND NOT x.settled AND x.id < o.id))
         ORDER BY o.next_look_at
         LIMIT $1) o
  JOIN databases d ON d.id = o.database_id`,
};

export async function listKnownResources(
  { pool }: Postgres,
  afterResourceName: string | null,
  limit: number,
): Promise<readonly KnownResource[]> {
  return query<KnownResource>(pool, knownStatement, [afterResourceName ?? '', limit]);
}

const knownStatement: Statement = {
  name: 'seen_databases',
  text: `
SELECT resource_name AS "resourceName", engine, operator, resource_version::text AS "resourceVersion"
  FROM databases
 WHERE resource_name > $1 AND status <> 'gone'
 ORDER BY resource_name
 LIMIT $2`,
};
