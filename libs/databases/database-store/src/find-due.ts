/** Finds databases that are due for a check without a wake-up message. */
import { Engine, Operator } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { type Model, oneOf } from '@windlass/postgres/sql';
import type { KnownResource } from './contract.ts';
import { waitMax } from './records.ts';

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
  afterResourceName: string | null,
  limit: number,
): Promise<readonly KnownResource[]> {
  const rows = await prisma.database.findMany({
    where: { resourceName: { gt: afterResourceName ?? '' }, status: { not: 'gone' } },
    select: { resourceName: true, engine: true, operator: true, resourceVersion: true },
    orderBy: { resourceName: 'asc' },
    take: limit,
  });
  return rows.map(({ resourceName, engine, operator, resourceVersion }) => ({
    resourceName,
    engine: oneOf(Engine, engine),
    operator: operator === null ? null : oneOf(Operator, operator),
    resourceVersion: resourceVersion.toFixed(),
  }));
}
