/** Releases a claim after a transient error. */
import type { Failure, Postgres } from '@windlass/postgres';
import { toSanitizedJson, truncateMessage } from '@windlass/postgres/sql';
import type { ClaimedRevision } from './revisions.ts';

/** Opens the revision again, with this delay. False if the claim is lost. */
export async function releaseRevision(
  { prisma }: Postgres,
  claim: ClaimedRevision,
  error: Failure,
  delayMs: number,
  counts: boolean,
): Promise<boolean> {
  const count = await prisma.$executeRawUnsafe(
    releaseStatement,
    claim.identifier,
    claim.revision,
    claim.attempt,
    delayMs,
    toSanitizedJson({ code: error.code, message: truncateMessage(error.message) }),
    counts,
  );
  return count > 0;
}

const releaseStatement = `
UPDATE revisions
   SET claimed_by = NULL, claimed_until = NULL, attempts = attempts - CASE WHEN $6 THEN 0 ELSE 1 END,
       not_before = now() + $4::double precision * interval '1 millisecond',
       error_code = $5::jsonb ->> 'code', error_message = $5::jsonb ->> 'message'
 WHERE identifier = $1 AND revision = $2 AND claims = $3 AND status = 'OPEN'
   AND claimed_by IS NOT NULL`;
