/** Checks the quotas of a user's databases. The caller must hold the lock of the user's row. */
import type { Queryable } from '@windlass/postgres/sql';
import type { DatabaseQuota, QuotaExceeded } from './contract.ts';

/** The quota that this increase would exceed. Null if it fits both. */
export async function findExceededQuota(
  client: Queryable,
  userId: string,
  { databasesMax, storageBytesMax }: DatabaseQuota,
  more: { readonly databases: number; readonly storageBytes: number },
): Promise<QuotaExceeded | null> {
  if (databasesMax === 0 && storageBytesMax === 0) return null;
  const used = await client.database.aggregate({
    where: { userId, status: { not: 'gone' } },
    _count: true,
    _sum: { storageBytes: true },
  });
  const databases = used._count + more.databases;
  if (databasesMax > 0 && more.databases > 0 && databases > databasesMax) {
    return { kind: 'quota-exceeded', quota: 'databasesMax', limit: databasesMax };
  }
  const storageBytes = Number(used._sum.storageBytes ?? 0) + more.storageBytes;
  return storageBytesMax > 0 && more.storageBytes > 0 && storageBytes > storageBytesMax
    ? { kind: 'quota-exceeded', quota: 'storageBytesMax', limit: storageBytesMax }
    : null;
}
