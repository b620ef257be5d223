/** Reads the queue of revisions without claiming one. */

import type { DeploymentSpec } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { fromJson, type Model, toInterval } from '@windlass/postgres/sql';

/**
 * Identifiers whose oldest open revision hasn't been touched for this time, longest first. Touched
 * means accepted, claimed or renewed. Also those whose delay or claim expired over a second ago:
 * by then, a message would have woken them.
 */
export async function findStalled(
  { prisma }: Postgres,
  idleMs: number,
  limit: number,
): Promise<readonly string[]> {
  const rows = await prisma.$queryRaw<Pick<Model.Revision, 'identifier'>[]>`
    WITH oldest AS (
      SELECT DISTINCT ON (identifier)
             identifier, created_at, greatest(claimed_until, not_before) AS due_at
        FROM revisions
       WHERE status = 'OPEN'
       ORDER BY identifier, revision
    )
    SELECT identifier FROM oldest
     WHERE coalesce(due_at, created_at) < now() - ${toInterval(idleMs)}
        OR due_at < now() - interval '1 second'
     ORDER BY coalesce(due_at, created_at), identifier
     LIMIT ${limit}`;
  return rows.map(({ identifier }) => identifier);
}

/** Finds the namespace of a deployment without claiming a revision. */
export async function findNamespace(
  { prisma }: Postgres,
  identifier: string,
): Promise<string | null> {
  const row = await prisma.identifier.findUnique({
    where: { identifier },
    select: { namespace: true },
  });
  return row?.namespace ?? null;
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
