/**
 * Adds a revision to a locked request: the identifier's next number, with status CREATED. Also
 * writes audit, activity, and the idempotency key if there is one.
 */

import {
  countReplicasMax,
  Operation,
  operationProperties,
  type RequestType,
} from '@windlass/deployment-model';
import type { Actor } from '@windlass/postgres';
import { type Queryable, sql, toStrictJson } from '@windlass/postgres/sql';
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
 * The caller must hold the request's lock.
 *
 * @returns the request with its new revision; null if another request has taken the identifier,
 *   in either form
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
  // Takes back a released identifier, which only happens when a deletion is repeated. `before` is
  // the identifier's row. While the identifier is in use, its row only changes under the request's
  // lock.
  const opened = await client.$executeRaw`
    WITH before AS MATERIALIZED (
      SELECT replicas, released_at IS NOT NULL AS released,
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
       WHERE u.id = c.user_id AND (b.uncounted OR b.replicas <> ${replicas})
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
             ${actor.remoteAddress}, ${actor.pipeline ?? null} FROM changed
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
