/**
 * Preselects the deployments that may have a problem. It has no thresholds: `selectUnhealthy` of
 * the model decides. candidates.slow.test.ts in the API checks that it misses none.
 */
import type { DeploymentFacts } from '@windlass/deployment-model/diagnosis';
import type { Postgres } from '@windlass/postgres';
import type { FilteredScope } from '@windlass/team-model';
import { inFilter } from '@windlass/team-store/sql';
import { selectUnfinishedFile } from '../files/unfinished-files.ts';
import { deploymentHiddenFrom } from '../requests/deployment-record.ts';

type Observed = NonNullable<DeploymentFacts['deployment']>;
type Row = DeploymentFacts['request'] &
  Pick<DeploymentFacts, 'deadLetter'> &
  Required<Pick<DeploymentFacts, 'unfinishedFile'>> &
  (Observed | { readonly health: null }) &
  (Omit<DeploymentFacts['revisions'][number], 'status'> | { readonly createdAt: null });

/**
 * Deployments that may have a problem, with the few fields that the model needs to decide.
 *
 * `candidates` collects identifiers from four sources: an unusual row in `deployments`, a failed
 * request, an open revision, and a cancelled part of a file. Each source has a partial index, so that PostgreSQL needn't read
 * healthy deployments. The SELECT then adds each identifier's current request, observed state,
 * oldest open revision and dead letter.
 */
export async function listCandidates(
  { hotPath }: Postgres,
  scope: FilteredScope,
): Promise<readonly DeploymentFacts[]> {
  const rows = await hotPath.$queryRaw<Row[]>`
    WITH oldest_open AS (
      SELECT DISTINCT ON (identifier) identifier, operation, created_at, release, waits_for,
             CASE WHEN release IS NOT NULL THEN (spec -> 'release') - '{command,args,resources}'::text[] END AS command
        FROM revisions WHERE status = 'OPEN' ORDER BY identifier, revision
    ), candidates AS (
      SELECT identifier FROM deployments d
       WHERE NOT tombstone AND ${inFilter('d', scope, deploymentHiddenFrom)}
         AND (health <> 'Healthy' OR cron_job_results @> '[{"lastRun": {"state": "failed"}}]'
              OR cron_job_results @> '[{"state": "overdue"}]' OR drift <> '[]' OR warnings <> '[]')
      UNION
      SELECT identifier FROM deployment_requests q WHERE status = 'FAILURE' AND ${inFilter('q', scope)}
      UNION
      SELECT identifier FROM oldest_open
      UNION
      SELECT identifier FROM file_members WHERE cancelled_at IS NOT NULL
    )
    SELECT DISTINCT ON (q.identifier)
           q.identifier, q.namespace, q.type, q.status, q.dead_lettered AS "deadLettered",
           q.updated_at AS "updatedAt",
           d.health, d.health_reason AS "healthReason", d.health_since AS "healthSince", d.replicas,
           d.down_since AS "downSince", d.rollout_since AS "rolloutSince",
           d.ready_replicas AS "readyReplicas", o.operation, o.created_at AS "createdAt",
           o.waits_for AS "waitsFor", ${selectUnfinishedFile} AS "unfinishedFile",
           o.release, jsonb_strip_nulls(jsonb_build_object('release', o.command)) AS spec,
           coalesce(d.cron_job_results, '[]') AS jobs, d.drift, d.warnings, l.id AS "deadLetter"
      FROM candidates c
      JOIN deployment_requests q
        ON q.id = (SELECT request_id FROM identifiers x
                    WHERE x.identifier = c.identifier AND x.released_at IS NULL)
      LEFT JOIN deployments d
             ON d.identifier = c.identifier AND d.request_id = q.id::text AND NOT d.tombstone
      LEFT JOIN oldest_open o ON o.identifier = c.identifier
      LEFT JOIN dead_letters l
             ON q.status = 'FAILURE' AND l.identifier = q.identifier AND l.revision = q.revision
     WHERE ${inFilter('q', scope)}`;
  return rows.map((row) => ({
    request: row,
    deployment: row.health === null ? null : row,
    revisions: row.createdAt === null ? [] : [{ ...row, status: 'OPEN' }],
    deadLetter: row.deadLetter,
    unfinishedFile: row.unfinishedFile,
  }));
}
