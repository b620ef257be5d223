/** Reads the queue of revisions without leasing one. */

import type { DeploymentSpec } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { fromJson, sql, toInterval } from '@windlass/postgres/sql';
import { isInPreview } from '@windlass/team-store/sql';

/**
 * The oldest open revision of each deployment. It is due when the one before it has finished, and
 * its lease or the delay of its retry has expired. Postponing its first attempt doesn't change
 * `due_at`, so that the wait stays visible. OFFSET 0 keeps PostgreSQL from copying the expression
 * of `due_at` into the outer query, where it would be computed again.
 *
 * @param isSelected a condition on `identifier`
 */
const dueRevisions = (isSelected = sql`true`) => sql`
  SELECT * FROM (
    SELECT o.identifier, o.request_id, o.not_before,
           greatest(o.created_at, o.leased_until, CASE WHEN o.leases > 0 THEN o.not_before END,
                    (SELECT ended_at FROM revisions
                      WHERE identifier = o.identifier AND revision = o.revision - 1)) AS due_at
      FROM (SELECT DISTINCT ON (identifier)
                   identifier, revision, request_id, created_at, leases, leased_until, not_before
              FROM revisions WHERE status = 'OPEN' AND ${isSelected}
             ORDER BY identifier, revision) o
    OFFSET 0) oldest
   WHERE due_at <= now()`;

/** SQL: within this time, the deployment got a revision, or its lease or delay expired. */
const hasBecomeDue = (withinMs: number) => sql`
  identifier = ANY(ARRAY(
    SELECT identifier FROM revisions
     WHERE created_at BETWEEN now() - ${toInterval(withinMs)} AND now()
        OR greatest(leased_until, not_before) BETWEEN now() - ${toInterval(withinMs)} AND now()))`;

/** `key` is its identifier. */
type DueDeployment = { readonly key: string; readonly namespace: string };

/**
 * All deployments with a revision that can be leased now, the longest waiting first.
 *
 * @param withinMs only reads those that have become due within this time. The end of the previous
 *   revision doesn't count, because its worker publishes the next message.
 */
export function findDue(
  { hotPath }: Postgres,
  withinMs?: number,
): Promise<readonly DueDeployment[]> {
  const isSelected = withinMs === undefined ? sql`true` : hasBecomeDue(withinMs);
  return hotPath.$queryRaw<DueDeployment[]>`
    SELECT identifier AS key,
           (SELECT namespace FROM deployment_requests WHERE id = due.request_id) AS namespace
      FROM (${dueRevisions(isSelected)}) due
     WHERE coalesce(not_before <= now(), true)
     ORDER BY due_at, identifier`;
}

type StalledRevisions = {
  readonly count: number;
  /** How long the oldest one has been due. 0 if there is none. */
  readonly oldestMs: number;
};

/** Revisions outside previews that are due, but that no worker has leased. One per deployment. */
export async function readStalledRevisions({ hotPath }: Postgres): Promise<StalledRevisions> {
  const [row] = await hotPath.$queryRaw<[StalledRevisions]>`
    SELECT count(*)::int AS count,
           coalesce(extract(epoch FROM now() - min(due_at)) * 1000, 0)::float8 AS "oldestMs"
      FROM (${dueRevisions()}) due
     WHERE NOT ${isInPreview(sql`(SELECT namespace FROM deployment_requests WHERE id = due.request_id)`)}`;
  return row;
}

/** Null if there is no such revision. */
export async function findSpec(
  { prisma }: Postgres,
  identifier: string,
  revision: number,
): Promise<DeploymentSpec | null> {
  const where = { identifier_revision: { identifier, revision } };
  const row = await prisma.revision.findUnique({ where, select: { spec: true } });
  return row === null ? null : fromJson(row.spec);
}

/** The specs of a request's open revisions, and of the one applied last. None after its deletion. */
export function listCurrentSpecs(
  { prisma }: Postgres,
  identifier: string,
  requestId: string,
): Promise<readonly { readonly spec: DeploymentSpec }[]> {
  const isOfRequest = sql`identifier = ${identifier} AND request_id = ${requestId}`;
  return prisma.$queryRaw`
    SELECT spec FROM revisions
     WHERE ${isOfRequest} AND operation <> 'DELETE'
       AND (status = 'OPEN' OR revision = (
             SELECT max(revision) FROM revisions WHERE ${isOfRequest} AND status = 'SUCCESS'))`;
}
