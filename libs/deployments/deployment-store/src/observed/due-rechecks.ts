/** Deployments to read without a watch event, because pods and jobs change without their Deployment. */
import type { JobStatus } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { toSanitizedJson } from '@windlass/postgres/sql';
import { selectApplied } from '../requests/deployment-record.ts';
import type { DueRecheck } from './observed.ts';

/** Delay before an unfinished rollout is rechecked. Doubles each time, up to the maximum. */
export const firstRecheckSeconds = 2;
const recheckSecondsMax = 300;
const jobsRecheckSecondsMax = 60;

/**
 * Claiming a deployment postpones its next recheck. If the caller fails, another worker takes it
 * then.
 */
export function takeDueRechecks(
  { prisma }: Postgres,
  limit: number,
): Promise<readonly DueRecheck[]> {
  return prisma.$queryRawUnsafe<DueRecheck[]>(takeStatement, limit);
}

const takeStatement = `
UPDATE deployments d
   SET looks = d.looks + 1,
       look_again_at = now() + interval '1 second'
         * least(CASE WHEN d.job_results IS NULL THEN ${recheckSecondsMax} ELSE ${jobsRecheckSecondsMax} END,
                 ${firstRecheckSeconds} * power(2, least(d.looks + 1, 16)))
  FROM (SELECT identifier FROM deployments
         WHERE look_again_at <= now()
         ORDER BY look_again_at
         LIMIT $1
           FOR NO KEY UPDATE SKIP LOCKED) due
 WHERE d.identifier = due.identifier
RETURNING d.namespace, d.identifier, d.request_id AS "requestId", d.job_results AS "jobResults",
          ${selectApplied('jobs')} AS jobs,
          (SELECT x.adopted FROM identifiers x WHERE x.identifier = d.identifier) AS adopted`;

export async function recordJobResults(
  { prisma }: Postgres,
  { identifier, requestId }: DueRecheck,
  results: readonly JobStatus[] | null,
): Promise<void> {
  await prisma.$executeRawUnsafe(
    `UPDATE deployments SET job_results = $3::jsonb
      WHERE identifier = $1 AND request_id = $2 AND job_results IS DISTINCT FROM $3::jsonb`,
    identifier,
    requestId,
    results && toSanitizedJson(results),
  );
}
