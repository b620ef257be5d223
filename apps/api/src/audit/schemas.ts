/** Entries of the audit trail in responses. */
import type { AuditRecord } from '@windlass/postgres';
import { type Static, Type } from 'typebox';
import { pageSchema } from '../http/page.ts';
import { nullableInteger, nullableText, oneOf, timestamp } from '../http/schemas/primitives.ts';

const auditEntrySchema = Type.Object(
  {
    id: Type.String(),
    at: timestamp('When it happened.'),
    userId: Type.String({ description: 'The user.' }),
    role: oneOf('The role of the user. Viewers are recorded as `user`.', ['user', 'admin']),
    action: Type.String({ description: 'The action.' }),
    target: Type.String({ description: 'The target of the action.' }),
    namespace: nullableText('The namespace of the target; null for rejections and old entries.'),
    revision: nullableInteger('The revision that the action created.'),
    outcome: Type.String({ description: '`accepted`, or the error code of the rejection.' }),
    remoteAddress: nullableText('The address of the client.'),
    detail: nullableText('For a force-release: scope, token and reason.'),
  },
  { $id: 'AuditEntry', description: 'An entry of the audit trail. Entries are never changed.' },
);
type AuditEntry = Static<typeof auditEntrySchema>;

const auditListSchema = pageSchema<AuditEntry>('AuditList', 'AuditEntry');

export function presentAudit(record: AuditRecord): AuditEntry {
  return {
    id: record.id,
    at: record.at.toISOString(),
    userId: record.userId,
    role: record.role,
    action: record.action,
    target: record.target,
    namespace: record.namespace,
    revision: record.revision,
    outcome: record.outcome,
    remoteAddress: record.remoteAddress,
    detail: record.detail,
  };
}

export const auditSchemas = [auditEntrySchema, auditListSchema];
