/** Lists requests with their newest revision, newest request first. The IDs sort by time. */
import type { Page, PageInput, Postgres, Scope } from '@windlass/postgres';
import {
  afterUuid,
  listInScope,
  type Model,
  type ScopedList,
  toPage,
} from '@windlass/postgres/sql';
import { requestColumns, toRequestRecord } from './records.ts';
import type { RequestFilter, RequestRecord } from './requests.ts';

export async function listRequests(
  { prisma }: Postgres,
  scope: Scope,
  filter: RequestFilter,
  page: PageInput,
): Promise<Page<RequestRecord>> {
  const { status, type, identifier, user, namespaces } = filter;
  const rows = await listInScope<Model.RequestRow>(prisma, requestList, scope, {
    equal: { 'q.status': status, 'q.type': type, 'q.identifier': identifier, 'q.user_id': user },
    namespaces,
    after: afterUuid(page),
    limit: page.limit + 1,
  });
  return toPage(rows, page, toRequestRecord, ({ id }) => id);
}

const requestList: ScopedList = {
  table: 'deployment_requests',
  alias: 'q',
  key: 'id',
  order: 'DESC',
  where: 'true',
  select: `SELECT ${requestColumns} FROM request_records q`,
};
