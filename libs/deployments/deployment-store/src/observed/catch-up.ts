/**
 * Updates the records of a deployment whose object is newer, because PostgreSQL has lost revisions.
 * Fails the open revisions, which are based on an outdated spec, and adopts the live state as the
 * next revision.
 */
import { isDeleted, Operation, RequestType, restoreDatabases } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { catchUpActions, type Queryable, retryRaces, sql } from '@windlass/postgres/sql';
import { reserveAddresses } from '../requests/addresses.ts';
import { replaceAdopted } from '../requests/adopted.ts';
import { lockRequest } from '../requests/locked-request.ts';
import { openRevision } from '../requests/open-revision.ts';
import type { RequestRecord } from '../requests/requests.ts';
import { auditFailedRevisions } from '../revisions/audit-failed.ts';
import type { NewerObject } from './observed.ts';
import { system } from './reopen-revision.ts';

/**
 * Saves the live state as a new revision. False if the records are current, or the lease is lost.
 */
export function catchUp({ prisma }: Postgres, newer: NewerObject): Promise<boolean> {
  return retryRaces(() => prisma.$transaction((client) => recordNewer(client, newer)));
}

async function recordNewer(client: Queryable, newer: NewerObject): Promise<boolean> {
  const { identifier, revision, uid, podHash } = newer;
  const everything = { userId: null };
  const locked = await lockRequest(client, everything, { identifier });
  if (locked?.record.id !== newer.requestId) return false;
  const { record } = locked;
  const { spec: base, adopted } = locked.current;
  if (!(await isBehind(client, record, newer))) return false;
  const spec = restoreDatabases(newer.spec, base);
  // The Ingress already exists in the cluster. So the catch-up continues even if the records assign
  // its address to another deployment.
  await reserveAddresses(client, everything, record.id, spec);
  await failOpenRevisions(client, newer);
  if (adopted !== null) await replaceAdopted(client, identifier, { ...adopted, uid, podHash });
  await openRevision(client, {
    request: record,
    type: RequestType.Create,
    operation: Operation.Adopt,
    spec,
    patch: null,
    actor: system,
    action: catchUpActions.deployment,
    outcome: `the cluster had revision ${revision}, which the records had lost`,
    key: null,
    traceparent: null,
  });
  return true;
}

/** Whether PostgreSQL has lost the revision that the object has. */
async function isBehind(
  client: Queryable,
  record: RequestRecord,
  { identifier, revision, lease }: NewerObject,
): Promise<boolean> {
  // Revisions are applied in order. So while a worker holds its lease, a later revision in the
  // cluster can only be one that PostgreSQL has lost.
  if (lease !== null) return holdsLease(client, identifier, lease);
  const wasDeleted = isDeleted(record) && record.status === 'SUCCESS';
  return record.revision < revision && !wasDeleted;
}

async function holdsLease(
  client: Queryable,
  identifier: string,
  { revision, attempt }: NonNullable<NewerObject['lease']>,
): Promise<boolean> {
  const where = { identifier, revision, leases: attempt, status: 'OPEN' };
  return (await client.revision.count({ where })) > 0;
}

/**
 * `failed` ends all open revisions. Their workers lose their leases, because a lease needs an open
 * revision. `audited` and `announced` write an audit entry and an event for each one. Independently
 * of these, the main UPDATE raises the identifier's last revision number to the cluster's, so that
 * the next revision is newer than the object.
 *
 * The caller holds the request's lock, and this locks the revisions. A worker that finishes a
 * revision takes these locks in the opposite order. If they deadlock, PostgreSQL aborts one of the
 * two transactions, and `retryRaces` repeats it.
 */
async function failOpenRevisions(
  client: Queryable,
  { identifier, revision }: NewerObject,
): Promise<void> {
  await client.$executeRaw`
    WITH failed AS (
      UPDATE revisions
         SET status = 'FAILURE', ended_at = now(), leased_by = NULL, leased_until = NULL,
             not_before = NULL, error_code = 'records-outdated',
             error_message = 'Windlass was restored from a backup, and the cluster is newer. ' ||
               'The live state was kept. If this change is missing there, send it again.'
       WHERE identifier = ${identifier} AND status = 'OPEN'
      RETURNING *
    ), audited AS (
      ${auditFailedRevisions(sql`SELECT * FROM failed`)}
    ), announced AS (
      INSERT INTO activity (user_id, namespace, identifier, request_id, type, data)
      SELECT x.user_id, x.namespace, f.identifier, f.request_id, 'request.failed',
             jsonb_build_object('operation', f.operation, 'status', f.status, 'revision', f.revision,
                                'newest', false, 'deadLettered', false,
                                'error', jsonb_build_object('code', f.error_code,
                                                            'message', f.error_message))
        FROM failed f JOIN identifiers x ON x.identifier = ${identifier}
    )
    UPDATE identifiers SET last_revision = greatest(last_revision, ${revision})
     WHERE identifier = ${identifier}`;
}
