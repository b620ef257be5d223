/** Extends a claim while its worker needs longer than a lease. */
import type { Postgres } from '@windlass/postgres';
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
