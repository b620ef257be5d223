/** Queries on the deployments and databases of previews. Read next: previews.ts. */
import type { Postgres } from '@windlass/postgres';
import { type Queryable, type Sql, sql } from '@windlass/postgres/sql';
import { deleteDependents } from './journal/prune-deleted.ts';

export type PreviewIngress = {
  readonly namespace: string;
  readonly host: string;
  readonly path: string;
};

/** The applied Ingresses in these namespaces. Those with the shortest path come first. */
export function listIngresses(
  { prisma }: Postgres,
  namespaces: readonly string[],
): Promise<readonly PreviewIngress[]> {
  return prisma.$queryRaw`
    SELECT x.namespace, r.host, r.path
      FROM identifiers x, LATERAL (
        SELECT spec #>> '{ingress,host}' AS host, coalesce(spec #>> '{ingress,path}', '/') AS path
          FROM revisions
         WHERE identifier = x.identifier AND request_id = x.request_id AND status = 'SUCCESS'
         ORDER BY revision DESC
         LIMIT 1) r
     WHERE x.namespace = ANY(${namespaces}::text[]) AND x.released_at IS NULL AND r.host IS NOT NULL
     ORDER BY length(r.path), x.identifier`;
}

/** The names of the previews that these namespaces are lent to, by namespace. */
export async function readPreviewNames(
  tx: Queryable,
  namespaces: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const rows = await tx.$queryRaw<{ readonly namespace: string; readonly name: string }[]>`
    SELECT namespace, name FROM previews
     WHERE namespace = ANY(${namespaces}::text[]) AND name IS NOT NULL`;
  return new Map(rows.map(({ namespace, name }) => [namespace, name]));
}

/** Whether the namespace is lent to a preview whose cron jobs must not run. */
export async function areJobsSuspended(tx: Queryable, namespace: string): Promise<boolean> {
  const rows = await tx.$queryRaw<unknown[]>`
    SELECT id FROM previews
     WHERE namespace = ${namespace} AND id IS NOT NULL AND jobs_run_for IS DISTINCT FROM id`;
  return rows.length > 0;
}

/** Applies to all later changes in the preview. It only writes, and locks the row, for a new choice. */
export async function setJobsRunning(
  tx: Queryable,
  id: string,
  areRunning: boolean,
): Promise<void> {
  await tx.$executeRaw`
    UPDATE previews SET jobs_run_for = CASE WHEN ${areRunning} THEN id END
     WHERE id = ${id} AND (jobs_run_for IS NOT DISTINCT FROM id) <> ${areRunning}`;
}

/** SQL: the IDs of all requests and databases of a namespace, including deleted ones. */
export function selectRecordIds(namespace: Sql): Sql {
  return sql`ARRAY(SELECT id FROM deployment_requests WHERE namespace = ${namespace}
                   UNION ALL SELECT id FROM databases WHERE namespace = ${namespace})`;
}

/**
 * Deletes the history of a closing preview's deleted deployments and databases. Revisions contain
 * files and variables, which the next preview could otherwise read under the same names.
 *
 * Records from before the lending stay. So does each identifier: its revision numbers must keep
 * growing, or a paused worker's lease could match a revision of the next preview.
 */
export async function deleteHistory(tx: Queryable, previewId: string | null): Promise<void> {
  await tx.$executeRaw`
    WITH preview AS MATERIALIZED (
      SELECT namespace, earlier_ids FROM previews
       WHERE id = ${previewId}::uuid AND state = 'closing' FOR UPDATE
    ), old_requests AS (
      DELETE FROM deployment_requests q USING preview p, identifiers x
       WHERE q.namespace = p.namespace AND q.id <> ALL(p.earlier_ids)
         AND x.identifier = q.identifier AND (x.request_id <> q.id OR x.released_at IS NOT NULL)
      RETURNING q.id, q.identifier
    ), old_databases AS (
      DELETE FROM databases d USING preview p
       WHERE d.namespace = p.namespace AND d.id <> ALL(p.earlier_ids) AND d.status = 'gone'
      RETURNING d.id
    ), ${deleteDependents}
    SELECT`;
}
