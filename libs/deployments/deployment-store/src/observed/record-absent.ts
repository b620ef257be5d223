/** Records that the cluster doesn't have an object any more. */
import { assert } from '@windlass/base';
import { namespaceDeletedReason } from '@windlass/kube-model';
import type { Postgres } from '@windlass/postgres';
import { holderColumns, listReadingColumns, writeNewer } from './deployment-row.ts';

/**
 * Records that a list at this resource version didn't contain the object. True if the row changed.
 *
 * `written` inserts or updates the deployment's row, which is the only row that it locks for
 * writing. If the request is a deletion, the row becomes a tombstone. Otherwise, the deployment
 * should still exist, and the row stays, as Missing. Either way it keeps the list's resource
 * version, so that `writeNewer` rejects an older observation that would restore it. Its values come
 * from the newest revision, so that the result doesn't depend on earlier observations. `announced`
 * reads the row that `written` returns, and writes activity if users see a difference.
 */
export async function recordAbsent(
  { prisma }: Postgres,
  namespace: string,
  identifier: string,
  resourceVersion: string,
  isNamespaceDeleted = false,
): Promise<boolean> {
  assert(/^\d{1,20}$/.test(resourceVersion), 'a resource version is a whole number');
  const reason = isNamespaceDeleted ? namespaceDeletedReason : 'NotFound';
  const rows = await prisma.$queryRaw<unknown[]>`
    WITH written AS (
      INSERT INTO deployments AS d (${listReadingColumns()}, ${holderColumns})
      SELECT x.identifier, x.namespace, x.request_id::text, '', 0, 0, 0, r.spec ->> 'image',
             x.replicas, 0, 0, 0, coalesce((r.spec ->> 'paused')::boolean, false), 'Missing',
             ${reason}::text,
             'The cluster has no Deployment with this name and the labels of Windlass.', '[]', '{}',
             '[]',
             NULL, NULL, NULL, NULL, ${resourceVersion}::numeric(20, 0),
             ${resourceVersion}::numeric(20, 0), q.created_at,
             x.user_id, x.first_revision, q.type = 'DELETE',
             CASE WHEN q.type = 'DELETE' THEN '0' ELSE pg_current_xact_id() END, NULL, NULL
        FROM identifiers x
        JOIN deployment_requests q ON q.id = x.request_id
        JOIN revisions r ON r.identifier = x.identifier AND r.revision = x.last_revision
       WHERE x.identifier = ${identifier} AND x.namespace = ${namespace} AND x.released_at IS NULL
      ${writeNewer}
      RETURNING d.namespace, d.identifier, d.user_id, d.replicas, d.tombstone,
                d.shown_txid = pg_current_xact_id() AS shown
    ), announced AS (
      INSERT INTO activity (user_id, namespace, identifier, request_id, type, data)
      SELECT w.user_id, w.namespace, w.identifier, x.request_id,
             CASE WHEN w.tombstone THEN 'deployment.deleted' ELSE 'deployment.changed' END,
             CASE WHEN w.tombstone THEN '{}' ELSE
               jsonb_build_object('health', 'Missing', 'reason', ${reason}::text, 'revision', 0,
                                  'replicas', w.replicas, 'readyReplicas', 0) END
        FROM written w JOIN identifiers x ON x.identifier = w.identifier
       WHERE w.shown
    )
    SELECT identifier FROM written`;
  return rows.length > 0;
}
