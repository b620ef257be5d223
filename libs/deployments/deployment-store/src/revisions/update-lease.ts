/** Renews a lease while its worker needs more time, or gives the lease up for a retry. */

import type { RevisionError, Warning } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { sql, toInterval, toSanitizedJson } from '@windlass/postgres/sql';
import { toErrorColumns } from '../requests/records.ts';
import type { LeasedRevision } from './revisions.ts';

/** Extends the lease. False if the lease is lost. */
export async function renewLease(
  { prisma }: Postgres,
  lease: LeasedRevision,
  leaseMs: number,
): Promise<boolean> {
  const count = await prisma.$executeRaw`
    UPDATE revisions
       SET leased_until = now() + ${toInterval(leaseMs)}
     WHERE ${isLeased(lease)}`;
  return count > 0;
}

/**
 * Gives up the lease, and makes the revision due again after this delay: after a transient error,
 * or to wait for the cluster. False if the lease is lost.
 *
 * @param counts whether this was an attempt. If not, the attempt that the lease added is taken
 *   back.
 */
export async function requeueRevision(
  { prisma }: Postgres,
  lease: LeasedRevision,
  error: RevisionError | null,
  delayMs: number,
  counts: boolean,
): Promise<boolean> {
  const columns = toSanitizedJson(toErrorColumns(error));
  const count = await prisma.$executeRaw`
    UPDATE revisions
       SET leased_by = NULL, leased_until = NULL, attempts = attempts - ${counts ? 0 : 1},
           not_before = now() + ${toInterval(delayMs)},
           (error_code, error_message, error_facts) = (
             SELECT * FROM jsonb_to_record(${columns}::jsonb)
                        AS e(error_code text, error_message text, error_facts jsonb))
     WHERE ${isLeased(lease)}`;
  return count > 0;
}

/**
 * Adds the warnings that the revision doesn't have yet. Those of earlier attempts stay, because the
 * writes of those attempts may have removed the cause. The wording doesn't make a warning new.
 */
export async function addWarnings(
  { prisma }: Postgres,
  lease: LeasedRevision,
  all: readonly Warning[],
): Promise<void> {
  await prisma.$executeRaw`
    UPDATE revisions SET warnings = warnings || (
      SELECT coalesce(jsonb_agg(w), '[]') FROM jsonb_array_elements(${toSanitizedJson(all)}::jsonb) w
       WHERE NOT warnings @> jsonb_build_array(w - 'message'))
     WHERE ${isLeased(lease)}`;
}

/** Delays a deployment's next attempt, unless it is running or already delayed. */
export async function postpone(
  { prisma }: Postgres,
  identifier: string,
  delayMs: number,
): Promise<void> {
  await prisma.$executeRaw`
    UPDATE revisions SET not_before = now() + ${toInterval(delayMs)}
     WHERE identifier = ${identifier} AND status = 'OPEN'
       AND revision = (SELECT min(revision) FROM revisions
                        WHERE identifier = ${identifier} AND status = 'OPEN')
       AND coalesce(greatest(leased_until, not_before) <= now(), true)`;
}

/**
 * SQL: the worker's lease is still the newest one. It may have expired, as long as no other worker
 * has leased the revision.
 */
const isLeased = ({ identifier, revision, attempt }: LeasedRevision) => sql`
  identifier = ${identifier} AND revision = ${revision} AND leases = ${attempt}
  AND status = 'OPEN' AND leased_by IS NOT NULL`;
