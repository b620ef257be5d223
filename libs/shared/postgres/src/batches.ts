/**
 * Batches for the hot paths: calls that arrive while a statement runs share the next one. An item
 * never fails because of another one: if PostgreSQL rejects a batch because of its data, each item
 * is retried alone.
 */

import { assert } from '@windlass/base';
import { isTransient } from '@windlass/errors';
import { type Batcher, createBatcher } from '@windlass/lifecycle';
import type { Metrics } from '@windlass/telemetry';
import { convertError, getSqlState } from './errors.ts';
import { retryRaces, type Sql, sql } from './query.ts';

/**
 * Items per statement. Enough to share one commit among all callers of a busy process, and few
 * enough that a statement takes at most about 20 ms.
 */
const itemsMax = 128;
/** A few seconds of work. Further callers get an error and should retry later. */
const queueMax = 8_192;
/** A statement costs as much as five of its items, which Kubernetes returns one by one. */
const backgroundPauseMs = 30;

/**
 * SQL to put after the query that reads the items from a JSON array. It removes no row. The
 * planner would expect 100 items, and scan a table of 10,000 rows for a single one. With a limit
 * that it doesn't know, it expects 10.
 */
export const limitItems = (count: number): Sql => sql`LIMIT (SELECT ${count}::int)`;

type Settled<Out> =
  { readonly ok: true; readonly value: Out } | { readonly ok: false; readonly error: unknown };

export type BatchOptions<In, Out> = {
  /** Name for metrics and errors, such as `accept`. */
  readonly name: string;
  readonly metrics: Metrics;
  /** No client waits for the result, so fewer statements matter more than latency. */
  readonly isBackground?: true;
  /**
   * Runs one statement or one transaction for all items. Returns a result per item, in the same
   * order. It may run several times, if it was rolled back.
   */
  readonly run: (items: readonly In[]) => Promise<readonly Out[]>;
};

type StatementBatcher<In, Out> = {
  /** Resolves with the item's own result, after its batch has run. */
  readonly add: (item: In) => Promise<Out>;
};

/** Runs one batch at a time. Calls that wait meanwhile share the next one, and its commit. */
export function createStatementBatcher<In, Out>(
  options: BatchOptions<In, Out>,
): StatementBatcher<In, Out> {
  const seconds = options.metrics.histogram(
    'postgres_batch_seconds',
    'Time that a batch of a hot path took in PostgreSQL.',
    ['operation'],
  );
  const sizes = options.metrics.histogram(
    'postgres_batch_items',
    'Items per batch of a hot path.',
    ['operation'],
    [1, 2, 4, 8, 16, 32, 64, itemsMax],
  );
  const labels = { operation: options.name };
  const batcher: Batcher<In, Settled<Out>> = createBatcher({
    name: options.name,
    itemsMax,
    queueMax,
    concurrency: 1,
    pauseMs: options.isBackground && backgroundPauseMs,
    run: async (items) => {
      sizes.observe(labels, items.length);
      const stopTimer = seconds.startTimer(labels);
      try {
        return await runIsolated(options.run, items);
      } finally {
        stopTimer();
      }
    },
  });
  return {
    add: async (item: In): Promise<Out> => {
      const settled = await batcher.add(item);
      if (settled.ok) return settled.value;
      throw settled.error;
    },
  };
}

async function runIsolated<In, Out>(
  run: BatchOptions<In, Out>['run'],
  items: readonly In[],
): Promise<readonly Settled<Out>[]> {
  try {
    const values = await retryRaces(() => run(items));
    assert(values.length === items.length, 'a batch gives one result per item');
    return values.map((value) => ({ ok: true, value }));
  } catch (error) {
    if (items.length === 1 || !isDataError(error)) {
      return items.map(() => ({ ok: false, error }));
    }
  }
  const settled: Settled<Out>[] = [];
  for (const item of items) settled.push(...(await runIsolated(run, [item])));
  return settled;
}

/** PostgreSQL responded with a permanent error, so an item is invalid. */
function isDataError(error: unknown): boolean {
  return getSqlState(error) !== null && !isTransient(convertError(error));
}
