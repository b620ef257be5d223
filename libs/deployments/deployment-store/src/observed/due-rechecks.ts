import type { Postgres } from '@windlass/postgres';
import type { DeploymentName } from './observed.ts';

/** `isObserved`: the Deployment's controller has seen its spec. */
type DueRecheck = DeploymentName & { readonly isObserved: boolean };

/** Delay before an unfinished rollout is rechecked. Doubles each time, up to the maximum. */
export const firstRecheckSeconds = 2;
const recheckSecondsMax = 300;

/**
 * Each call sorts all rows that are due, so batches of a fixed size would make a backlog's cost
 * quadratic. If each takes a twentieth, a row is sorted 20 times on average.
 */
const backlogDivisor = 20;

/**
 * Returns the deployments whose recheck is due, and postpones their next recheck in the same
 * statement. If the caller fails, another worker takes them at that time. The shares take turns
 * (see `getShare`), because the end of a rollout can depend on its recheck.
 *
 * The subquery locks the rows, and skips those that are already locked. So concurrent workers get
 * different deployments, and this statement never waits for a batch of observations. The condition
 * is repeated for `x`, so that PostgreSQL checks it again if another worker has just taken the row.
 *
 * @param batchSize the number of rows to take, unless a twentieth of those that are due is more
 */
export function takeDueRechecks(
  { prisma }: Postgres,
  batchSize: number,
): Promise<readonly DueRecheck[]> {
  return prisma.$queryRaw<DueRecheck[]>`
    UPDATE deployments d
       SET rechecks = d.rechecks + 1,
           recheck_at = now() + interval '1 second'
             * least(${recheckSecondsMax}::int, ${firstRecheckSeconds} * power(2, least(d.rechecks + 1, 16)))
      FROM (SELECT x.identifier
              FROM (SELECT identifier, recheck_at,
                           row_number() OVER (
                             PARTITION BY coalesce('pool/' || (t.pool ->> 'name'), namespace)
                             ORDER BY recheck_at) AS turn
                      FROM deployments LEFT JOIN team_namespaces t USING (namespace)
                     WHERE recheck_at <= now()
                     ORDER BY turn, recheck_at) turns
              JOIN deployments x USING (identifier)
             WHERE x.recheck_at <= now()
             ORDER BY turns.turn, turns.recheck_at
             LIMIT (SELECT greatest(${batchSize}::int, count(*) / ${backlogDivisor}::int)
                      FROM deployments WHERE recheck_at <= now())
               FOR NO KEY UPDATE OF x SKIP LOCKED) due
     WHERE d.identifier = due.identifier
    RETURNING d.namespace, d.identifier, d.observed_generation >= d.generation AS "isObserved",
              (SELECT x.adopted FROM identifiers x WHERE x.identifier = d.identifier) AS adopted`;
}
