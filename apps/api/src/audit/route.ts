/** GET /api/v1/audit */
import { isUuid } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { isInScope, qualifyName, type Scope, shortName } from '@windlass/team-model';
import { type AuditedResource, type AuditRecord, type Journal } from '@windlass/team-store';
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
import type { TargetDeps } from '../tenancy/authorization/find-target.ts';
import { summarizedResourcesMax, targetLengthMax } from './rejections.ts';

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
    text(
      'Only entries about this target. `web.shop`, or the ID of its request or database, selects `web` in `shop`. A plain `web` selects that name in all namespaces.',
      targetLengthMax,
      1,
    ),
  ),
  since: Type.Optional(timestamp('Only entries from this time on, such as 2026-01-05T10:00:00Z.')),
});

export function listAuditRoute(
  server: ApiServer,
  journal: Pick<Journal, 'listAudit'>,
  stores: TargetDeps,
): void {
  server.get('/api/v1/audit', {
    config: {
      role: 'reader',
      target: { kind: 'none', namespace: 'query.namespace' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'listAudit',
      summary: 'Read the audit trail',
      description:
        'Your changes and rejected requests, and those of the members in the namespaces of your teams, newest first. Admins get the entries of all users.',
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
        async (scope, { since, target, ...others }, page) => {
          const filter = {
            ...others,
            ...(since !== undefined && { since: parseSince(since) }),
            ...(target !== undefined && { target: await replaceId(stores, scope, target) }),
          };
          return journal.listAudit(scope, filter, page);
        },
        presentAudit,
      ),
  });
}

/** The ID of a request or a database that the caller can see becomes its long name. */
async function replaceId(stores: TargetDeps, scope: Scope, target: string): Promise<string> {
  if (!isUuid(target)) return target;
  const identities = await Promise.all([
    stores.requests.identifyByRequest(target, scope.userId ?? ''),
    stores.databases.identifyById(target),
  ]);
  const found = identities.flat().find((each) => isInScope(scope, each));
  return found === undefined ? target : qualifyName(shortName(found.name), found.namespace);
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
    namespace: nullableText('The namespace of the target; null if the user had no access to it.'),
    revision: nullableInteger('The revision that the action created, or that has failed.'),
    outcome: Type.String({
      description:
        '`accepted`, or the error code of a rejection. A change that fails later gets a second entry: with its error code, or for a database with `failed` or `deadline`.',
    }),
    remoteAddress: nullableText('The address of the client.'),
    detail: nullableText(
      "For a revision or run: its images and Secrets. For a failure: the reason. For a rejection: the role that was missing, or the existing resources that were tried. For a force-release: scope, token and reason. For a secret: the changed keys. The entries of a pipeline's requests start with its actor, commit and run.",
    ),
  },
  { $id: 'AuditEntry', description: 'An entry of the audit trail. Entries are never changed.' },
);
type AuditEntry = Static<typeof auditEntrySchema>;

const auditListSchema = pageSchema<AuditEntry>('AuditList', 'AuditEntry');

function presentAudit({ resources, ...record }: AuditRecord): AuditEntry {
  const { target, namespace, at } = record;
  const isTarget = (each: AuditedResource) =>
    each.namespace === namespace && [target, shortName(target)].includes(each.name);
  if (resources.every(isTarget)) return { ...record, at: at.toISOString() };
  const rest = resources.length === summarizedResourcesMax ? ', and possibly more' : '';
  const tried = `Tried: ${resources.map(formatResource).join(', ')}${rest}.`;
  const detail = record.detail === null ? tried : `${record.detail} ${tried}`;
  return { ...record, at: at.toISOString(), detail };
}

/** The name of a secret or a lock already starts with its namespace. */
function formatResource({ name, namespace }: AuditedResource): string {
  return name.includes('/') ? name : qualifyName(name, namespace);
}

export const auditSchemas = [auditEntrySchema, auditListSchema];
