/** Lists and deletes the databases of a preview. Read next: apps/worker/src/previews/clean-up.ts. */
import { OperationType } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import type { Queryable } from '@windlass/postgres/sql';
import { lockDatabase, readQueue } from './accept-operation.ts';
import { queueDataDeletion } from './finish-restore-test.ts';

/** Includes the copies of restore tests, and deleted databases whose data is kept. */
export function listLiveRecords(
  { prisma }: Postgres,
  namespace: string,
): Promise<readonly { readonly kind: 'database'; readonly id: string; readonly name: string }[]> {
  return prisma.$queryRaw`
    SELECT 'database' AS kind, id, name FROM databases
     WHERE namespace = ${namespace} AND status <> 'gone' ORDER BY name`;
}

/**
 * Adds a deletion with the data, unless there is one. Ignores the deletion protection.
 *
 * @param retries whether to repeat a deletion that has failed
 */
export async function queueDatabaseDeletion(
  tx: Queryable,
  databaseId: string,
  { retries }: { readonly retries: boolean },
): Promise<void> {
  const database = await lockDatabase(tx, { userId: null }, databaseId);
  if (database === null) return;
  // A deletion overtakes all other operations, but it would wait for a backup.
  await tx.databaseOperation.updateMany({
    where: { databaseId, type: OperationType.Backup, settled: false },
    data: { cancelled: true },
  });
  const { open } = await readQueue(tx, database);
  if (open.some(({ removesData }) => removesData)) return;
  const last = await tx.databaseOperation.findFirst({
    where: { databaseId },
    orderBy: { id: 'desc' },
  });
  const hasFailed = last?.removesData === true;
  if (hasFailed && !retries) return;
  // The new version keeps the reconciler from adding a repair at the same time.
  await tx.$executeRaw`UPDATE databases SET version = version + 1 WHERE id = ${databaseId}`;
  await queueDataDeletion(tx, database, last?.id);
}
