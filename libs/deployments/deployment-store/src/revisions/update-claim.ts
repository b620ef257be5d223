/** Renews a claim while its worker needs longer than a lease, or releases it for a retry. */
import type { Failure, Postgres } from '@windlass/postgres';
import { toSanitizedJson, truncateMessage } from '@windlass/postgres/sql';
import type { ClaimedRevision } from './revisions.ts';

/** False if the claim is lost. */
export async function renewClaim(
  { prisma }: Postgres,
  claim: ClaimedRevision,
  leaseMs: number,
): Promise<boolean> {
  const count = await prisma.$executeRawUnsafe(
    renewStatement,
    claim.identifier,
    claim.revision,
    claim.attempt,
    leaseMs,
  );
  return count > 0;
}

const renewStatement = `
UPDATE revisions
   SET claimed_until = now() + $4::double precision * interval '1 millisecond'
 WHERE identifier = $1 AND revision = $2 AND claims = $3 AND status = 'OPEN'
   AND claimed_by IS NOT NULL`;

/** Opens the revision again, with this delay. False if the claim is lost. */
export async function releaseRevision(
  { prisma }: Postgres,
  claim: ClaimedRevision,
  error: Failure | null,
  delayMs: number,
  counts: boolean,
): Promise<boolean> {
  const count = await prisma.$executeRawUnsafe(
    releaseStatement,
    claim.identifier,
    claim.revision,
    claim.attempt,
    delayMs,
    toSanitizedJson(error ? { code: error.code, message: truncateMessage(error.message) } : {}),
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
