/** The sweeper: publishes a message for work that is due, unless the queue has one. See ADR 0003. */
import { type Work, type WorkQueue, type WorkQueues, wakeMissingMax } from '@windlass/nats';
import type { Log } from '@windlass/telemetry';
import type { Round } from './loop.ts';

type Store = { readonly findDue: () => Promise<readonly Work[]> };

type SweepDeps = Readonly<Record<keyof WorkQueues, Store>> & {
  readonly queues: Readonly<Record<keyof WorkQueues, Pick<WorkQueue, 'wakeMissing'>>>;
  readonly log: Pick<Log, 'debug'>;
};

/**
 * A sweep reads the whole backlog, and a longer backlog also lasts longer. At a fixed interval, its
 * total cost would be quadratic. With this pause, a worker reads about 1,000 names per second.
 */
const pausePerNameMs = 1;
/** Limits how late a retry starts. */
const pauseMsMax = 30_000;

/** After it has read a long backlog, some rounds do nothing. */
export function createSweepRound(deps: SweepDeps, queue: keyof WorkQueues): Round {
  let nextSweepAtMs = 0;
  return async () => {
    if (performance.now() < nextSweepAtMs) return true;
    const due = await deps[queue].findDue();
    const count = await deps.queues[queue].wakeMissing(due);
    if (count > 0) deps.log.debug('due_work_published', { queue, count });
    const isAllPublished = count < wakeMissingMax;
    const pauseMs = isAllPublished ? Math.min(due.length * pausePerNameMs, pauseMsMax) : 0;
    nextSweepAtMs = performance.now() + pauseMs;
    return true;
  };
}
