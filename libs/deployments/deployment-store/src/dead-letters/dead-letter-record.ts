/** The SQL that reads dead letters, and the conversion of their rows to records. */

import { listOperations } from '@windlass/deployment-model';
import type { Model } from '@windlass/postgres/sql';
import { sql } from '@windlass/postgres/sql';
import type { ScopedList } from '@windlass/team-store/sql';
import type { DeadLetterRecord } from './dead-letters.ts';

const requestNamespace = sql`(
  SELECT q.namespace FROM deployment_requests q WHERE q.id = l.request_id)`;

/**
 * A dead letter has the scope of its request. Unlike a join, a sub-select uses the index
 * even if an outage has just filled the table.
 */
export const lettersWithNamespace = sql`(
  SELECT l.*, ${requestNamespace} AS namespace,
         (SELECT q.hidden_from FROM deployment_requests q WHERE q.id = l.request_id) AS hidden_from
    FROM dead_letters l)`;

/** For SQL on dead_letters as l. A replay or a drop also clears `dead_lettered`. */
export const canBeReplayed = sql`coalesce((
  SELECT q.revision = l.revision AND q.dead_lettered
    FROM deployment_requests q WHERE q.id = l.request_id), false)`;

/**
 * For SQL on dead_letters as l. No action is needed any more: the deployment is deleted, or was
 * changed successfully after the failure. A change that was already queued doesn't count, because
 * its author didn't know of the failure.
 */
export const isObsolete = sql`EXISTS (
  SELECT FROM revisions r
   WHERE r.identifier = l.identifier AND r.revision > l.revision AND r.status = 'SUCCESS'
     AND (r.created_at > l.created_at OR r.operation = ANY(${listOperations('isRemoval')})))`;

/** The operation that dead letter `l` began with. A REPLAY repeats the revision before it. */
const originalOperation = sql`(
  SELECT o.operation FROM revisions o
   WHERE o.identifier = l.identifier AND o.revision <= l.revision AND o.operation <> 'REPLAY'
   ORDER BY o.revision DESC
   LIMIT 1)`;

/** The columns of DeadLetterRow, for SQL on dead_letters as l. */
export const deadLetterColumns = sql`
  id, user_id AS "userId", identifier, request_id AS request, revision, reason, attempts,
  created_at AS "createdAt", replayed_revision AS "replayedRevision",
  dropped_at AS "droppedAt", ${canBeReplayed} AS "isReplayable", ${requestNamespace} AS namespace,
  ${originalOperation} AS operation`;

/** The dead letters that are neither replayed nor dropped, newest first. */
export const waitingLetters: ScopedList = {
  table: lettersWithNamespace,
  lacksNamespaceIndex: true,
  alias: 'l',
  key: 'id',
  order: 'DESC',
  where: sql`l.replayed_revision IS NULL AND l.dropped_at IS NULL`,
  select: sql`SELECT ${deadLetterColumns} FROM dead_letters l`,
};

export type DeadLetterRow = Omit<DeadLetterRecord, 'revision' | 'replayedRevision'> &
  Pick<Model.DeadLetter, 'revision' | 'replayedRevision'>;

export function toDeadLetterRecord(row: DeadLetterRow): DeadLetterRecord {
  return {
    ...row,
    revision: Number(row.revision),
    replayedRevision: row.replayedRevision === null ? null : Number(row.replayedRevision),
  };
}
