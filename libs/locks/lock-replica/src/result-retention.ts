/**
 * How many results of a session are stored for retries if its client doesn't acknowledge them. All
 * nodes have them in memory, 130 bytes each. So all sessions share one limit.
 */
import type { LockMachine, MachineCounts } from '@windlass/lock-machine';

/** 52 MB. Sessions that only renew can keep twice their share. */
const resultsMax = 400_000;

/** Enough, because clients retry within seconds, and have few calls in flight. */
const perSessionMax = 1_000;

/** A call is rejected if more later calls than this overtake it. 10,000 sessions need 42 MB. */
const perSessionMin = 32;

/** Without acknowledgements, results up to this sequence are deleted; 0: none. */
export function getAutoAcknowledged(machine: LockMachine, sessionId: number): number {
  return machine.getDiscardableSequence(sessionId, computeShare(machine.counts()));
}

/** True if so many results are stored that an acknowledgement is worth a separate command. */
export function isWorthLogging(
  machine: LockMachine,
  sessionId: number,
  acknowledgedSequence: number,
): boolean {
  const excess = machine.getDiscardableSequence(sessionId, 2 * computeShare(machine.counts()));
  return excess > 0 && excess <= acknowledgedSequence;
}

function computeShare({ limits, sessions }: MachineCounts): number {
  const share = Math.max(perSessionMin, Math.floor(resultsMax / sessions));
  return Math.min(share, perSessionMax, Math.floor(limits.unacknowledgedPerSessionMax / 2));
}
