/** Records the progress of an operation that starts before its turn: see the model's early-start.ts. */
import { listOvertaken } from '@windlass/database-model';
import type { OperationProgress } from '@windlass/database-model/planner';
import type { Postgres } from '@windlass/postgres';
import type { DatabaseLease } from './contract.ts';
import { listUnsettled } from './open-operation.ts';
import { recordProgress, settleOperations } from './record-and-release.ts';

/**
 * Call this before the write to the cluster. It takes the same row lock as a cancellation or a PUT.
 * So either these come first, and nothing is written, or they see that the operation has started.
 *
 * @returns false if the lease is lost, or the operation was cancelled or replaced
 */
export function recordEarlyStart(
  { prisma }: Postgres,
  { database, token }: DatabaseLease,
  id: string,
  progress: OperationProgress,
): Promise<boolean> {
  return prisma.$transaction(async (client) => {
    const locked = await client.$executeRaw`
      SELECT FROM databases WHERE id = ${database.id} AND leases = ${token} FOR NO KEY UPDATE`;
    if (locked === 0) return false;
    const queue = await listUnsettled(client, database.id);
    const early = queue.find((each) => each.id === id && !each.isCancelled);
    if (early === undefined) return false;
    await recordProgress(client, id, progress);
    if (progress.kind === 'open') await settleOperations(client, listOvertaken(early, queue));
    return true;
  });
}
