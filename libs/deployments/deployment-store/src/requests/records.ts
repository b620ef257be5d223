/** Converts rows of requests and revisions to the records of the contract. */

import {
  Operation,
  RequestStatus,
  RequestType,
  type RevisionError,
  RevisionStatus,
  readRestartCause,
} from '@windlass/deployment-model';
import { fromJson, type Model, oneOf, sql, truncateMessage } from '@windlass/postgres/sql';
import { degradedColumn } from '../observed/evidence.ts';
import { hasCrashed } from '../observed/working-specs.ts';
import { readStoredFacts, toStoredFacts } from '../stored-facts.ts';
import type { ListedRevision, RequestRecord } from './requests.ts';

/** The columns of RequestRow, for SQL on request_records. */
export const requestColumns = sql`
  id, idempotency_key AS "idempotencyKey", user_id AS "userId", identifier, namespace, type,
  operation, status, revision, spec, error_code AS "errorCode", error_message AS "errorMessage",
  error_facts AS "errorFacts",
  dead_lettered AS "deadLettered", attempts, version, created_at AS "createdAt",
  updated_at AS "updatedAt", completed_at AS "completedAt", hidden_from AS "hiddenFrom"`;

export function toRequestRecord(stored: Model.RequestRow): RequestRecord {
  const { errorCode, errorMessage, errorFacts, ...row } = stored;
  const status = oneOf(RequestStatus, row.status);
  return {
    ...row,
    type: oneOf(RequestType, row.type),
    operation: oneOf(Operation, row.operation),
    status,
    revision: Number(row.revision),
    spec: fromJson(row.spec),
    // During retries, the error of the last attempt belongs to the revision, not to the request.
    error: status === 'FAILURE' ? toRevisionError({ errorCode, errorMessage, errorFacts }) : null,
  };
}

export type ListedRevisionRow = Omit<
  Model.Revision,
  'patch' | 'leases' | 'leasedBy' | 'leasedUntil' | 'notBefore' | 'traceparent'
> &
  Pick<ListedRevision, 'restoredRevision' | 'previousSpec' | 'wasHealthy'> & {
    readonly restartPatch: object | null;
  };

export const restoredRevisionColumn = sql`(r.patch #>> '{restores,revision}')::int AS "restoredRevision"`;

/** A revision that has failed while it waited keeps its prerequisites. */
const waitsForColumn = sql`CASE WHEN r.status = 'OPEN' THEN r.waits_for END AS "waitsFor"`;

/** The columns of ListedRevisionRow, for SQL on revisions as r. */
export const listedRevisionColumns = sql`
  r.identifier, r.revision, r.request_id AS "requestId", r.operation, r.status, r.spec,
  r.healthy AND NOT EXISTS (
    SELECT FROM working_specs s
     WHERE s.request_id = r.request_id AND r.revision = ANY (s.revisions) AND ${hasCrashed}
  ) AS healthy,
  r.healthy AS "wasHealthy", CASE WHEN r.operation = 'RESTART' THEN r.patch END AS "restartPatch",
  r.error_code AS "errorCode", r.error_message AS "errorMessage", r.error_facts AS "errorFacts",
  r.attempts, r.release, ${waitsForColumn},
  r.created_by AS "createdBy", r.created_at AS "createdAt", r.ended_at AS "endedAt",
  ${restoredRevisionColumn}, r.warnings, r.accepted_risk AS "acceptedRisk", ${degradedColumn},
  (SELECT p.spec FROM revisions p
    WHERE p.identifier = r.identifier AND p.request_id = r.request_id AND p.revision < r.revision
      AND p.status <> 'FAILURE'
    ORDER BY p.revision DESC
    LIMIT 1) AS "previousSpec"`;

export function toListedRevision(stored: ListedRevisionRow): ListedRevision {
  const { errorCode, errorMessage, errorFacts, restartPatch, ...row } = stored;
  return {
    ...row,
    restartCause: readRestartCause(restartPatch),
    revision: Number(row.revision),
    operation: oneOf(Operation, row.operation),
    status: oneOf(RevisionStatus, row.status),
    spec: fromJson(row.spec),
    release: fromJson(row.release),
    waitsFor: fromJson(row.waitsFor),
    degraded: fromJson(row.degraded),
    warnings: fromJson(row.warnings),
    error: toRevisionError({ errorCode, errorMessage, errorFacts }),
  };
}

type ErrorColumns = Pick<Model.Revision, 'errorCode' | 'errorMessage' | 'errorFacts'>;

export function toRevisionError(columns: ErrorColumns): RevisionError | null {
  const { errorCode: code, errorMessage: message, errorFacts } = columns;
  if (code === null || message === null) return null;
  return { code, message, ...readStoredFacts<RevisionError>(message, errorFacts) };
}

/** The values of the columns that `toRevisionError` reads. */
export function toErrorColumns(
  error: RevisionError | null,
): Record<'error_code' | 'error_message' | 'error_facts', unknown> {
  if (error === null) return { error_code: null, error_message: null, error_facts: null };
  const { code, message: wholeMessage, ...facts } = error;
  const message = truncateMessage(wholeMessage);
  return { error_code: code, error_message: message, error_facts: toStoredFacts(message, facts) };
}
