/**
 * The record that describes a type of operation, and its defaults.
 * To add a type, see docs/internals/add-a-database-operation.md.
 */
import { ok, type Result } from '@windlass/base';
import type { ClusterWrite } from '../../cluster/writes.ts';
import { type Advice, advise, adviseCreateAgain, prepend, steps } from '../../diagnosis/advice.ts';
import type { ArchiveMark, DatabaseSpec, SpecChange } from '../../spec/index.ts';
import type { Step } from '../next-step.ts';
import type { Database } from '../records.ts';
import type { Action, Completion, Outcome } from '../steps/action.ts';
import { type Check, checkCombination, checkSameResource } from '../steps/checks.ts';
import type { OperationContext } from '../steps/context.ts';
import { observeProgress, type Progress } from '../steps/observe.ts';
import type { Revision } from '../steps/restore.ts';
import { submitChange, undoChange } from '../steps/submit.ts';
import type { Dependency } from './dependencies.ts';

export type OperationRules = {
  /** The fields of the spec that a request can set. It needs at least one of them. */
  readonly fields: readonly (keyof DatabaseSpec)[];
  /** The change of the spec that the operation always makes. */
  readonly sets?: SpecChange;
  readonly pastTense: string;
  /** What an outage during the operation is blamed on, such as `scaling`. Null if it never stops the primary. */
  readonly disruption: string | null;
  /** Windlass no longer runs the database afterwards. */
  readonly isRemoval: boolean;
  /** The database has no pods afterwards, and so no logs. */
  readonly stopsPods: boolean;
  /** Writing the backup schedule to the cluster is a part of its task, and it fails without that. */
  readonly writesSchedule: boolean;
  /** It determines whether the database has a backup schedule. `recreate` keeps the earlier choice. */
  readonly choosesSchedule: boolean;
  /** The resource gets an annotation with the operation's ID: see operation-mark.ts. */
  readonly marksResource: boolean;
  /** While it runs, the worker still makes the driver's `planRepairs`. */
  readonly allowsRepairs: boolean;
  /** The states of the database in which the API rejects it. The first match gives the reason. */
  readonly conflicts: readonly Conflict[];
  /** The worker makes these checks before each write that hands the operation to the operator. */
  readonly checks: readonly Check[];
  readonly queue: QueueRules;
  readonly steps: Steps;
};

/**
 * Returns the reason for the user, with the next steps; null if this state doesn't apply.
 *
 * @param database as it will be when the operation starts
 */
type Conflict = (database: Database, removesData: boolean) => Advice | null;

/** queue.ts applies these rules. There are no defaults, so that each new type needs a decision. */
type QueueRules = {
  /** When it can be stopped although the operator has started it. */
  readonly stoppable: 'always' | 'when-stuck' | 'never';
  /**
   * What then happens to a change that it has written to the resource. undo: the old values return.
   * leave: nothing. keep: it counts as made. A request to the operator is always withdrawn.
   */
  readonly onStop: 'undo' | 'leave' | 'keep';
  /** If it is stuck, a later operation of its type replaces it. */
  readonly isCorrectable: boolean;
  /** A deletion waits for it, instead of overtaking it. */
  readonly holdsDeletion: boolean;
  /**
   * Its part when the database needs space: see early-start.ts.
   *
   *     start-early   While it is queued, it expands the volumes before its turn.
   *     continue      While it runs, a queued operation may start early.
   *     hold          While it runs, nothing starts early, because the volumes aren't ours to keep.
   */
  readonly onFullDisk: 'start-early' | 'continue' | 'hold';
  readonly dependsOn: readonly Dependency[];
};

/** planner/plan-operation.ts calls the first three in each check. `nextStep` chooses among the next four. */
type Steps = {
  /** Makes the choices that the API has left open. The error says what the operation waits for. */
  readonly complete: (context: OperationContext) => Result<OperationContext, string>;
  /** Reads how far the operator has got. */
  readonly observe: (context: OperationContext) => Progress;
  /** Corrects the step that `nextStep` has chosen. */
  readonly revise: (context: OperationContext, step: Step) => Revision;
  /** Hands the change to the operator, after the checks have passed. */
  readonly submit: (context: OperationContext) => Action;
  /** While the operator works, this does the parts that the operator leaves undone. */
  readonly wait: (context: OperationContext, outcome: Waiting) => Action;
  /** Brings back the old values, after a rejection by the database, or a stop with `onStop: 'undo'`. */
  readonly undo: (context: OperationContext) => readonly ClusterWrite[];
  /** Runs when the database has reached the desired state. */
  readonly finish: (context: OperationContext) => Completion;
  /** The Secrets in which the operation has replaced a password. Their users are restarted. */
  readonly listRotated: (context: OperationContext) => readonly string[];
  /** What changes in the database's row when the operation ends, besides the spec. */
  readonly record: (context: OperationContext, hasTakenEffect: boolean) => RowChange;
};

export type Waiting = Extract<Outcome, { readonly kind: 'pending' | 'progressing' }>;

export type RowChange = {
  readonly status?: Database['status'];
  readonly archiveMark?: ArchiveMark;
  /** The reconciler would only see the backup in its next run. */
  readonly backedUpAt?: Date;
  /** The resource continues without Windlass. */
  readonly isUnadopted?: boolean;
};

export function whenDeleted(database: Database): Advice | null {
  if (database.status !== 'deleted') return null;
  return prepend('The database is deleted.', adviseCreateAgain(database));
}

export function whenHalted(database: Database): Advice | null {
  if (!database.spec.halted) return null;
  return advise(database, 'The database is halted. Resume it first.', [steps.resume]);
}

/** A change of a running database, which the driver writes and observes. */
export const usual: Omit<OperationRules, 'pastTense' | 'disruption' | 'queue'> = {
  fields: [],
  isRemoval: false,
  stopsPods: false,
  writesSchedule: false,
  choosesSchedule: false,
  marksResource: true,
  allowsRepairs: true,
  conflicts: [whenDeleted, whenHalted],
  checks: [checkSameResource, checkCombination],
  steps: {
    complete: ok,
    observe: observeProgress,
    revise: (context, step) => ({ context, writes: [], step }),
    submit: submitChange,
    wait: (_context, outcome) => ({ writes: [], outcome }),
    undo: undoChange,
    finish: () => ({ writes: [], reason: '' }),
    listRotated: () => [],
    record: () => ({}),
  },
};
