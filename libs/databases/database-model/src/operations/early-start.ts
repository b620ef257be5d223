/**
 * With CloudNativePG, no operation finishes on a full disk, so a `grow` can't wait for its turn. It
 * starts early: the worker expands the volume claims, which disturbs no other operation. The `grow`
 * keeps its place and the status `queued`, with the step `progressing`. In its turn, the store sets
 * the step to `starting` again, and the `grow` changes the resource.
 */

import { diskFullReason } from '../drivers/full-disk.ts';
import { getDriver } from '../drivers/registry.ts';
import type { OperationType } from '../spec/operations.ts';
import { isDiskFilling } from '../usage/current-usage.ts';
import { FinalStatus } from './next-step.ts';
import { hasStarted, isStuck, type QueueEntry, type Settlement } from './queue.ts';
import type { Database } from './records.ts';
import { operationRules } from './types/index.ts';

type Typed = { readonly type: OperationType };

function canStartEarly({ type }: Typed): boolean {
  return operationRules[type].queue.onFullDisk === 'start-early';
}

/** Whether the open operations can't finish without this one. They are then no reason for the API to reject it. */
export function isRescue(
  operation: Typed,
  { healthReason }: Pick<Database, 'healthReason'>,
): boolean {
  return canStartEarly(operation) && healthReason === diskFullReason;
}

/**
 * The operation that expands the volumes now, or has begun to; null if all wait for their turn.
 * It ignores `dependsOn`, because a creation or a resumption may be what needs the space.
 */
export function findEarlyStart<Entry extends QueueEntry>(
  running: QueueEntry,
  later: readonly Entry[],
  database: Database,
  nowMs: number,
): Entry | null {
  const { engine, operator } = database;
  if (operator === null || getDriver(engine, operator).storage.expandedBy !== 'worker') return null;
  if (operationRules[running.type].queue.onFullDisk !== 'continue') return null;
  const wanted = later.filter((each) => canStartEarly(each) && !each.isCancelled);
  const isUrgent = wanted.some(hasStarted) || needsSpace(database, running, nowMs);
  return isUrgent ? (wanted.at(-1) ?? null) : null;
}

function needsSpace(database: Database, running: QueueEntry, nowMs: number): boolean {
  // PostgreSQL keeps running, and rejects writes, if only its tables have no room.
  if (isDiskFilling(database) || database.healthReason === diskFullReason) return true;
  // Nothing reports that the Job of a major update lacks space, and the user can't cancel it.
  const isDeadEnd =
    operationRules[running.type].queue.stoppable === 'never' && isStuck(running, nowMs);
  return isDeadEnd && database.health === 'unhealthy';
}

/** The queued operations that the store settles at an early start. In their turn, they would set another size. */
export function listOvertaken(
  early: QueueEntry,
  queue: readonly QueueEntry[],
): readonly Settlement[] {
  const reason = `A later ${early.type} has replaced it.`;
  return queue
    .slice(0, queue.indexOf(early))
    .filter((each) => each.type === early.type && each.status === 'queued' && !each.isCancelled)
    .map(({ id }) => ({ id, status: FinalStatus.Superseded, reason }));
}
