/** Checks the quotas for databases. They are exact even for concurrent calls. */

import { lockUsers, type Queryable } from '@windlass/postgres/sql';
import { toQuotaHolder } from '@windlass/team-model';
import type { AcceptContext, DatabaseRecord, QuotaExceeded } from './contract.ts';

/**
 * The quota that this increase would exceed. Null if it fits. The quota's holder stays locked, so
 * write the increase in the same transaction.
 */
export async function findExceededQuota(
  client: Queryable,
  context: AcceptContext,
  database: Pick<DatabaseRecord, 'namespace' | 'userId'>,
  more: { readonly databases: number; readonly storageBytes: number },
): Promise<QuotaExceeded | null> {
  const { quota, teamNamespaces = [] } = context;
  const { id, namespace } = toQuotaHolder(context, database);
  await lockUsers(client, [id]);
  const { databasesMax } = quota;
  // A team's volumes are limited by its ResourceQuota instead.
  const storageBytesMax = namespace === null ? quota.storageBytesMax : 0;
  if (databasesMax === 0 && storageBytesMax === 0) return null;

  const team = namespace === null ? null : { namespace };
  const held = team ?? { userId: database.userId, namespace: { notIn: [...teamNamespaces] } };
  const used = await client.database.aggregate({
    where: { ...held, status: { not: 'gone' } },
    _count: true,
    _sum: { storageBytes: true },
  });
  const databases = used._count + more.databases;
  if (databasesMax > 0 && more.databases > 0 && databases > databasesMax) {
    return { kind: 'quota-exceeded', quota: 'databasesMax', limit: databasesMax, ...team };
  }
  const storageBytes = Number(used._sum.storageBytes ?? 0) + more.storageBytes;
  return storageBytesMax > 0 && more.storageBytes > 0 && storageBytes > storageBytesMax
    ? { kind: 'quota-exceeded', quota: 'storageBytesMax', limit: storageBytesMax }
    : null;
}
