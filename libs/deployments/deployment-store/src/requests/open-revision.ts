/**
 * Adds a revision to a locked request: the identifier's next number, with status CREATED. Also
 * writes audit, activity, and the idempotency key if there is one.
 */

import {
  countReplicasMax,
  describeSpecUse,
  Operation,
  operationProperties,
  type RequestType,
} from '@windlass/deployment-model';
import { type Queryable, sql, toStrictJson } from '@windlass/postgres/sql';
import type { Actor } from '@windlass/team-model';
import { formatAuditDetail } from '@windlass/team-store/sql';
import { selectOtherForm } from './adopted.ts';
import { requestById } from './read-requests.ts';
import type { RequestRecord } from './requests.ts';

export type NewRevision = {
  readonly request: RequestRecord;
  /** The request's new type, from the state machine. */
  readonly type: RequestType;
  readonly operation: Operation;
  readonly spec: RequestRecord['spec'];
  /** The fields that the change sets. See SpecChange. */
  readonly patch: object | null;
  readonly acceptedRisk?: string | undefined;
  readonly actor: Actor;
  /** For the audit trail, such as `request.scale`. */
  readonly action: string;
  /** For the audit trail: `accepted`, or why the system did it. */
  readonly outcome: string;
  readonly key: { readonly key: string; readonly payloadHash: string } | null;
  readonly traceparent: string | null;
};

/**
 * Adds the revision in one statement with eight steps. The caller must hold the request's lock.
 *
 * 1. `before` reads what the identifier counted for the quota until now. It reads the statement's
 *    snapshot, so it never sees the update of step 2. It needs no lock of its own: while an
 *    identifier is in use, these columns only change under the request's lock.
 * 2. `held` locks the identifier's row, takes the next revision number from it, and stores what the
 *    new spec counts for the quota. When a finished deletion is repeated, `held` also takes back
 *    the identifier that the deletion has released. It returns no row if another request has taken
 *    the released identifier, or its other form (`web` and `web.shop`).
 * 3. `changed` makes the new revision the request's newest one, which is no dead letter.
 * 4. `users_used` adds the difference from `before` to the holder's usage. If there is no difference,
 *    it doesn't lock that row, so most changes of one user or team don't wait for each other.
 * 5. `opened` inserts the revision.
 * 6. `keys` inserts the idempotency key, if there is one.
 * 7. `audited` writes the audit entry, which names the spec's images and Secrets.
 * 8. `announced` writes the event for the activity feed.
 *
 * Step 3 reads the row that step 2 returns, and steps 4 to 8 read the row of step 3. So the
 * identifier is locked before the user, and nothing is written if step 2 returns no row. Steps 4 to
 * 8 run in any order. If a concurrent transaction takes the same idempotency key or the other form,
 * a unique index fails the statement, and `retryRaces` repeats the transaction.
 *
 * @returns the request with its new revision; null if another request has taken the identifier, in
 *   either form
 */
export async function openRevision(
  client: Queryable,
  revision: NewRevision,
): Promise<RequestRecord | null> {
  const { request, type, operation, spec, patch, actor, action, outcome, traceparent } = revision;
  const key = revision.key?.key ?? null;
  const payloadHash = revision.key?.payloadHash ?? null;
  const patchJson = patch === null ? null : toStrictJson(patch);
  const { id, identifier } = request;
  const replicas = countReplicasMax(spec);
  const detail = formatAuditDetail(actor, describeSpecUse(spec));
  const opened = await client.$executeRaw`
    WITH before AS MATERIALIZED (
      SELECT quota_holder, replicas, released_at IS NOT NULL AS released,
             released_at IS NOT NULL OR NOT counted AS uncounted
        FROM identifiers WHERE identifier = ${identifier}
    ), held AS (
      UPDATE identifiers x
         SET last_revision = last_revision + 1, replicas = ${replicas}, released_at = NULL,
             counted = true
       WHERE identifier = ${identifier} AND request_id = ${id}
         AND (released_at IS NULL OR ${selectOtherForm(sql`x.namespace`, sql`${identifier}`)} IS NULL)
      RETURNING identifier, last_revision AS revision
    ), changed AS (
      UPDATE deployment_requests q
         SET type = ${type}, status = 'CREATED', revision = h.revision, dead_lettered = false,
             version = q.version + 1, updated_at = now()
        FROM held h
       WHERE q.id = ${id}
      RETURNING q.id, q.user_id, q.namespace, q.identifier, q.revision
    ), users_used AS (
      UPDATE users u
         SET deployments = u.deployments + CASE WHEN b.uncounted THEN 1 ELSE 0 END,
             replicas = u.replicas + ${replicas} - CASE WHEN b.released THEN 0 ELSE b.replicas END
        FROM changed c, before b
       WHERE u.id = b.quota_holder AND (b.uncounted OR b.replicas <> ${replicas})
    ), opened AS (
      INSERT INTO revisions
             (identifier, revision, request_id, operation, spec, patch, traceparent, created_by, accepted_risk)
      SELECT identifier, revision, id, ${operation}, ${toStrictJson(spec)}::jsonb,
             ${patchJson}::jsonb, ${traceparent}, ${actor.userId},
             ${revision.acceptedRisk ?? null} FROM changed
    ), keys AS (
      INSERT INTO idempotency_keys (user_id, key, request_id, revision, operation, payload_hash)
      SELECT ${actor.userId}, ${key}, id, revision, ${operation}, ${payloadHash} FROM changed
       WHERE ${key}::text IS NOT NULL
    ), audited AS (
      INSERT INTO audit_log
             (user_id, role, action, target, namespace, revision, outcome, remote_address, detail)
      SELECT ${actor.userId}, ${actor.role}, ${action}, identifier, namespace, revision, ${outcome},
             ${actor.remoteAddress}, ${detail} FROM changed
    ), announced AS (
      INSERT INTO activity (user_id, namespace, identifier, request_id, type, data)
      SELECT user_id, namespace, identifier, id, 'request.changed',
             jsonb_build_object('type', ${type}::text, 'operation', ${operation}::text,
                                'status', 'CREATED', 'revision', revision)
        FROM changed
    )
    SELECT id FROM changed`;
  return opened === 0 ? null : requestById(client, id);
}

/**
 * The operation of the revision that repeats a request's newest one. A REPLAY applies the spec, so
 * an operation that does something else is repeated as itself.
 */
export function replayOperation({ operation }: RequestRecord): Operation {
  return operationProperties[operation].appliesSpec ? Operation.Replay : operation;
}
