/** Reads the specs of a page of deployments. */

import { isUuid } from '@windlass/base';
import type { DeploymentSpec } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { limitBytes, sql } from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';

type AppliedSpec = {
  readonly requestId: string;
  readonly namespace: string;
  /** Without its files. */
  readonly spec: DeploymentSpec;
};

/**
 * The spec that each request has applied last, or its newest one before the first success.
 * If the specs are large, it only returns some of them: call it again for the others.
 */
export function listAppliedSpecs(
  { prisma }: Postgres,
  scope: Scope,
  requestIds: readonly string[],
): Promise<AppliedSpec[]> {
  // The IDs of observed deployments come from the cluster, and can be any text.
  const ids = requestIds.filter(isUuid);
  const specs = sql`
    SELECT q.id AS "requestId", q.namespace, r.spec - 'files' AS spec
      FROM deployment_requests q
      JOIN revisions r ON r.identifier = q.identifier AND r.revision = coalesce(
             (SELECT max(revision) FROM revisions
               WHERE identifier = q.identifier AND request_id = q.id AND status = 'SUCCESS'),
             q.revision)
     WHERE q.id = ANY(${ids}::uuid[]) AND ${inScope('q', scope)}`;
  return prisma.$queryRaw<AppliedSpec[]>(limitBytes(specs));
}
