/** A fault for a running stack. The schedule picks it, and undoes it after a while. */
import type { Random } from '@windlass/base';
import type { StackProcesses } from './stack-processes.ts';

/** Reverts the fault. Called once, even if the nemesis is interrupted. */
export type Undo = () => Promise<void>;

export type FaultContext = {
  readonly processes: StackProcesses;
  /** Makes the workload send a burst of requests, so that the fault hits a busy component. */
  readonly burst: () => void;
  /** Adds details to the fault's log line. */
  readonly note: (text: string) => void;
};

export type Fault = {
  /** For example `kill worker`. Unique. */
  readonly name: string;
  /** How often it occurs, relative to other faults: a whole number from 1. */
  readonly weight: number;
  /** How long it lasts before it is undone, in milliseconds. */
  readonly holdMs: { readonly min: number; readonly max: number };
  /** True if most of the platform can't work during the fault. Two such faults never overlap. */
  readonly isOutage: boolean;
  /** The component that it affects. A component has one fault at a time. Null: no component. */
  readonly component: string | null;
  /** @param random a separate stream, the same for the same seed and position in the schedule */
  readonly inject: (context: FaultContext, random: Random) => Promise<Undo>;
};

export const nothingToUndo: Undo = () => Promise.resolve();
