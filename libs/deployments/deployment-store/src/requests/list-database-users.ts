/** Finds the deployments that depend on a database. */

import type { Postgres } from '@windlass/postgres';
import type { Scope } from '@windlass/team-model';
import { listNameForms } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';

/** The sorted identifiers of the deployments in its namespace that name it in any variable. */
export async function listDatabaseUsers(
  { prisma }: Postgres,
  scope: Scope,
  { name, namespace }: { readonly name: string; readonly namespace: string },
): Promise<string[]> {
  const names = listNameForms(name, namespace);
  const rows = await prisma.$queryRaw<{ readonly identifier: string }[]>`
    SELECT DISTINCT q.identifier FROM deployment_requests q
      -- The spec that runs, and those that wait. After a refusal, the newest one is neither.
      JOIN revisions r ON r.identifier = q.identifier AND r.request_id = q.id
       AND (r.status <> 'FAILURE' OR q.dead_lettered)
       AND r.revision >= (SELECT coalesce(max(revision), 0) FROM revisions
                           WHERE identifier = q.identifier AND status = 'SUCCESS')
     WHERE q.namespace = ${namespace} AND ${inScope('q', scope)} AND q.type <> 'DELETE'
       AND jsonb_path_query_array(r.spec, '$.**.env.database.name') ?| ${names}
     ORDER BY 1`;
  return rows.map(({ identifier }) => identifier);
}
