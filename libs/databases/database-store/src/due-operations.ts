/** Finds and counts work that is due, for the sweeper and the metrics. */
import { Engine, Operator } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { type Model, oneOf, queryOne } from '@windlass/postgres/sql';
import type { KnownResource } from './contract.ts';
import { operationDeadline, waitMax } from './records.ts';

export async function findDue({ prisma }: Postgres, limit: number): Promise<readonly string[]> {
  const rows = await prisma.$queryRawUnsafe<Pick<Model.Database, 'resourceName'>[]>(
    dueStatement,
    limit,
  );
  return rows.map(({ resourceName }) => resourceName);
}

/** An operation that waits behind another one is only due when it has waited for too long. */
const dueStatement = `
SELECT DISTINCT d.resource_name AS "resourceName"
  FROM (SELECT o.* FROM database_operations o
         WHERE NOT o.settled AND o.next_look_at < now()
           AND (o.status <> 'queued' OR o.created_at + ${waitMax} < now()
                OR NOT EXISTS (SELECT FROM database_operations x
                                WHERE x.database_id = o.database_id AND NOT x.settled AND x.id < o.id))
         ORDER BY o.next_look_at
         LIMIT $1) o
  JOIN databases d ON d.id = o.database_id`;

export async function listKnownResources(
  { prisma }: Postgres,
  afterId: string | null,
  limit: number,
): Promise<readonly KnownResource[]> {
  const rows = await prisma.database.findMany({
    where: { ...(afterId !== null && { id: { gt: afterId } }), status: { not: 'gone' } },
    select: {
      id: true,
      namespace: true,
      resourceName: true,
      engine: true,
      operator: true,
      resourceVersion: true,
    },
    orderBy: { id: 'asc' },
    take: limit,
  });
  return rows.map(({ engine, operator, resourceVersion, ...names }) => ({
    ...names,
    engine: oneOf(Engine, engine),
    operator: operator === null ? null : oneOf(Operator, operator),
    resourceVersion: resourceVersion.toFixed(),
  }));
}

/** Counts the operations of all users that are past their deadline, and still block a database. */
export async function countOverdue({ prisma }: Postgres): Promise<number> {
  const row = await queryOne<{ readonly count: number }>(prisma, countStatement);
  return row?.count ?? 0;
}

/** The status isn't enough, because only a running worker sets it. */
const countStatement = `
SELECT count(*)::int AS count
  FROM database_operations o
 WHERE NOT o.settled AND (o.status = 'deadline' OR ${operationDeadline} < now())`;

/** Measures the operations of all users whose next step is due, but that no worker has taken. */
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
