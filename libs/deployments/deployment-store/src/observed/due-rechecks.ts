import type { Postgres } from '@windlass/postgres';
import type { DeploymentName } from './observed.ts';

/** `isObserved`: the Deployment's controller has seen its spec. */
type DueRecheck = DeploymentName & { readonly isObserved: boolean };

/** Delay before an unfinished rollout is rechecked. Doubles each time, up to the maximum. */
export const firstRecheckSeconds = 2;
const recheckSecondsMax = 300;

/**
 * Returns the deployments whose recheck is due, and postpones their next recheck in the same
 * statement. If the caller fails, another worker takes them at that time.
 *
 * The subquery locks the rows, and skips those that are already locked. So concurrent workers get
 * different deployments, and this statement never waits for a batch of observations.
 */
export function takeDueRechecks(
  { prisma }: Postgres,
  limit: number,
): Promise<readonly DueRecheck[]> {
  return prisma.$queryRaw<DueRecheck[]>`
    UPDATE deployments d
       SET rechecks = d.rechecks + 1,
           recheck_at = now() + interval '1 second'
             * least(${recheckSecondsMax}::int, ${firstRecheckSeconds} * power(2, least(d.rechecks + 1, 16)))
      FROM (SELECT identifier FROM deployments
             WHERE recheck_at <= now()
             ORDER BY recheck_at
             LIMIT ${limit}
               FOR NO KEY UPDATE SKIP LOCKED) due
     WHERE d.identifier = due.identifier
    RETURNING d.namespace, d.identifier, d.observed_generation >= d.generation AS "isObserved",
              (SELECT x.adopted FROM identifiers x WHERE x.identifier = d.identifier) AS adopted`;
}
