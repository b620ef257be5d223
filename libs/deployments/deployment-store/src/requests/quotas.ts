/**
 * Quotas, which are exact even for concurrent calls. The user's row has the current usage. The
 * statement that changes the usage also updates this row. To add something under a quota, first
 * lock the row, then read it.
 */

import { assert } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import type { Queryable } from '@windlass/postgres/sql';
import { sql } from '@windlass/postgres/sql';
import type { Quota } from './requests.ts';

/**
 * CTEs that select the rows of `free` within the quotas of their users, as `within`. Each row counts
 * for the rows after it, in the order of identifiers, so that a batch never exceeds a quota.
 */
export const quotaWithin = sql`counted AS (
  SELECT f.*, count(*) OVER so_far AS more_deployments, sum(f.replicas) OVER so_far AS more_replicas
    FROM free f
  WINDOW so_far AS (PARTITION BY f.user_id ORDER BY f.identifier)
), within AS MATERIALIZED (
  SELECT c.* FROM counted c
   WHERE (c.deployments_max = 0 AND c.replicas_max = 0)
      OR (SELECT (c.deployments_max = 0 OR u.deployments + c.more_deployments <= c.deployments_max)
             AND (c.replicas_max = 0 OR c.replicas = 0
                  OR u.replicas + c.more_replicas <= c.replicas_max)
            FROM users u WHERE u.id = c.user_id)
)`;

/** The user's current usage, for quotas. */
export async function countUsage(
  { prisma }: Postgres,
  userId: string,
): Promise<{ readonly deployments: number; readonly replicas: number }> {
  const used = await findUsage(prisma, userId);
  return { deployments: used?.deployments ?? 0, replicas: Number(used?.replicas ?? 0) };
}

function findUsage(target: Queryable, userId: string) {
  return target.user.findFirst({ where: { id: userId } });
}

/** The quota that this increase would exceed. Null if it fits both. */
export async function findExceededQuota(
  target: Queryable,
  userId: string,
  quota: Quota,
  more: { readonly deployments: number; readonly replicas: number },
): Promise<{ readonly quota: keyof Quota; readonly limit: number } | null> {
  if (quota.deploymentsMax === 0 && quota.replicasMax === 0) return null;
  const used = await findUsage(target, userId);
  assert(used !== null, 'a user under a quota has a row');
  if (isOver(quota.deploymentsMax, used.deployments, more.deployments)) {
    return { quota: 'deploymentsMax', limit: quota.deploymentsMax };
  }
  if (isOver(quota.replicasMax, Number(used.replicas), more.replicas)) {
    return { quota: 'replicasMax', limit: quota.replicasMax };
  }
  return null;
}

/** Without an increase, a quota is never exceeded. */
function isOver(max: number, used: number, more: number): boolean {
  return max > 0 && more > 0 && used + more > max;
}
