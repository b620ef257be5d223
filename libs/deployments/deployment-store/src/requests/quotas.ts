/**
 * Quotas, which are exact even for concurrent calls. The holder's row has the current usage. The
 * statement that changes the usage also updates this row. To add something under a quota, first
 * lock the row, then read it.
 */

import type { Postgres } from '@windlass/postgres';
import type { Queryable } from '@windlass/postgres/sql';
import { lockUsers, sql } from '@windlass/postgres/sql';
import type { QuotaHolder } from '@windlass/team-model';
import type { ExceededQuota, Quota } from './requests.ts';

/**
 * CTEs that select the rows of `free` within the quotas of their holders, as `within`. Each row counts
 * for the rows after it, in the order of identifiers, so that a batch never exceeds a quota.
 */
export const quotaWithin = sql`counted AS (
  SELECT f.*, count(*) OVER so_far AS more_deployments, sum(f.replicas) OVER so_far AS more_replicas
    FROM free f
  WINDOW so_far AS (PARTITION BY f.quota_holder ORDER BY f.identifier)
), within AS MATERIALIZED (
  SELECT c.* FROM counted c
   WHERE (c.deployments_max = 0 AND c.replicas_max = 0)
      OR (SELECT (c.deployments_max = 0 OR u.deployments + c.more_deployments <= c.deployments_max)
             AND (c.replicas_max = 0 OR c.replicas = 0
                  OR u.replicas + c.more_replicas <= c.replicas_max)
            FROM users u WHERE u.id = c.quota_holder)
)`;

type Usage = { readonly deployments: number; readonly replicas: number };
type QuotaContext = { readonly quota: Quota };

/** The limits of this holder. A team's pods are limited by its ResourceQuota instead. */
export function selectLimits(quota: Quota, holder: QuotaHolder): Quota {
  return holder.namespace === null ? quota : { ...quota, replicasMax: 0 };
}

/** The current usage. @param holderId see `QuotaHolder` */
export function countUsage({ prisma }: Postgres, holderId: string): Promise<Usage> {
  return readUsage(prisma, holderId);
}

async function readUsage(target: Queryable, holderId: string): Promise<Usage> {
  const used = await target.user.findFirst({ where: { id: holderId } });
  return { deployments: used?.deployments ?? 0, replicas: Number(used?.replicas ?? 0) };
}

/** The quota that this increase would exceed. Null if it fits both. */
export async function findExceededQuota(
  target: Queryable,
  holder: QuotaHolder,
  context: QuotaContext,
  more: Usage,
): Promise<ExceededQuota | null> {
  const { quota } = context;
  if (quota.deploymentsMax === 0 && quota.replicasMax === 0) return null;
  const used = await readUsage(target, holder.id);
  return listExceededQuotas(holder, context, used, more)[0] ?? null;
}

/** The quotas that this increase would exceed. Pure. */
export function listExceededQuotas(
  holder: QuotaHolder,
  context: QuotaContext,
  used: Usage,
  more: Usage,
): readonly ExceededQuota[] {
  const { deploymentsMax, replicasMax } = selectLimits(context.quota, holder);
  const { deployments, replicas } = used;
  const team = holder.namespace !== null && { namespace: holder.namespace };
  const exceeded: ExceededQuota[] = [];
  if (isOver(deploymentsMax, deployments, more.deployments))
    exceeded.push({ quota: 'deploymentsMax', limit: deploymentsMax, ...team });
  if (isOver(replicasMax, replicas, more.replicas))
    exceeded.push({ quota: 'replicasMax', limit: replicasMax, ...team });
  return exceeded;
}

/**
 * Moves a deployment's usage after its namespace was given to a team, or has become shared again.
 * The caller must hold the request's lock.
 */
export async function moveUsage(
  tx: Queryable,
  identifier: string,
  { deployments, replicas }: Usage,
  { from, to }: { readonly from: string; readonly to: string },
): Promise<void> {
  await tx.identifier.update({ where: { identifier }, data: { quotaHolder: to } });
  await lockUsers(tx, [from, to]);
  await tx.user.update({
    where: { id: from },
    data: { deployments: { decrement: deployments }, replicas: { decrement: replicas } },
  });
  await tx.user.update({
    where: { id: to },
    data: { deployments: { increment: deployments }, replicas: { increment: replicas } },
  });
}

/** Without an increase, a quota is never exceeded. */
function isOver(max: number, used: number, more: number): boolean {
  return max > 0 && more > 0 && used + more > max;
}
