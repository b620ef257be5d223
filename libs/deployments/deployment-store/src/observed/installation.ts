/** Which deployments are ours. Several installations of Windlass can use the same cluster. */

import type { Postgres } from '@windlass/postgres';
import { isKnownRequest, type Sql, sql } from '@windlass/postgres/sql';
import { selectShortName } from '@windlass/team-store/sql';
import { selectAdopter } from '../requests/adopted.ts';
import type { Holder, ObservedRevision, RevisionComparison } from './observed.ts';

/**
 * The deployment that manages the Deployment with this name, or that created it and was deleted
 * since. Null if there is none: other installations may use the same cluster.
 */
export async function findHolder(
  { hotPath }: Postgres,
  namespace: string,
  name: string,
): Promise<Holder | null> {
  // Includes released identifiers, because their worker may write late. Identifiers in use come
  // first.
  const [holder] = await hotPath.$queryRaw<Holder[]>`
    SELECT namespace, identifier, adopted,
           EXISTS (SELECT FROM deployments d
                    WHERE d.identifier = x.identifier AND d.health = 'Degraded') AS "isDegraded"
      FROM identifiers x
     WHERE identifier = ANY(ARRAY[${selectAdopter(sql`${namespace}`, sql`${name}`)}, ${name},
             ${name} || '.' || ${namespace}])
       AND namespace = ${namespace}
       AND coalesce(adopted ->> 'name', ${selectShortName(sql`identifier`)}) = ${name}
     ORDER BY adopted IS NULL, released_at DESC NULLS FIRST
     LIMIT 1`;
  return holder ?? null;
}

/** SQL: whether an object with this annotation is ours. A user may have removed it. */
export function isOurs(annotation: Sql): Sql {
  return sql`(${annotation}::text IS NULL OR ${annotation}::text = (SELECT id::text FROM installation WHERE singleton))`;
}

/**
 * A revision is written to the cluster before it finishes. So only an observation made after this
 * call can confirm that the object is `older`.
 */
export async function compareRevision(
  { hotPath }: Postgres,
  { identifier, namespace, revision, installation, requestId }: ObservedRevision,
): Promise<RevisionComparison> {
  type Row = { readonly kind: RevisionComparison['kind']; readonly newest: bigint };
  // After an unadoption, the object is no longer ours to correct.
  const [row] = await hotPath.$queryRaw<Row[]>`
    SELECT x.last_revision AS newest,
           CASE WHEN ${requestId}::text NOT IN ('', x.request_id::text)
           AND NOT ${isKnownRequest(sql`${requestId}::text`)}
                THEN 'unknown'
                WHEN x.last_revision < ${revision}::bigint THEN 'newer'
                WHEN x.last_revision > ${revision}::bigint AND r.status = 'SUCCESS'
                AND r.operation <> 'UNADOPT'
                THEN 'older'
                ELSE 'expected' END AS kind
      FROM identifiers x
      JOIN revisions r ON r.identifier = x.identifier AND r.revision = x.last_revision
     WHERE x.identifier = ${identifier} AND x.namespace = ${namespace} AND ${isOurs(sql`${installation}`)}`;
  if (row?.kind === 'older') return { kind: row.kind, finishedRevision: Number(row.newest) };
  return { kind: row?.kind ?? 'expected' };
}
