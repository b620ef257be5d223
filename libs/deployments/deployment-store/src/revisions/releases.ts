/** Reads and writes the release of a revision. Deployments without one don't need these queries. */
import { required } from '@windlass/base';
import type { ReleaseRecord, ReleaseState } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { queryOne, toSanitizedJson } from '@windlass/postgres/sql';
import type { ClaimedRevision } from './revisions.ts';

export async function readRelease({ prisma }: Postgres, { identifier, revision }: ClaimedRevision) {
  type Row = ReleaseState & { readonly isOpen: boolean };
  return required(await queryOne<Row>(prisma, readStatement, identifier, revision), 'the revision');
}

const readStatement = `
SELECT r.release AS record, r.status = 'OPEN' AS "isOpen",
       (extract(epoch FROM now()) * 1000)::float8 AS "nowMs",
       (SELECT jsonb_build_object('revision', s.revision, 'operation', s.operation) FROM revisions s
         WHERE s.identifier = $1 AND s.revision > $2 AND s.status = 'OPEN'
           AND s.operation IN ('ROLLBACK', 'DELETE', 'UNADOPT')
         ORDER BY s.revision
         LIMIT 1) AS "stoppedBy"
  FROM revisions r
 WHERE r.identifier = $1 AND r.revision = $2`;

export async function recordRelease(
  { prisma }: Postgres,
  { identifier, revision, attempt }: ClaimedRevision,
  record: ReleaseRecord,
): Promise<boolean> {
  const values = [identifier, revision, attempt, toSanitizedJson(record)];
  return (await prisma.$executeRawUnsafe(recordStatement, ...values)) > 0;
}

const recordStatement = `
UPDATE revisions SET release = $4::jsonb
 WHERE identifier = $1 AND revision = $2 AND claims = $3 AND status = 'OPEN'
   AND claimed_by IS NOT NULL`;
