/** Chooses the workers that a plan can use. */

import { compareText } from '@windlass/base';
import type { LeaseView, PlanView, WorkerView } from './types.ts';

export type Candidate = WorkerView & {
  /** True if its leases must move to other workers. */
  readonly isSurplus: boolean;
};

/** A worker with its leases. */
export type Slot = {
  readonly worker: Candidate;
  readonly quota: number;
  /** Number of its leases, including those that are being handed over to it. */
  readonly held: number;
  /** The leases that it can hand over, sorted by rank. */
  readonly movable: readonly LeaseView[];
};

/** The number at the end of a pod's name, such as 12 for `kds-consumer-12`; null if there is none. */
export function parseOrdinal(workerId: string): number | null {
  const digits = /-(\d{1,9})$/.exec(workerId)?.[1];
  return digits === undefined ? null : Number(digits);
}

/**
 * The live workers, sorted by ordinal (without one: last), then by name. Leases go to the first
 * max(1, min(replicas, live)) workers whose ordinal is below `replicas`. If there are none, they go to the
 * workers that are about to be removed. All others are surplus.
 */
export function listCandidates({ workers, replicas }: PlanView): readonly Candidate[] {
  const sorted = workers.toSorted(compare);
  const staying = sorted.filter(({ ordinal }) => ordinal === null || ordinal < replicas);
  const eligible = staying.length > 0 ? staying : sorted;
  const inEffect = new Set(eligible.slice(0, Math.max(1, replicas)));
  return sorted.map((worker) => ({ ...worker, isSurplus: !inEffect.has(worker) }));
}

function compare(left: WorkerView, right: WorkerView): number {
  const last = Number.MAX_SAFE_INTEGER;
  const byOrdinal = (left.ordinal ?? last) - (right.ordinal ?? last);
  return byOrdinal || compareText(left.workerId, right.workerId);
}
