/** Tells users what an operation waits for, and how to get past it. */
import { formatAge, toNameArguments } from '@windlass/base';
import type { Database } from '../diagnosis/types.ts';
import { isDiskFull } from '../drivers/full-disk.ts';
import { OperationType } from '../spec/operations.ts';
import { findEarlyStart } from './early-start.ts';
import {
  canCancel,
  findCorrection,
  findInterruption,
  isDeletion,
  isStuck,
  type QueueEntry,
} from './queue.ts';
import { operationRules } from './types/index.ts';

/** What the user can do if this unsettled operation doesn't finish. */
export function describeWayOut(operation: QueueEntry, name: string, nowMs: number): string {
  const { id, type } = operation;
  const { stoppable, isCorrectable } = operationRules[type].queue;
  const correct = isCorrectable ? 'If a value is wrong, apply the corrected file. ' : '';
  if (canCancel(operation, nowMs))
    return `${correct}To stop the ${type}, run \`windlass db cancel ${id}\`.`;
  if (operation.status === 'queued') return `${correct}The volumes are already being expanded.`;
  if (stoppable !== 'never') return `${correct}Once it has run for two minutes, you can cancel it.`;
  if (type === OperationType.Delete)
    return "If it doesn't finish, ask an admin to check the finalizers of its resource and volumes.";
  const remove = `\`windlass db delete ${toNameArguments(name)} --delete-data\``;
  return type === OperationType.Create
    ? `If it can't start with its values, remove it and any data with ${remove}, then apply the corrected file.`
    : `Stopping it could damage the data. If it hangs, fix the cause that the database's events show. As a last resort, restore a backup under another name, then run ${remove}.`;
}

/** For a user who only watches. Updates and restores can take long, so it suggests no deletion before their deadline. */
export function adviseWhileRunning(
  operation: QueueEntry,
  { name, spec }: Pick<Database, 'name' | 'spec'>,
  nowMs: number,
): string {
  const { type, endedAt } = operation;
  const restores = type === OperationType.Create && spec.restoredFrom !== null;
  const mayTakeLong = (restores || type === OperationType.Update) && endedAt === null;
  return mayTakeLong && !canCancel(operation, nowMs)
    ? "With a lot of data, this takes long. If it hangs, fix the cause that the database's events show."
    : describeWayOut(operation, name, nowMs);
}

/** The first operation of the queue with its way out, if it is stuck. Otherwise null. */
export function describeStuck(
  [first]: readonly QueueEntry[],
  name: string,
  nowMs: number,
): string | null {
  if (first === undefined || !isStuck(first, nowMs)) return null;
  const sinceMs = (first.startedAt ?? first.deadline).getTime();
  return `The ${first.type} operation has been running for ${formatAge(nowMs - sinceMs)}. ${describeWayOut(first, name, nowMs)}`;
}

/** What to add to the reason of an operation. Empty if it neither waits, nor delays others, nor is stuck. */
export function explainWait(
  id: string,
  queue: readonly QueueEntry[],
  database: Database,
  nowMs: number,
): string {
  const { name, spec } = database;
  const [first, ...later] = queue;
  const operation = queue.find((each) => each.id === id);
  if (first === undefined || operation === undefined) return '';
  const waitFor = (blocker: QueueEntry) =>
    `It waits for the ${blocker.type} operation. ${describeWayOut(blocker, name, nowMs)}`;
  if (operation !== first && isDeletion(operation)) {
    const holder = queue.find(
      (each) => operationRules[each.type].queue.holdsDeletion && !each.isCancelled,
    );
    return holder === undefined ? '' : waitFor(holder);
  }
  if (findEarlyStart(first, later, database, nowMs) === operation)
    return explainEarlyStart(first, database, nowMs);
  const isEnding = findInterruption(first, later, spec, nowMs) !== null;
  if (first.status === 'queued' || isEnding) return '';
  if (findCorrection(first, later, spec) !== null)
    return `Unless the running ${first.type} finishes within two minutes of its start, the later one replaces it.`;
  const advice = adviseWhileRunning(first, { name, spec }, nowMs);
  if (operation !== first)
    return isStuck(first, nowMs)
      ? waitFor(first)
      : `It waits for the ${first.type} operation. ${advice}`;
  const needsAdvice = later.length > 0 || isStuck(first, nowMs);
  return needsAdvice ? `The ${first.type} is still running. ${advice}` : '';
}

function explainEarlyStart(running: QueueEntry, database: Database, nowMs: number): string {
  const text = `It expands the volumes ahead of the queue, and finishes after the ${running.type} operation.`;
  const mayHaveOtherCause = isStuck(running, nowMs) && !isDiskFull(database);
  return mayHaveOtherCause ? `${text} ${adviseWhileRunning(running, database, nowMs)}` : text;
}
