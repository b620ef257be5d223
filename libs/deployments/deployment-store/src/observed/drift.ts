/** Selects the deployments whose other objects are checked, and stores the results. */
import {
  type CronJobStatus,
  type DeploymentSpec,
  type Drift,
  dependentRows,
  goneHealths,
  listOperations,
  type Warning,
} from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { fromJson, type Model, sql, toSanitizedJson } from '@windlass/postgres/sql';
import type { LeasedRevision } from '../revisions/revisions.ts';
import { changedData } from './deployment-row.ts';

type OpenRevision = Pick<LeasedRevision, 'revision' | 'spec'>;
type Checked = Pick<LeasedRevision, 'identifier' | 'request' | 'revision'> & {
  /** The oldest open revision, if a periodic check has found one. */
  readonly open?: OpenRevision | null;
};
/**
 * `revision` is the last one that has finished, and `spec` is the one that was applied last. If none
 * was applied, `appliedRevision` is 0, and `spec` is null.
 */
export type DriftCandidate = Required<Checked> &
  Pick<LeasedRevision, 'namespace' | 'userId' | 'adopted' | 'installation' | 'uid'> & {
    readonly spec: DeploymentSpec | null;
    readonly appliedRevision: number;
    readonly drift: readonly Drift[];
    readonly warnings: readonly Warning[];
    readonly cronJobResults: readonly CronJobStatus[] | null;
  };

/**
 * An open adoption or removal changes who owns the objects, so its deployment is left out. The
 * cluster has a later revision than the applied one if that revision has stopped halfway.
 */
const candidates = sql`
  deployments d
  JOIN identifiers x ON x.identifier = d.identifier AND x.request_id::text = d.request_id
  JOIN deployment_requests q ON q.id = x.request_id
  LEFT JOIN LATERAL (SELECT spec, revision FROM revisions r
                      WHERE r.identifier = d.identifier AND r.request_id = q.id AND r.status = 'SUCCESS'
                      ORDER BY r.revision DESC
                      LIMIT 1) a ON true
  LEFT JOIN LATERAL (SELECT spec, revision, operation FROM revisions r
                      WHERE q.status = 'CREATED' AND r.identifier = d.identifier AND r.status = 'OPEN'
                      ORDER BY r.revision
                      LIMIT 1) o ON true
  WHERE NOT d.tombstone AND d.health <> ALL(${goneHealths})
    AND (o.operation IS NULL OR o.operation = ANY(${listOperations('appliesSpec')}))
    AND (d.drift <> '[]' OR d.warnings <> '[]' OR d.cron_job_results IS NOT NULL
         OR d.revision > coalesce(a.revision, 0)
         OR a.spec ?| ${dependentRows.map(({ field }) => field)}
         OR a.spec::text ~ '(Ref|database|locks|volumes|imagePullSecrets|serviceAccountName)":')`;

export async function listDriftNamespaces({ prisma }: Postgres): Promise<readonly string[]> {
  const rows = await prisma.$queryRaw<
    { namespace: string }[]
  >`SELECT DISTINCT namespace FROM deployments WHERE NOT tombstone`;
  return rows.map(({ namespace }) => namespace);
}

export async function listDriftCandidates(
  { prisma }: Postgres,
  namespace: string,
): Promise<DriftCandidate[]> {
  type Row = Omit<DriftCandidate, 'warnings'> & Pick<Model.Deployment, 'warnings'>;
  const rows = await prisma.$queryRaw<Row[]>`
    SELECT d.identifier, d.namespace, d.user_id AS "userId", d.request_id AS request, d.uid, d.drift,
           x.adopted, coalesce(o.revision - 1, x.last_revision)::int AS revision, a.spec,
           coalesce(a.revision, 0)::int AS "appliedRevision", d.cron_job_results AS "cronJobResults",
           CASE WHEN o.revision IS NOT NULL
                THEN jsonb_build_object('revision', o.revision, 'spec', o.spec) END AS open,
           d.warnings, (SELECT id FROM installation WHERE singleton) AS installation
      FROM ${candidates} AND d.namespace = ${namespace}`;
  return rows.map((row) => ({ ...row, warnings: fromJson<Warning[]>(row.warnings) }));
}

/**
 * Saves the result of a check for drift. True if it differs from the stored one.
 *
 * `written` updates the deployment's row, and the INSERT writes activity for the row that it
 * returns. The result is dropped if a worker has leased a later revision since, because the check
 * may have seen a part of that revision. The exception is the open revision that the check knew of,
 * as long as it waits for its next attempt: the attempt that finishes it replaces this result.
 *
 * If a healthy deployment gains its first drift or loses its last, the health that users see
 * changes, so `health_since` starts again. It also starts again for a warning about another field,
 * but not for new wording.
 */
export async function recordDrift(
  { prisma }: Postgres,
  { identifier, request, revision, open }: Checked,
  drift: readonly Drift[],
  warnings: readonly Warning[],
): Promise<boolean> {
  const json = sql`${toSanitizedJson(drift)}::jsonb`;
  const warned = sql`${toSanitizedJson(warnings)}::jsonb`;
  const warnsAboutOtherFields = sql`
    jsonb_path_query_array(warnings, '$[*].field') <> jsonb_path_query_array(${warned}, '$[*].field')`;
  const count = await prisma.$executeRaw`
    WITH written AS (
      UPDATE deployments
         SET drift = ${json}, warnings = ${warned},
             health_since = CASE WHEN health = 'Healthy' AND '[]' IN (drift, ${json})
                                  AND (drift <> ${json} OR ${warnsAboutOtherFields})
                                 THEN now() ELSE health_since END
       WHERE identifier = ${identifier} AND request_id = ${request} AND NOT tombstone
         AND (drift <> ${json} OR warnings <> ${warned})
         AND NOT EXISTS (SELECT FROM revisions r
                          WHERE r.identifier = ${identifier} AND r.revision > ${revision} AND r.leases > 0
                            AND NOT (r.revision = ${open?.revision ?? 0} AND r.status = 'OPEN'
                                     AND r.leased_by IS NULL))
      RETURNING *
    )
    INSERT INTO activity (user_id, namespace, identifier, request_id, type, data)
    SELECT user_id, namespace, identifier, request_id::uuid, 'deployment.changed', ${changedData}
      FROM written w`;
  return count > 0;
}

/** The warnings that `recordDrift` has stored for the deployment of this request. */
export async function readLastingWarnings(
  { prisma }: Postgres,
  identifier: string,
  requestId: string,
): Promise<readonly Warning[]> {
  const query = { where: { identifier, requestId }, select: { warnings: true } };
  const row = await prisma.deployment.findFirst(query);
  return fromJson<Warning[]>(row?.warnings ?? []);
}

/** Null: it has no jobs any more. */
export async function recordCronJobResults(
  { prisma }: Postgres,
  { identifier, request }: Checked,
  results: readonly CronJobStatus[] | null,
): Promise<void> {
  const json = results === null ? null : toSanitizedJson(results);
  await prisma.$executeRaw`
    UPDATE deployments SET cron_job_results = ${json}::jsonb
     WHERE identifier = ${identifier} AND request_id = ${request}
       AND cron_job_results IS DISTINCT FROM ${json}::jsonb`;
}
