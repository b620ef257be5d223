/**
 * Finishes a leased revision, all or nothing. Writes the revision, its dead letter and activity.
 * Updates the request if this is its newest revision, and the identifier and the deployment after a
 * deletion. A failure also gets an audit entry. Concurrent calls share one statement.
 *
 * The SQL repeats the state machine (revision-succeeded, -failed, -dead-lettered), because only the
 * locked row of the request shows whether the revision is the newest. Revisions finish in order, so
 * if that row has another revision, it is newer and still open. A test compares the SQL with the
 * state machine for every state and event.
 */

import { newUuid } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import {
  createStatementBatcher,
  limitItems,
  type Queryable,
  type RawQueryable,
  sql,
  toSanitizedJson,
} from '@windlass/postgres/sql';
import { toErrorColumns } from '../requests/records.ts';
import { auditFailedRevisions } from './audit-failed.ts';
import { rebaseOpen } from './rebase-open.ts';
import type { FinishInput, FinishOutcome } from './revisions.ts';

export function createFinishRevision(
  postgres: Postgres,
): (item: FinishInput) => Promise<FinishOutcome> {
  const batcher = createStatementBatcher<FinishInput, FinishOutcome>({
    name: 'end',
    metrics: postgres.metrics,
    isBackground: true,
    run: (items) => finishItems(postgres, items),
  });
  return batcher.add;
}

/**
 * Successes share one statement. Failures are rare, and change the revisions behind them, so each
 * failure has its own transaction.
 */
async function finishItems(
  { prisma, hotPath }: Postgres,
  items: readonly FinishInput[],
): Promise<readonly FinishOutcome[]> {
  const succeeded = items.filter(({ outcome }) => outcome.kind === 'success');
  const finished = new Map<FinishInput, FinishOutcome>();
  if (succeeded.length > 0) {
    const outcomes = await finishTogether(hotPath, succeeded);
    for (const [index, item] of succeeded.entries()) {
      finished.set(item, outcomes[index] ?? { kind: 'lost' });
    }
  }
  for (const item of items) {
    if (item.outcome.kind === 'failure') finished.set(item, await finishFailed(prisma, item));
  }
  return items.map((item) => finished.get(item) ?? { kind: 'lost' });
}

function finishFailed(prisma: Postgres['prisma'], item: FinishInput): Promise<FinishOutcome> {
  return prisma.$transaction(async (tx) => {
    // `rebaseOpen` needs the request's lock, which `finishRevisions` only takes for the newest
    // revision. Like a change, this transaction takes that lock first.
    await tx.$executeRaw`
      SELECT id FROM deployment_requests WHERE id = ${item.lease.request} FOR NO KEY UPDATE`;
    return failRevision(tx, item);
  });
}

/** The caller must hold the request's lock. */
export async function failRevision(tx: Queryable, item: FinishInput): Promise<FinishOutcome> {
  const [outcome = { kind: 'lost' }] = await finishTogether(tx, [item]);
  if (outcome.kind === 'lost') return outcome;
  const { identifier, revision } = item.lease;
  const failed = sql`SELECT * FROM revisions WHERE identifier = ${identifier} AND revision = ${revision}`;
  await tx.$executeRaw(auditFailedRevisions(failed));
  await rebaseOpen(tx, item.lease);
  return outcome;
}

async function finishTogether(
  target: RawQueryable,
  items: readonly FinishInput[],
): Promise<readonly FinishOutcome[]> {
  const rows = await target.$queryRaw<FinishedRow[]>(finishRevisions(items));
  const byOrdinal = new Map(rows.map((row) => [row.ordinal, row]));
  return items.map((_item, ordinal) => {
    const row = byOrdinal.get(ordinal);
    return row === undefined ? { kind: 'lost' } : { kind: 'finished', more: row.more };
  });
}

function toInputRow({ lease, outcome }: FinishInput, ordinal: number) {
  const error = outcome.kind === 'failure' ? outcome.error : null;
  return {
    ordinal,
    identifier: lease.identifier,
    revision: lease.revision,
    leases: lease.attempt,
    status: outcome.kind === 'success' ? 'SUCCESS' : 'FAILURE',
    ...toErrorColumns(error),
    letter_id: outcome.kind === 'failure' && outcome.isDeadLetter ? newUuid() : null,
  };
}

type FinishedRow = { readonly ordinal: number; readonly more: boolean };

/**
 * Finishes the revisions, and returns a row for each one whose lease was still valid.
 *
 * 1. `finished` locks and ends each revision, if `leases` still has the worker's token. All other
 *    steps depend on its rows, so a worker that has lost its lease writes nothing.
 * 2. `completed` locks the request and gives it the revision's status, if the revision is the
 *    newest one. If a change holds the request's lock, PostgreSQL waits, and then compares the
 *    revision numbers again. So a request with a new open revision never looks finished.
 * 3. `released` frees the identifier if `completed` has a successful deletion. `logs_deleted` then
 *    removes its saved log lines.
 * 4. `users_used` subtracts the released identifiers from the usage of their users.
 * 5. `gone` makes their rows in `deployments` tombstones. `first_revision` is normally the first
 *    revision of the row's owner. Here it becomes the next owner's first revision, so that late
 *    observations of the deleted deployment are ignored.
 * 6. `taken_over` clears `adopted` after the adoption of a Deployment that Windlass itself had
 *    created, so that it counts as an ordinary one.
 * 7. `letters` inserts the dead letters.
 * 8. `news` and `announced` write the activity: the request's event, and then the deletion's.
 *
 * Steps 1 to 3 each read the rows of the previous step, and steps 4 and 5 read those of step 3. So
 * for one deployment, the order of locks is revision, request, identifier, and then user and
 * deployment in any order. Steps 6 and 7 only need step 1.
 */
const finishRevisions = (rows: readonly FinishInput[]) => sql`
WITH input AS MATERIALIZED (
  SELECT * FROM jsonb_to_recordset(${toSanitizedJson(rows.map(toInputRow))}::jsonb) AS i(
    ordinal integer, identifier text, revision bigint, leases integer, status text,
    error_code text, error_message text, error_facts jsonb, letter_id uuid)
  ORDER BY identifier
  ${limitItems(rows.length)}
), finished AS (
  UPDATE revisions r
     SET status = i.status, ended_at = now(), leased_by = NULL, leased_until = NULL,
         not_before = NULL, error_code = i.error_code, error_message = i.error_message,
         error_facts = i.error_facts
    FROM input i
   -- Without coalesce, the planner reads all open revisions: in its statistics, there are none.
   WHERE r.identifier = i.identifier AND r.revision = i.revision AND coalesce(r.status) = 'OPEN'
     AND r.leases = i.leases AND r.leased_by IS NOT NULL
  RETURNING i.*, r.request_id, r.operation, r.attempts
), completed AS (
  UPDATE deployment_requests q
     SET status = e.status, dead_lettered = e.letter_id IS NOT NULL, version = q.version + 1,
         updated_at = now()
    FROM finished e
   WHERE q.id = e.request_id AND q.revision = e.revision
  RETURNING q.id, q.user_id, q.identifier, q.type, q.status
), released AS (
  UPDATE identifiers x SET released_at = now(), adopted = NULL
    FROM completed f
   WHERE f.type = 'DELETE' AND f.status = 'SUCCESS'
     AND x.identifier = f.identifier AND x.request_id = f.id
  RETURNING x.identifier, x.namespace, x.user_id, x.request_id, x.last_revision, x.replicas,
            x.quota_holder
), logs_deleted AS (
  DELETE FROM crash_logs c USING released x WHERE c.identifier = x.identifier
), taken_over AS (
  UPDATE identifiers x SET adopted = NULL
    FROM finished e
   WHERE e.operation = 'ADOPT' AND e.status = 'SUCCESS' AND x.identifier = e.identifier
     AND x.adopted -> 'isNative' = 'true'
), users_used AS (
  UPDATE users u
     SET deployments = u.deployments - g.deployments, replicas = u.replicas - g.replicas
    FROM (SELECT quota_holder, count(*) AS deployments, sum(replicas) AS replicas
            FROM released GROUP BY quota_holder ORDER BY quota_holder) g
   WHERE u.id = g.quota_holder
), gone AS (
  INSERT INTO deployments AS d
         (identifier, namespace, user_id, request_id, uid, resource_version, generation,
          observed_generation, revision, image, replicas, ready_replicas, updated_replicas,
          available_replicas, paused, health, health_reason, health_message, conditions, labels,
          created_at, first_revision, tombstone, shown_txid)
  SELECT identifier, namespace, user_id, request_id, '', 0, 0, 0, 0, '', 0, 0, 0, 0, false,
         'Missing', 'Deleted', '', '[]', '{}', now(), last_revision + 1, true, '0'
    FROM released
  ON CONFLICT (identifier) DO UPDATE
     SET tombstone = true, first_revision = excluded.first_revision, synced_at = now(),
         shown_txid = CASE WHEN d.tombstone THEN d.shown_txid ELSE pg_current_xact_id() END
  RETURNING d.identifier, d.shown_txid = pg_current_xact_id() AS was_shown
), letters AS (
  INSERT INTO dead_letters (id, user_id, identifier, request_id, revision, reason, attempts)
  SELECT e.letter_id, q.user_id, e.identifier, e.request_id, e.revision, e.error_message, e.attempts
    FROM finished e JOIN deployment_requests q ON q.id = e.request_id
   WHERE e.letter_id IS NOT NULL
), news AS (
  SELECT 1 AS place, q.user_id, q.namespace, e.identifier, e.request_id,
         CASE e.status WHEN 'SUCCESS' THEN 'request.succeeded' ELSE 'request.failed' END AS type,
         jsonb_build_object('operation', e.operation, 'status', e.status, 'revision', e.revision,
                            'newest', f.id IS NOT NULL, 'deadLettered', e.letter_id IS NOT NULL,
                            'error', CASE WHEN e.error_code IS NOT NULL THEN jsonb_build_object(
                              'code', e.error_code, 'message', e.error_message) END) AS data
    FROM finished e
    JOIN deployment_requests q ON q.id = e.request_id
    LEFT JOIN completed f ON f.id = e.request_id
  UNION ALL
  SELECT 2, r.user_id, r.namespace, r.identifier, r.request_id, 'deployment.deleted', '{}'
    FROM gone g JOIN released r USING (identifier)
   WHERE g.was_shown
), announced AS (
  INSERT INTO activity (user_id, namespace, identifier, request_id, type, data)
  SELECT user_id, namespace, identifier, request_id, type, data FROM news ORDER BY identifier, place
)
SELECT e.ordinal, f.id IS NULL AS more
  FROM finished e
  LEFT JOIN completed f ON f.id = e.request_id`;
