/** Lists and deletes the deployments of a preview. Read next: apps/worker/src/previews/clean-up.ts. */
import { isDeleted, Operation, RequestStatus, RequestType } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import type { Queryable } from '@windlass/postgres/sql';
import { lettersWithNamespace } from '../dead-letters/dead-letter-record.ts';
import { system } from '../observed/reopen-revision.ts';
import { lockRequest } from './locked-request.ts';
import { openRevision } from './open-revision.ts';

type LiveRecord = {
  readonly kind: 'deployment' | 'dead letter';
  /** The ID of the request, or of the dead letter. */
  readonly id: string;
  readonly name: string;
};

/** The waiting dead letters, and all deployments that aren't deleted, even if they never ran. */
export function listLiveRecords(
  { prisma }: Postgres,
  namespace: string,
): Promise<readonly LiveRecord[]> {
  return prisma.$queryRaw`
    SELECT 'deployment' AS kind, q.id, q.identifier AS name
      FROM deployment_requests q
      JOIN identifiers x ON x.identifier = q.identifier AND x.request_id = q.id
     WHERE q.namespace = ${namespace} AND x.released_at IS NULL
     UNION ALL
    SELECT 'dead letter', id, id::text FROM ${lettersWithNamespace} l
     WHERE namespace = ${namespace} AND replayed_revision IS NULL AND dropped_at IS NULL
     ORDER BY kind DESC, name`;
}

/**
 * Adds a deletion, even to a full queue, unless there is one. It leaves the volume claims, because a
 * revision only knows their names: after a restore of PostgreSQL, those may be another preview's.
 *
 * @param retries whether to repeat a deletion that has failed
 */
export async function queueDeploymentDeletion(
  tx: Queryable,
  request: string,
  { retries }: { readonly retries: boolean },
): Promise<void> {
  const locked = await lockRequest(tx, { userId: null }, { request });
  if (locked === null || isDeleted(locked.state)) return;
  const { type, status } = locked.state;
  const hasFailed = type === RequestType.Delete && status === RequestStatus.Failure;
  if (hasFailed && !retries) return;
  await openRevision(tx, {
    request: locked.record,
    type: RequestType.Delete,
    operation: Operation.Delete,
    spec: locked.current.spec,
    patch: null,
    actor: system,
    action: 'request.delete',
    outcome: 'accepted',
    key: null,
    traceparent: null,
  });
}
