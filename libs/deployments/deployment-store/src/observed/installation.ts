/** Which deployments are ours. Several installations of Windlass can use the same cluster. */
import type { Postgres } from '@windlass/postgres';
import { isKnownRequest, queryOne, selectShortName } from '@windlass/postgres/sql';
import { selectAdopter } from '../requests/adopted.ts';
import type { Holder, ObservedRevision, RevisionComparison } from './observed.ts';

export function findHolder(
  { prisma }: Postgres,
  namespace: string,
  name: string,
): Promise<Holder | null> {
  return queryOne<Holder>(prisma, holderStatement, namespace, name);
}

/** SQL: whether an object with this annotation is ours. Older objects have no annotation. */
export function isOurs(annotation: string): string {
  return `(${annotation}::text IS NULL OR ${annotation}::text = (SELECT id::text FROM installation WHERE singleton))`;
}

/**
 * Includes released identifiers, because their worker may write late. Identifiers in use come
 * first.
 */
const holderStatement = `
SELECT namespace, identifier, adopted,
       EXISTS (SELECT FROM deployments d
                WHERE d.identifier = x.identifier AND d.health = 'Degraded') AS "isDegraded"
  FROM identifiers x
 WHERE identifier = ANY(ARRAY[${selectAdopter('$1', '$2')}, $2, $2 || '.' || $1])
   AND namespace = $1 AND coalesce(adopted ->> 'name', ${selectShortName('identifier')}) = $2
 ORDER BY adopted IS NULL, released_at DESC NULLS FIRST
 LIMIT 1`;

/**
 * Compares an object's annotations with the records. Called for each observation, so it takes no
 * lock.
 */
export async function compareRevision(
  { prisma }: Postgres,
  { identifier, namespace, revision, installation, requestId }: ObservedRevision,
): Promise<RevisionComparison> {
  const values = [identifier, namespace, revision, installation, requestId];
  type Row = { readonly kind: RevisionComparison['kind']; readonly newest: bigint };
  const row = await queryOne<Row>(prisma, compareStatement, ...values);
  if (row?.kind === 'older') return { kind: row.kind, finishedRevision: Number(row.newest) };
  return { kind: row?.kind ?? 'expected' };
}

/** After an unadoption, the object is no longer ours to correct. */
const compareStatement = `
SELECT x.last_revision AS newest,
       CASE WHEN $5::text NOT IN ('', x.request_id::text) AND NOT ${isKnownRequest('$5::text')}
            THEN 'unknown'
            WHEN x.last_revision < $3::bigint THEN 'newer'
            WHEN x.last_revision > $3::bigint AND r.status = 'SUCCESS' AND r.operation <> 'UNADOPT'
            THEN 'older'
            ELSE 'expected' END AS kind
  FROM identifiers x
  JOIN revisions r ON r.identifier = x.identifier AND r.revision = x.last_revision
 WHERE x.identifier = $1 AND x.namespace = $2 AND ${isOurs('$4')}`;
