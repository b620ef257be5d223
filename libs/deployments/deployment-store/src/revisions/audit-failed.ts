/** Gives each revision that fails an entry in the audit trail, whatever the cause. */
import type { RevisionCode } from '@windlass/deployment-model/revision-codes';
import { type Sql, sql } from '@windlass/postgres/sql';
import { auditFailures } from '@windlass/team-store/sql';

/**
 * The failures whose message is stored. Others can quote Kubernetes, and an admission policy can put
 * any value of the object into its message.
 */
const explainedCodes: readonly RevisionCode[] = [
  'policy-violation',
  'unsafe-change',
  'foreign-object',
  'prerequisite-failed',
  'superseded',
];

/** SQL: adds the entries. @param failed a query for the rows of `revisions` that have just failed */
export function auditFailedRevisions(failed: Sql): Sql {
  return auditFailures(sql`
    SELECT r.created_by, r.created_at, 'request.' || lower(r.operation) AS action,
           r.identifier AS target, q.namespace, r.revision, r.error_code AS outcome,
           CASE WHEN r.error_code = ANY(${explainedCodes}::text[]) THEN r.error_message END AS detail
      FROM (${failed}) r JOIN deployment_requests q ON q.id = r.request_id`);
}
