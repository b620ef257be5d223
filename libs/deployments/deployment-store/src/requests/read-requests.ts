/** Reads requests and their revisions. */

import { isUuid } from '@windlass/base';
import { revisionsKept } from '@windlass/deployment-model';
import { type Page, type PageInput, type Postgres } from '@windlass/postgres';
import {
  afterNumber,
  afterUuid,
  limitBytes,
  type Model,
  type Queryable,
  sql,
  toPage,
} from '@windlass/postgres/sql';
import { isInScope, type Scope, shortName } from '@windlass/team-model';
import {
  byShortName,
  hasName,
  inScope,
  listInScope,
  type ScopedList,
} from '@windlass/team-store/sql';
import {
  type ListedRevisionRow,
  listedRevisionColumns,
  requestColumns,
  toListedRevision,
  toRequestRecord,
} from './records.ts';
import type { ListedRevision, RequestFilter, RequestRecord } from './requests.ts';

/**
 * Finds a request by its ID, or else by the caller's own idempotency key. Keys are per user, also
 * in a team, so those of other users find nothing.
 */
export async function getRequest(
  { prisma }: Postgres,
  scope: Scope,
  idOrKey: string,
): Promise<RequestRecord | null> {
  if (isUuid(idOrKey)) {
    const byId = await prisma.requestRow.findFirst({ where: { id: idOrKey } });
    if (byId !== null && isInScope(scope, byId)) return toRequestRecord(byId);
  }
  const { userId } = scope;
  if (userId === null) return null;
  const own = await prisma.requestRow.findFirst({ where: { userId, idempotencyKey: idOrKey } });
  return own !== null && isInScope(scope, own) ? toRequestRecord(own) : null;
}

/** Reads a request that must exist. Only for IDs that come from rows. */
export async function requestById(target: Queryable, id: string): Promise<RequestRecord> {
  return toRequestRecord(await target.requestRow.findFirstOrThrow({ where: { id } }));
}

/** Lists requests with their newest revision, newest request first. The IDs sort by time. */
export async function listRequests(
  { prisma }: Postgres,
  scope: Scope,
  filter: RequestFilter,
  page: PageInput,
): Promise<Page<RequestRecord>> {
  const { status, type, identifier, user, namespaces } = filter;
  const name = filter.shortName ?? (identifier && shortName(identifier));
  const rows = await listInScope<Model.RequestRow>(prisma, requestList, scope, {
    where: [
      status !== undefined && sql`q.status = ${status}`,
      type !== undefined && sql`q.type = ${type}`,
      identifier !== undefined && hasName('q', identifier),
      user !== undefined && sql`q.user_id = ${user}`,
    ],
    indexed: byShortName(sql`q.identifier`, name),
    namespaces,
    after: afterUuid(page),
    limit: page.limit + 1,
  });
  return toPage(rows, page, toRequestRecord, ({ id }) => id);
}

const requestList: ScopedList = {
  table: sql`deployment_requests`,
  alias: 'q',
  key: 'id',
  order: 'DESC',
  where: sql`true`,
  select: sql`SELECT ${requestColumns} FROM request_records q`,
};

/** For SQL on revisions as r. The newest revisions always keep the one that they are based on. */
const isPreviousPruned = sql`(
  r.operation NOT IN ('CREATE', 'ADOPT')
  AND r.revision <= (SELECT last_revision FROM identifiers WHERE identifier = r.identifier) - ${revisionsKept}::int
  AND NOT EXISTS (SELECT FROM revisions WHERE identifier = r.identifier AND revision = r.revision - 1))`;

/** Only the revisions of requests in the scope, even if others had the identifier before. */
export async function listRevisions(
  { prisma }: Postgres,
  scope: Scope,
  identifier: string,
  page: PageInput,
): Promise<Page<ListedRevision>> {
  const after = afterNumber(page);
  const history = sql`
    SELECT ${listedRevisionColumns}, ${isPreviousPruned} AS "isPreviousPruned"
      FROM revisions r
      JOIN deployment_requests q ON q.id = r.request_id
     WHERE r.identifier = ${identifier} AND ${inScope('q', scope)}
       AND (${after}::bigint IS NULL OR r.revision < ${after})
     ORDER BY r.revision DESC
     LIMIT ${page.limit + 1}`;
  const rows = await prisma.$queryRaw<ListedRevisionRow[]>(limitBytes(history));
  return toPage(rows, page, toListedRevision, ({ revision }) => String(revision));
}
