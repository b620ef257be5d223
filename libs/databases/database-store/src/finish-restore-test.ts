/**
 * Ends a restore test, inside the transaction that records a check of its copy. So no crash can
 * leave a result without the copy's deletion.
 */
import { judgeRestoreTest, OperationType, type RestoreTestResult } from '@windlass/database-model';
import type { DatabaseUpdate } from '@windlass/database-model/planner';
import { type Queryable, toInterval, truncateMessage } from '@windlass/postgres/sql';
import type { DatabaseLease, DatabaseRecord } from './contract.ts';
import { listUnsettled, openOperation } from './open-operation.ts';
import { recordTest, systemActor } from './restore-tests.ts';

/** The delay after a test that has proven nothing. Each attempt may download a whole backup. */
const retryMs = 6 * 3_600_000;
/** The delay after a failed deletion, which Kubernetes would probably reject again. */
const deletionRetryMs = 600_000;
/** A deletion continues after its deadline, so this only changes its status. */
const deletionDeadlineMs = 3_600_000;

/** Null if the database is no copy, or its restore continues. */
function findResult(
  { database, operation }: DatabaseLease,
  { operation: progress, spec, reading }: DatabaseUpdate,
): RestoreTestResult | null {
  if (database.testOf === null) return null;
  if (operation?.type !== OperationType.Create)
    return { status: 'skipped', reason: 'Its copy was deleted before the restore had finished.' };
  if (progress === null || progress.kind === 'open') return null;
  return judgeRestoreTest({
    status: progress.kind === 'overdue' ? 'deadline' : progress.status,
    reason: progress.reason,
    wasSubmitted: operation.step === 'pending' || operation.step === 'progressing',
    source: (spec ?? database.spec).restoredFrom ?? {},
    healthMessage: reading?.message ?? database.healthMessage,
  });
}

/** Clients wait for a copy's creation, so that only succeeds with a proof, and ends at its deadline. */
export function withTestResult(lease: DatabaseLease, update: DatabaseUpdate): DatabaseUpdate {
  const isCreating = lease.operation?.type === OperationType.Create;
  const result = isCreating ? findResult(lease, update) : null;
  const status = update.operation?.kind === 'settled' ? update.operation.status : null;
  const keepsOwnResult = status === 'cancelled' || status === 'failed';
  if (result === null || result.status === 'proven' || keepsOwnResult) return update;
  const { reason } = result;
  return { ...update, operation: { kind: 'settled', status: 'failed', code: 'failed', reason } };
}

/**
 * Records the result, and queues the deletion of the leased copy. Does nothing for a database
 * without the mark. Call it after the operation's progress was recorded.
 */
export async function finishTest(
  tx: Queryable,
  lease: DatabaseLease,
  update: DatabaseUpdate,
): Promise<void> {
  const { testOf, status } = lease.database;
  // The original may already have another test when a deleted copy is checked again.
  if (testOf === null || status === 'gone') return;
  const result = findResult(lease, update);
  if (result === null) return;
  await recordResult(tx, testOf, result);
  if (update.status !== 'gone') await deleteCopy(tx, lease);
}

/** Only the first result of a test counts. Locks the original's row, after that of the copy. */
async function recordResult(tx: Queryable, originalId: string, result: RestoreTestResult) {
  const isProven = result.status === 'proven';
  const hasFailed = result.status === 'failed';
  const count = await tx.$executeRaw`
    UPDATE databases
       SET verify_at = now() + CASE WHEN ${isProven} THEN verify_every_days * interval '24 hours'
                                    ELSE ${toInterval(retryMs)} END,
           last_restored_at = CASE WHEN ${isProven} THEN now() ELSE last_restored_at END,
           restore_failed_at = CASE WHEN ${hasFailed} THEN now()
                                    WHEN NOT ${isProven} THEN restore_failed_at END,
           restore_failure = CASE WHEN ${hasFailed} THEN ${truncateMessage(result.reason)}
                                  ELSE restore_failure END
     WHERE id = ${originalId} AND restore_test ->> 'status' = 'running'`;
  if (count > 0) await recordTest(tx, originalId, result, systemActor);
}

async function deleteCopy(tx: Queryable, { database, operation }: DatabaseLease): Promise<void> {
  // After its creation, a copy can have no operation but its deletion.
  if ((await listUnsettled(tx, database.id)).length > 0) return;
  const hasDeletionFailed = operation?.type === OperationType.Delete;
  if (hasDeletionFailed) {
    await tx.$executeRaw`
      UPDATE databases SET check_at = now() + ${toInterval(deletionRetryMs)} WHERE id = ${database.id}`;
    return;
  }
  await queueDataDeletion(tx, database, operation?.id);
}

/**
 * Deletes a locked database with its data, unasked. Only for restore tests and previews.
 *
 * @param after the ID of its last operation
 */
export async function queueDataDeletion(
  tx: Queryable,
  database: DatabaseRecord,
  after: string | undefined,
): Promise<void> {
  await openOperation(tx, {
    database,
    planned: { type: OperationType.Delete, change: {}, removesData: true },
    origin: 'user',
    actor: systemActor,
    key: null,
    payloadHash: '',
    deadlineMs: deletionDeadlineMs,
    traceparent: null,
    after,
  });
}
