/** Adds actions to the audit trail that changed no row, such as denials and reads of logs. */
import type { Postgres } from '../connect.ts';
import type { NewAuditEntry } from './contract.ts';

export async function audit({ prisma }: Postgres, entry: NewAuditEntry): Promise<void> {
  const { userId, role, action, target, namespace, revision, outcome, remoteAddress } = entry;
  const data = { userId, role, action, target, namespace, revision, outcome, remoteAddress };
  await prisma.auditLog.createMany({ data: { ...data, detail: entry.detail ?? null } });
}
