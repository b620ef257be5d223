/** Reads a deployment as it is in the cluster. */

import { isInScope, type Postgres, type Scope } from '@windlass/postgres';
import { queryOne } from '@windlass/postgres/sql';
import { type DeploymentRow, deploymentColumns, toDeploymentRecord } from './deployment-record.ts';
import type { DeploymentRecord } from './requests.ts';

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
