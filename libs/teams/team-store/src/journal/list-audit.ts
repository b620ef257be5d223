/** Lists the audit trail, newest first. */

import type { Page, PageInput, Postgres } from '@windlass/postgres';
import type { Model } from '@windlass/postgres/sql';
import { afterNumber, fromJson, oneOf, type Sql, sql, toPage } from '@windlass/postgres/sql';
import type { Role, Scope } from '@windlass/team-model';
import { splitIdentifier } from '@windlass/team-model';
import { byShortName, listInScope, type ScopedList, type ScopedPage } from '../list-in-scope.ts';
import { selectEntryHiddenFrom } from '../scope.ts';
import type { AuditFilter, AuditRecord } from './contract.ts';

const roles = { user: 'user', admin: 'admin' } as const satisfies Record<Role, Role>;

export async function listAudit(
  { prisma }: Postgres,
  scope: Scope,
  filter: AuditFilter,
  page: PageInput,
): Promise<Page<AuditRecord>> {
  const { user, target } = filter;
  const isUnrestricted = scope.userId === null;
  const selection = target === undefined ? selectUser(user) : selectTarget(target, isUnrestricted);
  // Prisma can't send years before 1, and no entry is older than 1970.
  const since = filter.since && new Date(Math.max(0, filter.since.getTime()));
  const after = afterNumber(page);
  const [first] = since
    ? await prisma.$queryRaw<[{ id: bigint | null }]>(selectFirstId(since))
    : [];
  if (first?.id === null) return { items: [], next: null };
  const rows = await listInScope<Omit<Model.AuditLog, 'data'>>(prisma, auditList, scope, {
    ...selection,
    // coalesce() keeps the planner off other indexes, which would have to read and sort all
    // matches.
    where: [
      ...selection.where,
      user !== undefined && sql`coalesce(a.user_id) = ${user}`,
      first !== undefined && sql`a.id >= ${first.id} AND coalesce(a.at) >= ${since}`,
    ],
    namespaces: filter.namespaces,
    after,
    limit: page.limit + 1,
  });
  return toPage(
    rows,
    page,
    (row) => ({
      ...row,
      id: String(row.id),
      role: oneOf(roles, row.role),
      revision: row.revision === null ? null : Number(row.revision),
      resources: isUnrestricted || row.namespace !== null ? fromJson(row.resources ?? []) : [],
    }),
    ({ id }) => String(id),
  );
}

type Selection = Pick<ScopedPage, 'where' | 'indexed' | 'alsoIndexed'>;

function selectUser(user: string | undefined): Selection {
  if (user === undefined) return { where: [] };
  return { where: [], indexed: { expression: sql`a.user_id`, value: user } };
}

/** The entries with either form of the name, and the rejections whose `resources` have it. */
function selectTarget(target: string, isUnrestricted: boolean): Selection {
  const { name, namespace } = splitIdentifier(target);
  const isTarget = sql`coalesce(a.target) = ${target}`;
  // The targets of secrets, locks and previews have a slash. A dot in them has no meaning.
  const isPath = target.includes('/');
  let hasName: Sql;
  let resource: object;
  if (isPath) {
    hasName = isTarget;
    resource = { name: target };
  } else if (namespace === null) {
    hasName = sql`split_part(coalesce(a.target), '.', 1) = ${name}`;
    resource = { name };
  } else {
    hasName = sql`(${isTarget} OR (coalesce(a.target) = ${name} AND coalesce(a.namespace) = ${namespace}))`;
    resource = { name, namespace };
  }
  const hasResource = sql`a.resources @> ${JSON.stringify([resource])}::jsonb`;
  const mayReadResources = isUnrestricted ? sql`true` : sql`coalesce(a.namespace) IS NOT NULL`;
  return {
    where: [sql`(${hasName} OR (coalesce(${hasResource}) AND ${mayReadResources}))`],
    indexed: byShortName(sql`a.target`, name),
    alsoIndexed: hasResource,
  };
}

/** Far more entries than are ever written at the same moment. */
const unorderedEntriesMax = 10_000;

/**
 * Finds the lowest ID since a time. Without this bound, the last page would read all older entries.
 * `at` is the start of a transaction, so concurrent entries can have their IDs out of order. The
 * LIMIT is a subquery, because with a constant the planner would scan a small table in full.
 */
const selectFirstId = (since: Date) => sql`
SELECT min(id) AS id
  FROM (SELECT id FROM audit_log WHERE at >= ${since} ORDER BY at LIMIT (SELECT ${unorderedEntriesMax}::int)) earliest`;

const auditList: ScopedList = {
  table: sql`audit_log`,
  alias: 'a',
  key: 'id',
  order: 'DESC',
  where: sql`true`,
  hiddenFrom: selectEntryHiddenFrom(sql`a.target`),
  select: sql`
SELECT id, at, user_id AS "userId", role, action, target, namespace, revision, outcome,
       remote_address AS "remoteAddress", detail, resources
  FROM audit_log a`,
};
