/** Deployments to read without a watch event, because pods change without their Deployment. */
import type { Postgres } from '@windlass/postgres';
import type { DeploymentName } from './observed.ts';

/** Delay before an unfinished rollout is rechecked. Doubles each time, up to the maximum. */
export const firstRecheckSeconds = 2;
const recheckSecondsMax = 300;

/**
 * Claiming a deployment postpones its next recheck. If the caller fails, another worker takes it
 * then.
 */
export function takeDueRechecks(
  { prisma }: Postgres,
  limit: number,
): Promise<readonly DeploymentName[]> {
  return prisma.$queryRawUnsafe<DeploymentName[]>(takeStatement, limit);
}

const takeStatement = `
UPDATE deployments d
   SET looks = d.looks + 1,
       look_again_at = now() + interval '1 second'
         * least(${recheckSecondsMax}, ${firstRecheckSeconds} * power(2, least(d.looks + 1, 16)))
  FROM (SELECT identifier FROM deployments
         WHERE look_again_at <= now()
         ORDER BY look_again_at
         LIMIT $1
           FOR NO KEY UPDATE SKIP LOCKED) due
 WHERE d.identifier = due.identifier
RETURNING d.namespace, d.identifier,
          (SELECT x.adopted FROM identifiers x WHERE x.identifier = d.identifier) AS adopted`;
