/** Ends the wait of a revision. Each step checks again under the request's lock that it still waits. */
import type { DeploymentEntry, DeploymentSpec, RevisionError } from '@windlass/deployment-model';
import type { RevisionCode } from '@windlass/deployment-model/revision-codes';
import type { Postgres } from '@windlass/postgres';
import { type Queryable, retryRaces } from '@windlass/postgres/sql';
import { reserveAddresses } from '../requests/addresses.ts';
import { failRevision } from '../revisions/finish-revision.ts';

/** `skipped`: it no longer waits for this file, or the step isn't possible yet. Check it again. */
export type WaitingOutcome = 'started' | 'failed' | 'skipped';

type WaitingRow = {
  readonly spec: DeploymentSpec;
  readonly leases: number;
  readonly isNewest: boolean;
  readonly isOldestOpen: boolean;
};

/** Puts the revision into the workers' queue. A host that was handed over is only reserved now. */
export function startWaiting(
  { prisma }: Postgres,
  file: string,
  entry: DeploymentEntry,
): Promise<WaitingOutcome> {
  const start = async (tx: Queryable): Promise<WaitingOutcome> => {
    const row = await lockWaiting(tx, file, entry);
    if (row === null || !row.isNewest) return 'skipped';
    const taken = await reserveAddresses(tx, { userId: null }, entry.request, row.spec);
    if (taken !== null) {
      const code: RevisionCode = 'address-taken';
      const message = `The address ${taken.address} belongs to another deployment. Choose another host or path.`;
      return fail(tx, entry, row, { code, message });
    }
    // The sweeper finds a lease that has just expired.
    await tx.$executeRaw`
      UPDATE revisions SET waits_for = NULL, leased_until = now()
       WHERE identifier = ${entry.name} AND revision = ${entry.revision}`;
    return 'started';
  };
  return retryRaces(() => prisma.$transaction(start));
}

export function failWaiting(
  { prisma }: Postgres,
  file: string,
  entry: DeploymentEntry,
  error: RevisionError,
): Promise<WaitingOutcome> {
  const finish = async (tx: Queryable): Promise<WaitingOutcome> => {
    const row = await lockWaiting(tx, file, entry);
    return row === null ? 'skipped' : fail(tx, entry, row, error);
  };
  return retryRaces(() => prisma.$transaction(finish));
}

async function fail(
  tx: Queryable,
  { name: identifier, namespace, request, revision }: DeploymentEntry,
  { leases, isNewest, isOldestOpen }: WaitingRow,
  error: RevisionError,
): Promise<WaitingOutcome> {
  // The revisions of a request must finish in order.
  if (!isOldestOpen) return 'skipped';
  const lease = { identifier, namespace, request, revision, attempt: leases };
  await failRevision(tx, { lease, outcome: { kind: 'failure', error, isDeadLetter: false } });
  if (isNewest) return 'failed';
  // The request only shows its newest revision, so nothing else would report this one.
  await tx.$executeRaw`
    UPDATE file_members SET cancelled_at = now() WHERE identifier = ${identifier} AND revision = ${revision}`;
  return 'failed';
}

/** Locking and reading are separate statements, for the same reason as in `lockRequest`. */
async function lockWaiting(
  tx: Queryable,
  file: string,
  { name, request, revision }: DeploymentEntry,
): Promise<WaitingRow | null> {
  await tx.$executeRaw`SELECT FROM deployment_requests WHERE id = ${request} FOR NO KEY UPDATE`;
  const [row] = await tx.$queryRaw<WaitingRow[]>`
    SELECT r.spec, r.leases, q.revision = r.revision AS "isNewest",
           NOT EXISTS (SELECT FROM revisions
                        WHERE identifier = ${name} AND status = 'OPEN' AND revision < ${revision}) AS "isOldestOpen"
      FROM revisions r JOIN deployment_requests q ON q.id = r.request_id
     WHERE r.identifier = ${name} AND r.revision = ${revision} AND r.status = 'OPEN'
       AND r.waits_for ->> 'file' = ${file}`;
  return row ?? null;
}
