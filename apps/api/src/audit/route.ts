/** GET /api/v1/audit */
import { WindlassError } from '@windlass/errors';
import type { AuditRecord, Journal } from '@windlass/postgres';
import { type Static, Type } from 'typebox';
import type { ApiServer } from '../common/http/api-server.ts';
import {
  listQuery,
  namespaceQuery,
  pageSchema,
  readPage,
  userFilterSchema,
} from '../common/http/page.ts';
import {
  nullableInteger,
  nullableText,
  oneOf,
  text,
  timestamp,
} from '../common/http/schemas/primitives.ts';
import { jsonResponse, problemResponses } from '../common/http/schemas/responses.ts';
import { targetLengthMax } from './rejections.ts';

const querySchema = listQuery({
  ...namespaceQuery,
  user: Type.Optional(
    Type.Unsafe<string>({
      ...userFilterSchema,
      description:
        'Only entries of this user. Only admins, viewers and members of teams can select other users.',
    }),
  ),
  target: Type.Optional(
    text('Only entries with this target, such as the name of a deployment.', targetLengthMax, 1),
  ),
  since: Type.Optional(timestamp('Only entries from this time on, such as 2026-01-05T10:00:00Z.')),
});

export function listAuditRoute(server: ApiServer, journal: Pick<Journal, 'listAudit'>): void {
  server.get('/api/v1/audit', {
    schema: {
      operationId: 'listAudit',
      summary: 'Read the audit trail',
      description:
        'Your changes and rejected requests, and the changes in the namespaces of your teams, newest first. Admins get the entries of all users.',
      tags: ['audit'],
      querystring: querySchema,
      response: {
        200: jsonResponse('A page of the audit trail.', 'AuditList'),
        ...problemResponses('invalid-cursor', 'cursor-filter-mismatch', 'forbidden'),
      },
    },
    handler: (request) =>
      readPage(
        request,
        'audit',
        (scope, { since, ...filter }, page) =>
          journal.listAudit(
            scope,
            since === undefined ? filter : { ...filter, since: parseSince(since) },
            page,
          ),
        presentAudit,
      ),
  });
}

/** The schema also allows times that JavaScript can't parse, such as leap seconds. */
function parseSince(since: string): Date {
  const time = new Date(since);
  if (!Number.isNaN(time.getTime())) return time;
  throw new WindlassError('validation-failed', 'The time is not valid.', {
    fields: [{ field: 'query.since', message: 'must be a time such as 2026-01-05T10:00:00Z' }],
  });
}

const auditEntrySchema = Type.Object(
  {
    id: Type.String(),
    at: timestamp('When it happened.'),
    userId: Type.String({ description: 'The user who asked.' }),
    role: oneOf('The role of the user. Viewers are recorded as `user`.', ['user', 'admin']),
    action: Type.String({ description: 'The action.' }),
    target: Type.String({ description: 'The target of the action.' }),
    namespace: nullableText('The namespace of the target; null for most rejected requests.'),
    revision: nullableInteger('The revision that the action created, or that has failed.'),
    outcome: Type.String({
      description:
        '`accepted`, or the error code of a rejection. A change that fails later gets a second entry: with its error code, or for a database with `failed` or `deadline`.',
    }),
    remoteAddress: nullableText('The address of the client.'),
    detail: nullableText(
      "For a revision or run: its images and Secrets. For a failure: the reason. For a force-release: scope, token and reason. For a secret: the changed keys. The entries of a pipeline's requests start with its actor, commit and run.",
    ),
  },
  { $id: 'AuditEntry', description: 'An entry of the audit trail. Entries are never changed.' },
);
type AuditEntry = Static<typeof auditEntrySchema>;

const auditListSchema = pageSchema<AuditEntry>('AuditList', 'AuditEntry');

function presentAudit(record: AuditRecord): AuditEntry {
  return { ...record, at: record.at.toISOString() };
}

export const auditSchemas = [auditEntrySchema, auditListSchema];
