/** What a step of an operation returns: its writes, and the state of the operation after them. */
import type { ClusterWrite } from '../../cluster/writes.ts';
import type { Step } from '../next-step.ts';
import type { Problem } from '../operation-codes.ts';

export type Outcome =
  | Extract<Step, { readonly kind: 'report-deadline' | 'end' }>
  /** pending: the operator has the request, but hasn't started. */
  | { readonly kind: 'pending' | 'progressing'; readonly reason?: string }
  /** Nothing has been submitted to the operator yet. */
  | { readonly kind: 'starting'; readonly reason: string };

export type Action = {
  readonly writes: readonly ClusterWrite[];
  /** Null if the step continues with what the writes have created, so it is planned again. */
  readonly outcome: Outcome | null;
};

/** The last writes of a successful operation, and what the user must know about them. The reason is usually empty. */
export type Completion = { readonly writes: readonly ClusterWrite[]; readonly reason: string };

/** Ends the operation without a write. */
export function toFailure(problem: Problem): Action {
  return { writes: [], outcome: { kind: 'end', status: 'failed', ...problem } };
}

/** After these writes, the operator has begun. */
export function toProgressing(writes: readonly ClusterWrite[]): Action {
  return { writes, outcome: { kind: 'progressing' } };
}
