/** Reads and writes the release of a revision. Deployments without one don't need these queries. */
import { required } from '@windlass/base';
import {
  listOperations,
  type ReleaseCommandRecord,
  type ReleaseCommandState,
} from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { toSanitizedJson } from '@windlass/postgres/sql';
import type { LeasedRevision } from './revisions.ts';

type StoredReleaseCommand = ReleaseCommandState & {
  /** False if the revision has finished. */
  readonly isOpen: boolean;
};

export async function readReleaseCommand(
  { prisma }: Postgres,
  { identifier, revision }: LeasedRevision,
): Promise<StoredReleaseCommand> {
  const [row] = await prisma.$queryRaw<StoredReleaseCommand[]>`
    SELECT r.release AS record, r.status = 'OPEN' AS "isOpen",
           (extract(epoch FROM now()) * 1000)::float8 AS "nowMs",
           (SELECT jsonb_build_object('revision', s.revision, 'operation', s.operation) FROM revisions s
             WHERE s.identifier = ${identifier} AND s.revision > ${revision} AND s.status = 'OPEN'
               AND s.operation = ANY(${listOperations('stopsRelease')})
             ORDER BY s.revision
             LIMIT 1) AS "stoppedBy"
      FROM revisions r
     WHERE r.identifier = ${identifier} AND r.revision = ${revision}`;
  return required(row, 'the revision');
}

/** False if the lease is lost. */
export async function recordReleaseCommand(
  { prisma }: Postgres,
  { identifier, revision, attempt }: LeasedRevision,
  record: ReleaseCommandRecord,
): Promise<boolean> {
  const { count } = await prisma.revision.updateMany({
    where: { identifier, revision, leases: attempt, status: 'OPEN', leasedBy: { not: null } },
    data: { release: JSON.parse(toSanitizedJson(record)) },
  });
  return count > 0;
}
