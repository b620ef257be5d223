/** Preselects the deployments that may use a database. The model decides which of them do. */
import type { Postgres } from '@windlass/postgres';
import type { Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';

/**
 * The identifiers of the deployments whose applied spec, or a newer one, contains the name of a
 * resource. Unhealthy ones come first. Only those are searched in other namespaces, because an admin
 * would otherwise read every spec of the installation.
 */
export async function listMentioning(
  { prisma }: Postgres,
  scope: Scope,
  { resourceName, namespace }: { readonly resourceName: string; readonly namespace: string },
  limit: number,
): Promise<string[]> {
  const rows = await prisma.$queryRaw<{ readonly identifier: string }[]>`
    WITH searched AS MATERIALIZED (
      SELECT q.id, q.identifier, d.identifier IS NOT NULL OR q.status = 'FAILURE' AS is_unhealthy
        FROM deployment_requests q
        JOIN identifiers x ON x.identifier = q.identifier AND x.request_id = q.id AND x.released_at IS NULL
        LEFT JOIN deployments d ON d.identifier = q.identifier AND NOT d.tombstone AND d.health <> 'Healthy'
       WHERE ${inScope('q', scope)} AND q.type <> 'DELETE'
         AND (q.namespace = ${namespace} OR d.identifier IS NOT NULL OR q.status = 'FAILURE')
    )
    SELECT s.identifier FROM searched s,
           LATERAL (SELECT FROM revisions r
                     WHERE r.identifier = s.identifier AND r.request_id = s.id
                       AND r.revision >= (SELECT coalesce(max(revision), 0) FROM revisions
                                           WHERE identifier = s.identifier AND status = 'SUCCESS')
                       AND strpos(r.spec::text, ${resourceName}) > 0
                     LIMIT 1) mention
     ORDER BY s.is_unhealthy DESC, s.identifier
     LIMIT ${limit}`;
  return rows.map(({ identifier }) => identifier);
}
