/**
 * The schedule of the checks that workers share. A row of `periodic_checks` means that no worker
 * needs to run the check before `due_at`, and a check without a row is due.
 *
 *     due ──leaseCheck──▶ leased ──postponeCheck──▶ postponed ──due_at passes──▶ due
 *                            └──────────────due_at passes (the lease expires)──────▲
 *
 * A lease has no owner and no fencing token, because a second run of a check does no harm.
 * Read next: apps/worker/src/sync/share-checks.ts.
 */
import type { Postgres } from './connect.ts';
import { toInterval } from './query.ts';

export const periodicChecks = { findPostponedChecks, leaseCheck, postponeCheck };

/**
 * Returns the names of the checks that are leased or postponed. First deletes the rows of the
 * checks that are due, so that `leaseCheck` can insert them again.
 *
 * @param delayMsMax a row that is due even later is deleted too: it comes from an earlier setting,
 *   or from a wrong clock
 */
async function findPostponedChecks(
  { prisma }: Postgres,
  delayMsMax: number,
): Promise<ReadonlySet<string>> {
  await prisma.$executeRaw`
    DELETE FROM periodic_checks WHERE due_at NOT BETWEEN now() AND now() + ${toInterval(delayMsMax)}`;
  const rows = await prisma.periodicCheck.findMany();
  return new Set(rows.map(({ name }) => name));
}

/** Keeps other workers from starting the check for `leaseMs`. False if another one was faster. */
async function leaseCheck({ prisma }: Postgres, name: string, leaseMs: number): Promise<boolean> {
  const insertedRows = await prisma.$executeRaw`
    INSERT INTO periodic_checks (name, due_at) VALUES (${name}, now() + ${toInterval(leaseMs)})
        ON CONFLICT DO NOTHING`;
  return insertedRows > 0;
}

/** Sets when the check is due again. Also works if the lease has expired, and its row is gone. */
async function postponeCheck({ prisma }: Postgres, name: string, delayMs: number): Promise<void> {
  await prisma.$executeRaw`
    INSERT INTO periodic_checks (name, due_at) VALUES (${name}, now() + ${toInterval(delayMs)})
        ON CONFLICT (name) DO UPDATE SET due_at = excluded.due_at`;
}
