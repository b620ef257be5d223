/** Reads deployments, as they were last observed in the cluster. */

import { type Page, type PageInput, type Postgres } from '@windlass/postgres';
import { sql, toPage } from '@windlass/postgres/sql';
import { type Scope } from '@windlass/team-model';
import {
  byShortName,
  contains,
  inScope,
  listInScope,
  type ScopedList,
} from '@windlass/team-store/sql';
import {
  type DeploymentRow,
  deploymentBytes,
  deploymentColumns,
  deploymentHiddenFrom,
  deploymentTables,
  shownHealth,
  toDeploymentRecord,
} from './deployment-record.ts';
import { addPending } from './list-pending.ts';
import type { DeploymentFilter, DeploymentRecord } from './requests.ts';

export async function getDeployment(
  { prisma }: Postgres,
  scope: Scope,
  identifier: string,
): Promise<DeploymentRecord | null> {
  const [row] = await prisma.$queryRaw<DeploymentRow[]>`
    SELECT ${deploymentColumns} FROM ${deploymentTables} WHERE d.identifier = ${identifier}
       AND NOT d.tombstone AND ${inScope('d', scope, deploymentHiddenFrom)}`;
  return row === undefined ? null : toDeploymentRecord(row);
}

/** Lists deployments as they are in the cluster, by name. */
export async function listDeployments(
  { hotPath }: Postgres,
  scope: Scope,
  filter: DeploymentFilter,
  page: PageInput,
): Promise<Page<DeploymentRecord>> {
  const { user, health, search, namespaces } = filter;
  const rows = await listInScope<DeploymentRow>(hotPath, deploymentList, scope, {
    where: [
      user !== undefined && sql`d.user_id = ${user}`,
      health !== undefined && sql`${shownHealth} = ANY(${health})`,
      search !== undefined && contains(sql`d.identifier`, search),
    ],
    indexed: byShortName(sql`d.identifier`, filter.shortName),
    namespaces,
    after: page.after?.id ?? null,
    limit: page.limit + 1,
  });
  const observed = toPage(rows, page, toDeploymentRecord, ({ identifier }) => identifier);
  return filter.includePending ? addPending(hotPath, { scope, filter, page }, observed) : observed;
}

const deploymentList: ScopedList = {
  table: sql`deployments`,
  alias: 'd',
  key: 'identifier',
  order: 'ASC',
  where: sql`NOT d.tombstone`,
  hiddenFrom: deploymentHiddenFrom,
  select: sql`SELECT ${deploymentColumns} FROM ${deploymentTables}`,
  rowBytes: deploymentBytes,
};
