/** Drops dead letters. finish-revision.ts records them. */
import { isUuid } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import type { Actor, Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';
import { lettersWithNamespace } from './dead-letter-record.ts';

/**
 * False if the scope has no such waiting dead letter.
 *
 * `dropped` locks and closes the dead letter. If a replay holds that lock, PostgreSQL waits, and
 * then finds that the dead letter is closed. The other two steps read the row that `dropped`
 * returns. So the dead letter is locked before its request, as in a replay. `requests` makes the
 * request an ordinary FAILURE (event dead-letter-dropped of the state machine), unless it has a
 * newer revision.
 */
export async function dropDeadLetter(
  { prisma }: Postgres,
  scope: Scope,
  id: string,
  actor: Actor,
): Promise<boolean> {
  if (!isUuid(id)) return false;
  const rows = await prisma.$queryRaw<unknown[]>`
    WITH dropped AS (
      UPDATE dead_letters l SET dropped_at = now()
        FROM ${lettersWithNamespace} s
       WHERE l.id = ${id} AND s.id = l.id AND ${inScope('s', scope)}
         AND l.replayed_revision IS NULL AND l.dropped_at IS NULL
      RETURNING l.id, l.identifier, l.request_id, l.revision, s.namespace
    ), requests AS (
      UPDATE deployment_requests q
         SET dead_lettered = false, version = q.version + 1, updated_at = now()
        FROM dropped d
       WHERE q.id = d.request_id AND q.revision = d.revision AND q.dead_lettered
    ), audited AS (
      INSERT INTO audit_log
             (user_id, role, action, target, namespace, revision, outcome, remote_address, detail)
      SELECT ${actor.userId}, ${actor.role}, 'dead-letter.drop', identifier, namespace, revision,
             'accepted', ${actor.remoteAddress}, ${actor.pipeline ?? null}
        FROM dropped
    )
    SELECT id FROM dropped`;
  return rows.length > 0;
}
