/** Finds and counts work that is due, for the sweeper and the metrics. */
import { DatabaseHealth, Engine, Operator, toResourceKey } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { type Model, oneOf, sql, toInterval } from '@windlass/postgres/sql';
import { isInPreview } from '@windlass/team-store/sql';
import type { KnownResource } from './contract.ts';
import { operationDeadline } from './records.ts';

/** Only the first open operation of a database can be due, once the previous one has finished. */
const dueOperations = sql`
  SELECT * FROM (
    SELECT o.database_id,
           greatest(o.recheck_at, (SELECT ended_at FROM database_operations
                                    WHERE database_id = o.database_id AND id < o.id
                                    ORDER BY id DESC LIMIT 1)) AS due_at
      FROM (SELECT DISTINCT ON (database_id) database_id, id, recheck_at
              FROM database_operations WHERE NOT settled ORDER BY database_id, id) o) first
   WHERE due_at <= now()`;

/** `key` is from `toResourceKey`. */
type DueDatabase = { readonly key: string; readonly namespace: string };

/**
 * All databases without a lease whose operation or requested check is due, the longest waiting
 * first.
 *
 * @param withinMs only returns those that have become due within this time
 */
export async function findDue(
  { hotPath }: Postgres,
  withinMs?: number,
): Promise<readonly DueDatabase[]> {
  const since = withinMs === undefined ? sql`'-infinity'` : sql`now() - ${toInterval(withinMs)}`;
  const rows = await hotPath.$queryRaw<Pick<Model.Database, 'name' | 'namespace'>[]>`
    SELECT d.resource_name AS name, d.namespace
      FROM (${dueOperations}
            UNION ALL SELECT id, check_at FROM databases WHERE check_at <= now()) due
      JOIN databases d ON d.id = due.database_id
     WHERE coalesce(greatest(d.check_at, d.leased_until) <= now(), true)
       AND greatest(due.due_at, d.leased_until) >= ${since}
     GROUP BY d.id
     ORDER BY min(due.due_at), d.id`;
  return rows.map((row) => ({ key: toResourceKey(row), namespace: row.namespace }));
}

/** The last known state of each database, by ID, to compare it with the cluster. */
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
      health: true,
    },
    orderBy: { id: 'asc' },
    take: limit,
  });
  return rows.map(({ engine, operator, resourceVersion, ...names }) => ({
    ...names,
    engine: oneOf(Engine, engine),
    health: oneOf(DatabaseHealth, names.health),
    operator: operator === null ? null : oneOf(Operator, operator),
    resourceVersion: resourceVersion.toFixed(),
  }));
}

/** Counts the operations outside previews that are past their deadline, and still block a database. */
export async function countOverdue({ prisma }: Postgres): Promise<number> {
  // The status isn't enough, because only a running worker sets it. The copy of a restore test
  // blocks nobody.
  const [row] = await prisma.$queryRaw<[{ readonly count: number }]>`
    SELECT count(*)::int AS count
      FROM database_operations o
     WHERE NOT o.settled AND (o.status = 'deadline' OR ${operationDeadline} < now())
       AND (SELECT d.test_of IS NULL AND NOT ${isInPreview(sql`d.namespace`)}
              FROM databases d WHERE d.id = o.database_id)`;
  return row.count;
}

type StalledOperations = {
  readonly count: number;
  /** How long the oldest one has been due. 0 if there is none. */
  readonly oldestMs: number;
};

/** Measures the operations outside previews whose next step is due, but that no worker has taken. */
export async function readStalledOperations({ hotPath }: Postgres): Promise<StalledOperations> {
  const [row] = await hotPath.$queryRaw<[StalledOperations]>`
    SELECT count(*)::int AS count,
           coalesce(extract(epoch FROM now() - min(due_at)) * 1000, 0)::float8 AS "oldestMs"
      FROM (${dueOperations}) due
     WHERE NOT ${isInPreview(sql`(SELECT namespace FROM databases WHERE id = due.database_id)`)}`;
  return row;
}
