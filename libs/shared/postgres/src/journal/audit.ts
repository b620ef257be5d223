/** Adds actions to the audit trail that changed no row, such as refusals and reads of logs. */
import type { Postgres } from '../connect.ts';
import { query, type Statement } from '../query.ts';
import type { NewAuditEntry } from './contract.ts';

export async function audit({ pool }: Postgres, entry: NewAuditEntry): Promise<void> {
  await query(pool, auditStatement, [
    entry.userId,
    entry.role,
    entry.action,
    entry.target,
    entry.revision,
    entry.outcome,
    entry.remoteAddress,
    entry.namespace,
    entry.detail ?? null,
  ]);
}

const auditStatement: Statement = {
  name: 'audit',
  text: `
INSERT INTO audit_log
  (user_id, role, action, target, revision, outcome, remote_address, namespace, detail)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`,
};
