/**
 * Decides which operations give way to others, from the rules of each type (types/rules.ts). The store and
 * the worker carry these decisions out, and the API explains them (explain-wait.ts).
 *
 * A queue is the list of a database's unsettled operations: the one that has started, then the oldest.
 */

import { isCreation, OperationType } from '../spec/operations.ts';
import type { DatabaseSpec } from '../spec/types.ts';
import { cancelledBeforeStart, FinalStatus, type Interruption } from './next-step.ts';
import type { OperationCode, OperationParameters } from './operation-codes.ts';
import type { Operation } from './records.ts';
import { operationRules } from './types/index.ts';

export type QueueEntry = Omit<
  Operation,
  'canRetry' | 'origin' | 'createdBy' | 'createdAt' | 'isSettled' | 'code' | 'parameters'
>;

/** An operation that finishes without a further step. */
export type Settlement = {
  readonly id: string;
  readonly status: FinalStatus;
  /** By default its status, which is a code too. */
  readonly code?: OperationCode;
  readonly parameters?: OperationParameters;
  readonly reason: string;
};

/** Most operations finish sooner, so two of them in a row aren't taken for a correction. */
const stuckAfterMs = 120_000;

/** Whether an unsettled operation has run for two minutes, or is overdue. */
export function isStuck({ startedAt, endedAt }: QueueEntry, nowMs: number): boolean {
  return endedAt !== null || (startedAt !== null && nowMs - startedAt.getTime() >= stuckAfterMs);
}

/** Also true for a queued operation that has started early: see early-start.ts. */
export function hasStarted({
  status,
  step,
}: {
  readonly status?: string;
  readonly step?: string;
}): boolean {
  return status !== 'queued' || step === 'progressing';
}

function canStop(operation: QueueEntry, nowMs: number): boolean {
  const { stoppable } = operationRules[operation.type].queue;
  return stoppable === 'always' || (stoppable === 'when-stuck' && isStuck(operation, nowMs));
}

/** Whether a cancellation of an unsettled operation takes effect now. */
export function canCancel(operation: QueueEntry, nowMs: number): boolean {
  const { type, step } = operation;
  const waitsForOperator =
    type !== OperationType.Delete && (step === 'starting' || step === 'pending');
  return step === 'queued' || waitsForOperator || canStop(operation, nowMs);
}

export function isDeletion({ type, isCancelled }: QueueEntry): boolean {
  return type === OperationType.Delete && !isCancelled;
}

function dependsOn(later: QueueEntry, earlier: QueueEntry, spec: DatabaseSpec): boolean {
  return operationRules[later.type].queue.dependsOn.some((applies) =>
    applies({ earlier, later, spec }),
  );
}

/** The operation that replaces `running` if that gets stuck. It never overtakes what it depends on. */
export function findCorrection(
  running: QueueEntry,
  later: readonly QueueEntry[],
  spec: DatabaseSpec,
): QueueEntry | null {
  const wanted = later.filter(({ isCancelled }) => !isCancelled);
  const correction = wanted.find(({ type }) => type === running.type);
  if (correction === undefined || !operationRules[running.type].queue.isCorrectable) return null;
  const overtaken = wanted.slice(0, wanted.indexOf(correction));
  return overtaken.some((each) => dependsOn(correction, each, spec)) ? null : correction;
}

/** Why the worker must stop the running operation now; null if it continues. */
export function findInterruption(
  running: QueueEntry,
  later: readonly QueueEntry[],
  spec: DatabaseSpec,
  nowMs: number,
): Interruption | null {
  if (!canStop(running, nowMs)) return null;
  if (running.isCancelled) return 'cancellation';
  if (findCorrection(running, later, spec) !== null) return 'correction';
  // The deletion hasn't overtaken it, because there is a backup between them.
  const delaysDeletion =
    later.some(isDeletion) && !operationRules[running.type].queue.holdsDeletion;
  return delaysDeletion ? 'deletion' : null;
}

/**
 * The operations that must not start, because they depend on `ended`, directly or through others.
 *
 * @param status the real result of `ended`, even if its user sees `deadline`
 */
export function stopDependents(
  ended: QueueEntry,
  status: FinalStatus,
  later: readonly QueueEntry[],
  spec: DatabaseSpec,
): readonly Settlement[] {
  if (status === FinalStatus.Done) return [];
  const settlements: Settlement[] = [];
  let unmet = [ended];
  for (const each of later.filter(({ isCancelled }) => !isCancelled)) {
    // Cancelling a backup is how a user asks for a deletion without it.
    const isWaived = (earlier: QueueEntry) =>
      isDeletion(each) && earlier === ended && status === FinalStatus.Cancelled;
    const cause = unmet.find((earlier) => dependsOn(each, earlier, spec) && !isWaived(earlier));
    if (cause === undefined) {
      unmet = unmet.filter((earlier) => !isNewAttempt(each, earlier));
      continue;
    }
    unmet.push(each);
    settlements.push({
      id: each.id,
      status: status === FinalStatus.Superseded ? status : FinalStatus.Failed,
      code: 'dependency-failed',
      parameters: { dependency: cause.type },
      reason: `It was not started, because it depends on the ${cause.type} operation before it, which did not succeed.`,
    });
  }
  return settlements;
}

/** What follows a new attempt depends on that one instead. */
function isNewAttempt(later: QueueEntry, earlier: QueueEntry): boolean {
  const needsMemory = earlier.change.memory !== undefined;
  return later.type === earlier.type && (!needsMemory || later.change.memory !== undefined);
}

/** The operations that leave the queue before the worker takes the first of the rest. */
export function planSkips(
  queue: readonly QueueEntry[],
  spec: DatabaseSpec,
  nowMs: number,
): readonly Settlement[] {
  const settlements: Settlement[] = [];
  const isLeft = (operation: QueueEntry) => !settlements.some(({ id }) => id === operation.id);
  // The worker ends the first one, which may also change the state of the database.
  for (const each of queue.slice(1)) {
    const dropped = isLeft(each) ? dropQueued(each, nowMs) : null;
    if (dropped === null) continue;
    const later = queue.slice(queue.indexOf(each) + 1).filter(isLeft);
    settlements.push(dropped, ...stopDependents(each, dropped.status, later, spec));
  }
  return [...settlements, ...overtake(queue.filter(isLeft))];
}

function dropQueued({ id, isCancelled, deadline }: QueueEntry, nowMs: number): Settlement | null {
  if (isCancelled) return { id, status: FinalStatus.Cancelled, reason: cancelledBeforeStart };
  const reason = 'It waited behind another operation for 24 hours.';
  return deadline.getTime() < nowMs ? { id, status: FinalStatus.Deadline, reason } : null;
}

/** While a deletion waits for a backup, it drops nothing, because it may never start. */
function overtake(queue: readonly QueueEntry[]): readonly Settlement[] {
  const earlier = queue.slice(0, Math.max(0, queue.findLastIndex(isDeletion)));
  if (earlier.some(({ type }) => operationRules[type].queue.holdsDeletion)) return [];
  return earlier.map(({ id, type, isCancelled }) => ({
    id,
    // A cancelled creation doesn't count as created, so the deletion frees the name.
    status: isCancelled || isCreation(type) ? FinalStatus.Cancelled : FinalStatus.Superseded,
    reason: 'The database is deleted instead.',
  }));
}
