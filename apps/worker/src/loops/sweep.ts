/** The sweeper: publishes a message for work that is due, unless the queue has one. See ADR 0003. */

import type { Round } from '@windlass/lifecycle';
import { type Work, type WorkQueue, type WorkQueues, wakeMissingMax } from '@windlass/nats';
import type { Log } from '@windlass/telemetry';

type Store = { readonly findDue: (withinMs?: number) => Promise<readonly Work[]> };

type SweepDeps = Readonly<Record<keyof WorkQueues, Store>> & {
  readonly queues: Readonly<Record<keyof WorkQueues, Pick<WorkQueue, 'wakeMissing'>>>;
  readonly log: Pick<Log, 'debug'>;
};

/**
 * A full sweep reads the whole backlog, and a longer backlog also lasts longer. At a fixed interval,
 * its total cost would be quadratic. With this pause, a worker reads about 330 names per second.
 */
const pausePerNameMs = 3;
/** Limits how long older work waits if NATS loses its message. */
const pauseMsMax = 30_000;
/**
 * Covers several rounds, because one can miss new work: its transaction may not have committed yet,
 * or its previous message may not be acknowledged yet.
 */
const newlyDueMs = 5_000;

/** Between full sweeps, a round only reads what has just become due, so that no retry waits. */
export function createSweepRound(deps: SweepDeps, queue: keyof WorkQueues): Round {
  let fullSweepAtMs = 0;
  /** When the last successful round began. */
  let sweptAtMs = 0;
  return async () => {
    const startedAtMs = performance.now();
    const hasGap = startedAtMs - sweptAtMs >= newlyDueMs;
    const isFull = hasGap || startedAtMs >= fullSweepAtMs;
    const due = await deps[queue].findDue(isFull ? undefined : newlyDueMs);
    const count = await deps.queues[queue].wakeMissing(due);
    if (count > 0) deps.log.debug('due_work_published', { queue, count });

    const hasMoreToPublish = count >= wakeMissingMax;
    const pauseMs = Math.min(due.length * pausePerNameMs, pauseMsMax);
    if (hasMoreToPublish) fullSweepAtMs = 0;
    else if (isFull) fullSweepAtMs = startedAtMs + pauseMs;
    sweptAtMs = startedAtMs;
    return true;
  };
}
