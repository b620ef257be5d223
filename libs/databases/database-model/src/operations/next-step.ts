/**
 * Decides the next step of an operation on a database. The worker observes the cluster, calls `nextStep`, and
 * carries out this one step. It repeats this after each change in the cluster, and at regular intervals. So a
 * worker can fail at any time: the next one observes the current state and continues.
 *
 * The steps depend on the operation's method:
 *
 *     request:   make-request ──▶ wait (pending ⇄ progressing) ──▶ end
 *     change:    change-resource ──▶ wait ──▶ end, or restore-config
 *     deletion:  delete-resource ──▶ wait ──▶ remove-data ──▶ end
 *
 * Until the operator has started, a cancellation or the deadline ends the operation. A pending request is
 * withdrawn first. After the start, the operator can't be stopped. A cancellation then has no effect, and the
 * deadline is only reported (`report-deadline`): the user sees `deadline`, but the steps continue. The next
 * operation waits for `end`. There are two exceptions. A deletion doesn't wait for a creation or an overdue
 * operation (`leaseDatabase` in database-store). And a stuck operation can be superseded (`findSuccessor`).
 */

import { unreachable } from '@windlass/base';
import { RequestPhase, type RequestReading } from '../spec/index.ts';
import { isLarger, type Operation, OperationType, operationRules } from '../spec/operations.ts';

/** The result of an operation, as its user sees it. */
export const FinalStatus = {
  Done: 'done',
  Failed: 'failed',
  /** Cancelled before the operator started. */
  Cancelled: 'cancelled',
  /** A later operation, or a newer request to the operator, has replaced it. */
  Superseded: 'superseded',
  /** Not finished in time. If the operator has started, it may still finish. */
  Deadline: 'deadline',
} as const;
export type FinalStatus = (typeof FinalStatus)[keyof typeof FinalStatus];

/** The statuses of an operation that went wrong, and that nobody has cancelled or replaced. */
export const failureStatuses: readonly string[] = [FinalStatus.Failed, FinalStatus.Deadline];

/** The database's resource in the cluster. terminating: it is being deleted. */
type ResourceState = 'absent' | 'terminating' | 'present';

/** How the operation is carried out, and its progress. */
export type Method =
  /** A request to the operator; null if it doesn't exist. */
  | { readonly kind: 'request'; readonly request: RequestReading | null }
  /** A change of the resource itself, or its creation. */
  | {
      readonly kind: 'change';
      readonly creates: boolean;
      readonly isWritten: boolean;
      /** Why the operator failed; null if it hasn't. */
      readonly failure: string | null;
      /** Why the database rejected new parameters; null if it hasn't. */
      readonly rejection: string | null;
    }
  /** hasDataLeft: there are still volumes or credentials to delete. */
  | { readonly kind: 'deletion'; readonly hasDataLeft: boolean };

/** What the worker has observed about an operation, from its row and from the cluster. */
export type Observation = {
  readonly method: Method;
  readonly resource: ResourceState;
  /** The cluster is already in the desired state. Always false for a restart. */
  readonly isReached: boolean;
  /** It may undo a direct edit or a withdrawn `grow`, and needs no request if nothing differs. */
  readonly isRepair: boolean;
  /** A database that should run was halted outside of Windlass. The operator can't continue until it runs again. */
  readonly isHaltedByOthers: boolean;
  /** An earlier step has created the request, or written the change. */
  readonly wasSubmitted: boolean;
  readonly isCancelled: boolean;
  readonly isPastDeadline: boolean;
  /** The user already sees the status `deadline`. */
  readonly isOverdue: boolean;
  /** The result of `findSuccessor`. */
  readonly successor: OperationType | null;
};

/** Most operations finish sooner, so two of them in a row aren't taken for a correction. */
const stuckAfterMs = 120_000;

/**
 * The type of the operation that replaces a stuck one: a deletion that is next, or a correction
 * anywhere in the queue. A `grow` only gives way to a smaller one, and the caller checks its volumes.
 *
 * @param memory the size with which the current parameters are known to work
 */
export function findSuccessor(
  stuck: Operation,
  runningMs: number,
  later: readonly Operation[],
  memory = '0',
): OperationType | null {
  const { canUndo, fields } = operationRules[stuck.type];
  if (runningMs < stuckAfterMs) return null;
  if (canUndo && later[0]?.type === OperationType.Delete) return OperationType.Delete;
  const next = later.find(({ type }) => type === stuck.type && fields.length > 0);
  // It would take backups for off, and leave the stuck schedule in place.
  if (next?.change.backupSchedule === null) return null;
  // Parameters must fit the version and the memory, so these keep their order.
  const passes = (type: OperationType) =>
    next && later.slice(0, later.indexOf(next)).some((each) => each.type === type);
  if (stuck.type === 'reconfigure' && (passes('update') || passes('resize'))) return null;
  if (isLarger(memory, next?.change.memory ?? memory) && passes('reconfigure')) return null;
  const isSmaller = isLarger(stuck.change.storage ?? '0', next?.change.storage ?? '0');
  return next && (canUndo || isSmaller) ? next.type : null;
}

/** The steps that write to the cluster. */
export type Write =
  | 'make-request'
  /** Deletes a request that the operator hasn't started, or that is superseded. */
  | 'withdraw-request'
  | 'change-resource'
  /** Resumes the database after it was halted outside of Windlass. */
  | 'resume-resource'
  /** Undoes a rejected change, such as parameters with which the database wouldn't start again. */
  | 'restore-config'
  | 'delete-resource'
  | 'remove-data';

export type Step =
  /** With `failure`, the operation fails after the write, for this reason. */
  | { readonly kind: Write; readonly failure?: string }
  /** Nothing to do until something changes. While `isPending`, the operation can still be cancelled. */
  | { readonly kind: 'wait'; readonly isPending: boolean }
  /** Nothing is written yet, because the resource is being deleted. */
  | { readonly kind: 'wait-to-start' }
  /** Makes the operation overdue: the user sees the status `deadline`, but the operator continues. */
  | { readonly kind: 'report-deadline' }
  /** Settles the operation, so that the next one can start. An overdue one keeps the status `deadline`. */
  | {
      readonly kind: 'end';
      readonly status: FinalStatus;
      readonly reason: string;
      /** Its correction runs next, and inherits the fields that it doesn't set itself. */
      readonly isCorrected?: boolean;
    };

export function nextStep(observation: Observation): Step {
  const { method } = observation;
  switch (method.kind) {
    case 'request':
      return nextRequestStep(observation, method.request);
    case 'change':
      return nextChangeStep(observation, method);
    case 'deletion':
      return nextDeletionStep(observation, method.hasDataLeft);
    default:
      return unreachable(method);
  }
}

function nextRequestStep(observation: Observation, request: RequestReading | null): Step {
  if (observation.resource !== 'present') return missing;
  if (request === null) return nextStepWithoutRequest(observation);
  const { phase, message } = request;
  switch (phase) {
    case RequestPhase.Pending:
      return nextStepWhilePending(observation);
    case RequestPhase.Progressing:
      return nextStepWhileProgressing(observation);
    case RequestPhase.Successful:
      return done;
    case RequestPhase.Failed:
      return finish(FinalStatus.Failed, `The operator failed: ${message || 'no reason given'}`);
    case RequestPhase.Denied:
      return finish(FinalStatus.Failed, `The request was denied: ${message || 'no reason given'}`);
    case RequestPhase.Skipped:
      return observation.isReached
        ? done
        : finish(FinalStatus.Superseded, 'The operator carried out a newer request instead.');
    default:
      return unreachable(phase);
  }
}

/** The request hasn't been created yet, or has been deleted since. */
function nextStepWithoutRequest(observation: Observation): Step {
  if (observation.wasSubmitted) {
    // Either the step `withdraw-request` or another tool has deleted the request.
    if (observation.isCancelled) return cancelled;
    return supersede(observation) ?? finishBeforeStart(observation) ?? requestDeleted;
  }
  if (observation.isReached && observation.isRepair) return done;
  return finishBeforeStart(observation) ?? { kind: 'make-request' };
}

/** The operator hasn't started, so a cancellation or the deadline still withdraws the request. */
function nextStepWhilePending(observation: Observation): Step {
  const isSuperseded = observation.successor !== null;
  const finishesEarly = finishBeforeStart(observation) !== null;
  if (isSuperseded || finishesEarly) return { kind: 'withdraw-request' };
  return observation.isHaltedByOthers ? resume : { kind: 'wait', isPending: true };
}

/** The operator has started, so the request is only withdrawn if it is stuck and has a successor. */
function nextStepWhileProgressing(observation: Observation): Step {
  if (observation.successor !== null) return { kind: 'withdraw-request' };
  if (observation.isHaltedByOthers) return resume;
  return reportDeadline(observation) ?? wait;
}

function nextChangeStep(
  observation: Observation,
  { creates, isWritten, failure, rejection }: Extract<Method, { readonly kind: 'change' }>,
): Step {
  // Checked first, because a creation would mistake the old resource for its own.
  if (observation.resource === 'terminating' && !observation.wasSubmitted) {
    return finishBeforeStart(observation) ?? { kind: 'wait-to-start' };
  }
  // It may have no volumes yet, and a later repair would take that for lost data.
  if (creates && isWritten && observation.isHaltedByOthers)
    return reportDeadline(observation) ?? resume;
  if (observation.isReached) return done;
  if (failure !== null) return finish(FinalStatus.Failed, `The operator failed: ${failure}`);
  if (rejection !== null) {
    return {
      kind: 'restore-config',
      failure: `${rejection} The change was undone.`,
    };
  }
  if (isWritten) return supersede(observation) ?? reportDeadline(observation) ?? wait;
  if (observation.wasSubmitted) {
    return creates ? missing : changeReverted;
  }
  const earlyFinish = finishBeforeStart(observation);
  if (earlyFinish !== null) return earlyFinish;
  return creates || observation.resource === 'present' ? { kind: 'change-resource' } : missing;
}

/** Once a deletion has started, it can't be cancelled, and always continues to the end. */
function nextDeletionStep(observation: Observation, hasDataLeft: boolean): Step {
  if (observation.isCancelled && !observation.wasSubmitted) return cancelled;
  switch (observation.resource) {
    case 'present':
      return reportDeadline(observation) ?? { kind: 'delete-resource' };
    case 'terminating':
      return reportDeadline(observation) ?? wait;
    case 'absent':
      if (!hasDataLeft) return done;
      return reportDeadline(observation) ?? { kind: 'remove-data' };
    default:
      return unreachable(observation.resource);
  }
}

const wait: Step = { kind: 'wait', isPending: false };
const resume: Step = { kind: 'resume-resource' };
const done: Step = { kind: 'end', status: FinalStatus.Done, reason: '' };
const cancelled: Step = finish(
  FinalStatus.Cancelled,
  'The operation was cancelled before it started.',
);
const requestDeleted: Step = finish(
  FinalStatus.Failed,
  'The request to the operator was deleted outside of Windlass.',
);
const changeReverted: Step = finish(
  FinalStatus.Failed,
  'The change was reverted outside of Windlass.',
);
const missing: Step = finish(
  FinalStatus.Failed,
  'The database no longer exists in the cluster. To restore it with its existing data, use the operation `recreate`.',
);

/** Finishes an operation that hasn't started, if it was cancelled or its deadline has passed. Null: it can start. */
function finishBeforeStart({ isCancelled, isPastDeadline }: Observation): Step | null {
  if (isCancelled) return cancelled;
  return isPastDeadline
    ? finish(FinalStatus.Deadline, 'The deadline passed before the operator started.')
    : null;
}

function supersede({ successor }: Observation): Step | null {
  if (successor === null) return null;
  const reason = `It did not finish in two minutes, so a later operation (${successor}) has replaced it.`;
  const isCorrected = successor !== OperationType.Delete;
  return { kind: 'end', status: FinalStatus.Superseded, reason, isCorrected };
}

/** For an operation that can't be stopped any more. Null: there is nothing new to report. */
function reportDeadline({ isPastDeadline, isOverdue }: Observation): Step | null {
  return isPastDeadline && !isOverdue ? { kind: 'report-deadline' } : null;
}

function finish(status: FinalStatus, reason: string): Step {
  return { kind: 'end', status, reason };
}
