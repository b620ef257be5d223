/** Deployments to read without a watch event, because pods and jobs change without their Deployment. */
import type { CronJobStatus } from '@windlass/deployment-model';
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
  return prisma.$queryRaw<DueRecheck[]>`
    UPDATE deployments d
       SET rechecks = d.rechecks + 1,
           recheck_at = now() + interval '1 second'
             * least(CASE WHEN d.cron_job_results IS NULL THEN ${recheckSecondsMax}
               ELSE ${jobsRecheckSecondsMax}::int END,
                     ${firstRecheckSeconds} * power(2, least(d.rechecks + 1, 16)))
      FROM (SELECT identifier FROM deployments
             WHERE recheck_at <= now()
             ORDER BY recheck_at
             LIMIT ${limit}
               FOR NO KEY UPDATE SKIP LOCKED) due
     WHERE d.identifier = due.identifier
    RETURNING d.namespace, d.identifier, d.request_id AS "requestId", d.cron_job_results AS "cronJobResults",
              ${selectApplied('jobs')} AS jobs,
              (SELECT x.adopted FROM identifiers x WHERE x.identifier = d.identifier) AS adopted`;
}

/** Null: it has no jobs any more. */
export async function recordCronJobResults(
  { prisma }: Postgres,
  { identifier, requestId }: DueRecheck,
  results: readonly CronJobStatus[] | null,
): Promise<void> {
  const json = results && toSanitizedJson(results);
  await prisma.$executeRaw`
    UPDATE deployments SET cron_job_results = ${json}::jsonb
     WHERE identifier = ${identifier} AND request_id = ${requestId}
       AND cron_job_results IS DISTINCT FROM ${json}::jsonb`;
}
