/** Records in the audit trail that an accepted change has failed. */
import { type Sql, sql } from '@windlass/postgres/sql';

/**
 * SQL: adds an entry for each failure, in the name of the user who asked for the change. Run it in
 * the transaction that ends the change, so that the entry is written exactly once.
 *
 * The role and the address are copied from the entry that accepted the change. That entry has the
 * change's `created_at`, because one statement wrote both.
 *
 * @param failures a query with the columns `created_by`, `created_at`, `action`, `target`,
 *   `namespace`, `revision`, `outcome` and `detail`
 */
export function auditFailures(failures: Sql): Sql {
  return sql`
    INSERT INTO audit_log
           (user_id, role, action, target, namespace, revision, outcome, remote_address, detail)
    SELECT f.created_by, coalesce(asked.role, 'user'), f.action, f.target, f.namespace, f.revision,
           f.outcome, asked.remote_address, f.detail
      FROM (${failures}) f
      LEFT JOIN LATERAL (SELECT a.role, a.remote_address FROM audit_log a
                          WHERE a.at = f.created_at AND a.user_id = f.created_by
                            AND a.target = f.target
                          LIMIT 1) asked ON true`;
}
