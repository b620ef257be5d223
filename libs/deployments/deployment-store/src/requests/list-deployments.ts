/** Lists deployments as they are in the cluster, by name. */
import type { Page, PageInput, Postgres, Scope } from '@windlass/postgres';
import { listInScope, type ScopedList, toPage } from '@windlass/postgres/sql';
import {
  type DeploymentRow,
  deploymentColumns,
  shownHealth,
  toDeploymentRecord,
} from './deployment-record.ts';
import type { DeploymentFilter, DeploymentRecord } from './requests.ts';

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
