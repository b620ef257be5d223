/** A diagnosis only suggests an operation that the API accepts, and that isn't bound to fail. */

import { canonicalJson } from '@windlass/base';
import type { Operation } from '../operations/records.ts';
import { backupDependencies } from '../operations/types/dependencies.ts';
import { operationRules } from '../operations/types/index.ts';
import { type OperationType, Operator } from '../spec/index.ts';
import type { DatabaseFacts } from './types.ts';

/** Not while one is open, or after one has failed: the finding about that one has the next steps. */
export function canSuggest(type: OperationType, { operations, accepts }: DatabaseFacts): boolean {
  const [last] = listAttempts(type, operations);
  const isOpenOrFailed = last !== undefined && (!last.isSettled || last.status === 'failed');
  return !isOpenOrFailed && accepts(type);
}

/** A backup also needs a running primary, and a store that it can write to. */
export function canSuggestBackup(facts: DatabaseFacts): boolean {
  const { health, unreadSince, operator, backupStore, backupStoreMissing } = facts.database;
  const isRunning = unreadSince === null && (health === 'healthy' || health === 'degraded');
  const lacksStore =
    backupStore === null ? operator === Operator.CloudNativePg : backupStoreMissing;
  const canUpload = !lacksStore && facts.database.archivingFailsSince === null;
  return isRunning && canUpload && !facts.backupObstacle && canSuggest('backup', facts);
}

/**
 * Whether a retry alone won't help: the same change has failed twice in a row, or the cluster
 * lacked something that it needs.
 *
 * @param failed the newest attempt of its type
 */
export function needsRepairFirst(failed: Operation, facts: DatabaseFacts): boolean {
  const [, previous] = listAttempts(failed.type, facts.operations);
  const hasFailedBefore =
    previous?.status === failed.status &&
    canonicalJson(previous.change) === canonicalJson(failed.change);
  return hasFailedBefore || failed.code === 'backups-unavailable';
}

/** Without a code, a failed backup may have stopped the operation, and a retry could then lose data. */
export function mayHaveLackedBackup({ code, type }: Operation): boolean {
  const { dependsOn } = operationRules[type].queue;
  return code === 'unknown' && dependsOn.some((each) => backupDependencies.includes(each));
}

function listAttempts(type: OperationType, operations: readonly Operation[]): readonly Operation[] {
  return operations.filter((each) => each.type === type && each.status !== 'cancelled');
}
