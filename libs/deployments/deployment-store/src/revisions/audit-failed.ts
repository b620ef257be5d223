/** Gives each revision that fails an entry in the audit trail, whatever the cause. */
import { auditFailures, type Sql, sql } from '@windlass/postgres/sql';

/** SQL: adds the entries. @param failed a query for the rows of `revisions` that have just failed */
export function auditFailedRevisions(failed: Sql): Sql {
  return auditFailures(sql`
    SELECT r.created_by, r.created_at, 'request.' || lower(r.operation) AS action,
           r.identifier AS target, q.namespace, r.revision, r.error_code AS outcome,
           r.error_message AS detail
      FROM (${failed}) r JOIN deployment_requests q ON q.id = r.request_id`);
}
