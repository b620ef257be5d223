/** Reads deployments, as they were last observed in the cluster. */
import {
  isInScope,
  type Page,
  type PageInput,
  type Postgres,
  type Scope,
} from '@windlass/postgres';
import {
  byShortName,
  listInScope,
  queryOne,
  type ScopedList,
  toPage,
} from '@windlass/postgres/sql';
import {
  type DeploymentRow,
  deploymentColumns,
  shownHealth,
  toDeploymentRecord,
} from './deployment-record.ts';
import type { DeploymentFilter, DeploymentRecord } from './requests.ts';

export async function getDeployment(
  postgres: Postgres,
  scope: Scope,
  identifier: string,
): Promise<DeploymentRecord | null> {
  const row = await queryOne<DeploymentRow>(postgres.prisma, deploymentStatement, identifier);
  if (row === null || !isInScope(scope, row)) return null;
  return toDeploymentRecord(row);
}

const deploymentStatement = `SELECT ${deploymentColumns} FROM deployments d WHERE d.identifier = $1 AND NOT d.tombstone`;

/** Lists deployments as they are in the cluster, by name. */
export async function listDeployments(
  postgres: Postgres,
  scope: Scope,
  filter: DeploymentFilter,
  page: PageInput,
): Promise<Page<DeploymentRecord>> {
  const { user, health, search, namespaces } = filter;
  const rows = await listInScope<DeploymentRow>(postgres.prisma, deploymentList, scope, {
    equal: { 'd.user_id': user },
    anyOf: { [shownHealth]: health },
    contains: { 'd.identifier': search },
    indexed: byShortName('d.identifier', filter.shortName),
    namespaces,
    after: page.after?.id ?? null,
    limit: page.limit + 1,
  });
  return toPage(rows, page, toDeploymentRecord, ({ identifier }) => identifier);
}

const deploymentList: ScopedList = {
  table: 'deployments',
  alias: 'd',
  key: 'identifier',
  order: 'ASC',
  where: 'NOT d.tombstone',
  select: `SELECT ${deploymentColumns} FROM deployments d`,
};
