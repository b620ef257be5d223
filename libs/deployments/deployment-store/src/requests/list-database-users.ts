/** Finds the deployments that depend on a database. */
import { qualifyName, shortName } from '@windlass/base';
import type { Postgres, Scope } from '@windlass/postgres';
import { inScope } from '@windlass/postgres/sql';

/** The sorted identifiers of the deployments in its namespace that name it in any variable. */
export async function listDatabaseUsers(
  { prisma }: Postgres,
  scope: Scope,
  { name, namespace }: { readonly name: string; readonly namespace: string },
): Promise<string[]> {
  const names = [shortName(name), qualifyName(shortName(name), namespace)];
  const rows = await prisma.$queryRaw<{ readonly identifier: string }[]>`
    SELECT q.identifier FROM request_records q
     WHERE q.namespace = ${namespace} AND ${inScope('q', scope)} AND q.type <> 'DELETE'
       AND jsonb_path_query_array(q.spec, '$.**.env.database.name') ?| ${names}
     ORDER BY 1`;
  return rows.map(({ identifier }) => identifier);
}
