/**
 * Natural batching: items that arrive while a batch is in flight become the next batch. A single
 * caller has no delay, and under load the batches grow on their own, up to a limit.
 */
import { assert } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { runWithTraceparent } from '@windlass/telemetry';

export type BatcherOptions<In, Out> = {
  /** Name of the queue, for errors, such as `accept`. */
  readonly name: string;
  /**
   * Processes a batch, and returns one result per item, in the same order. If items can fail
   * individually, put the error into the result. If `run` rejects, all items of the batch reject
   * with the same error. It must set its own deadline. It runs without a trace, because a batch
   * belongs to several.
   */
  readonly run: (items: readonly In[]) => Promise<readonly Out[]>;
  /** Items per batch, at least 1. */
  readonly itemsMax: number;
  /** Items that may wait. Further ones are rejected with `unavailable`. */
  readonly queueMax: number;
  /** Batches in flight at a time. Default: 1. */
  readonly concurrency?: number;
  /** Under load, the pause after a batch, which makes the next one larger. Default: none. */
  readonly pauseMs?: number | undefined;
};

export type Batcher<In, Out> = {
  /** Resolves with the item's result. Rejects with `unavailable` if the queue is full or closed. */
  readonly add: (item: In) => Promise<Out>;
  /** Number of waiting items, without those in flight. Invariant: at most queueMax. */
  readonly waiting: () => number;
  /** Rejects new items. Resolves when all accepted items are done. */
  readonly close: () => Promise<void>;
};

type Entry<In, Out> = {
  readonly item: In;
  readonly resolve: (result: Out) => void;
  readonly reject: (error: unknown) => void;
};

/** An overload usually ends after one batch, and clients can wait for a second. */
const retryAfterMs = 1_000;

export function createBatcher<In, Out>(options: BatcherOptions<In, Out>): Batcher<In, Out> {
  const { name, itemsMax, queueMax } = options;
  const concurrency = options.concurrency ?? 1;
  assert(itemsMax >= 1 && queueMax >= 1 && concurrency >= 1, `${name}: bounds of at least 1`);
  let queue: Entry<In, Out>[] = [];
  let inFlight = 0;
  let startPlanned = false;
  const closed = Promise.withResolvers<void>();
  let closing = false;

  const startBatches = (): void => {
    startPlanned = false;
    while (inFlight < concurrency && queue.length > 0) {
      const batch = queue.slice(0, itemsMax);
      queue = queue.slice(itemsMax);
      inFlight += 1;
      void runWithTraceparent(null, () => settle(options, batch)).then(() => {
        const isUnderLoad = batch.length + queue.length > 1 && queue.length < itemsMax;
        return options.pauseMs && isUnderLoad
          ? setTimeout(finishBatch, options.pauseMs)
          : finishBatch();
      });
    }
    if (closing && inFlight === 0) closed.resolve();
  };
  const finishBatch = (): void => {
    inFlight -= 1;
    planStart();
  };
  const planStart = (): void => {
    if (startPlanned || inFlight >= concurrency) return;
    startPlanned = true;
    // Waits until this turn of the event loop has read all sockets, so that more items join the
    // batch.
    setImmediate(startBatches);
  };
  return {
    add: (item) => {
      if (closing) return Promise.reject(unavailable('The server is shutting down.'));
      if (queue.length >= queueMax) {
        return Promise.reject(unavailable(`The server is overloaded: its ${name} queue is full.`));
      }
      const { promise, resolve, reject } = Promise.withResolvers<Out>();
      queue.push({ item, resolve, reject });
      planStart();
      return promise;
    },
    waiting: () => queue.length,
    close: () => {
      closing = true;
      startBatches();
      return closed.promise;
    },
  };
}

/** Runs one batch, and resolves or rejects its items. Never rejects itself. */
async function settle<In, Out>(
  { run, name }: BatcherOptions<In, Out>,
  batch: readonly Entry<In, Out>[],
): Promise<void> {
  try {
    const results = await run(batch.map(({ item }) => item));
    assert(results.length === batch.length, `${name}: a batch gives one result per item`);
    for (const [index, result] of results.entries()) batch[index]?.resolve(result);
  } catch (error) {
    for (const entry of batch) entry.reject(error);
  }
}

function unavailable(detail: string): WindlassError {
  return new WindlassError('unavailable', detail, { retryAfterMs });
}
