/**
 * Repeats the newest revision if the cluster shows an older state, because a worker was paused and
 * wrote late. After a deletion, the identifier is in use again until the object is deleted again.
 */

import { nextRequestState } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { retryRaces } from '@windlass/postgres/sql';
import type { Actor } from '@windlass/team-model';
import { systemUserId } from '@windlass/team-model';
import { lockRequest } from '../requests/locked-request.ts';
import { openRevision, replayOperation } from '../requests/open-revision.ts';

/** The user in the audit trail for actions of the system. */
export const system: Actor = { userId: systemUserId, role: 'admin', remoteAddress: null };

/**
 * For a finished revision, when the cluster shows an older one. Adds a revision with the same spec,
 * and the operation that `replayOperation` chooses. False if the finished revision is no longer the
 * newest, or if another request has taken the identifier.
 *
 * The request's lock ensures that no change is accepted between the check and the new revision.
 * That lock doesn't stop a new request from taking a released identifier. `openRevision` decides
 * that race on the identifier's row.
 */
export function reopenRevision(
  { prisma }: Postgres,
  identifier: string,
  finishedRevision: number,
  observedRevision: number,
): Promise<boolean> {
  return retryRaces(() =>
    prisma.$transaction(async (client) => {
      const locked = await lockRequest(client, { userId: null }, { identifier });
      if (locked === null || locked.record.revision !== finishedRevision) return false;
      const moved = nextRequestState(locked.state, { kind: 'reopened' });
      if (!moved.ok) return false;
      const opened = await openRevision(client, {
        request: locked.record,
        type: moved.value.type,
        operation: replayOperation(locked.record),
        spec: locked.current.spec,
        patch: null,
        actor: system,
        action: 'request.reopen',
        outcome: `the cluster showed revision ${observedRevision}`,
        key: null,
        traceparent: null,
      });
      return opened !== null;
    }),
  );
}
