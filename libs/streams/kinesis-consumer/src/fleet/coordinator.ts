/**
 * Agrees on the maximum number of leases per worker, through the coordinator row. The first worker
 * that notices a change of the shards, the workers or a fixed maximum writes the row, unless
 * another worker has changed it in the meantime. The other workers use the new values.
 *
 * Workers may see a change at different times. So a worker writes when what it sees *changes*. If
 * the row still differs after a while, only the first live worker writes it again. Otherwise, two
 * workers that keep seeing different counts would overwrite each other forever.
 */

import type { Result } from '@windlass/base';
import { type Coordination, type FleetCounts, maxLeasesPerWorker } from '@windlass/stream-model';
import type { FleetTable, Time, Unavailable } from '../ports/index.ts';
import { parseBeganMs } from '../shard/positions.ts';

/** Other workers see a change of shards or replicas within two reads. */
const disagreementMs = 5_000;

type CoordinatorDeps = {
  readonly worker: string;
  readonly time: Time;
  /** The clock of Kinesis, which also sets the timestamps of the records. */
  readonly serviceMs: () => number | null;
  readonly table: FleetTable;
  /** A fixed maximum, or calculated by the formula. */
  readonly maxLeases: 'dynamic' | number;
};

export class Coordinator {
  readonly #deps: CoordinatorDeps;
  #seen: FleetCounts | null = null;
  #disagreesSinceMs: number | null = null;
  #current: Coordination | null = null;

  constructor(deps: CoordinatorDeps) {
    this.#deps = deps;
  }

  /** The values that were last agreed on. null until the first agreement. */
  get current(): Coordination | null {
    return this.#current;
  }

  /** When the application first started, milliseconds since 1970. null if unknown. */
  get createdMs(): number | null {
    return parseBeganMs(this.#current);
  }

  /**
   * Compares the row with what this worker sees, and writes it if necessary.
   * @param row the coordinator row, just read
   * @param isFirst whether this is the first of the live workers
   */
  async agree(
    row: Coordination | null,
    shardCount: number,
    workerCount: number,
    isFirst: boolean,
  ): Promise<Result<Coordination, Unavailable>> {
    const { maxLeases, serviceMs, table, time, worker } = this.#deps;
    const counts: FleetCounts = {
      shardCount,
      workerCount,
      maxLeasesPerWorker:
        maxLeases === 'dynamic' ? maxLeasesPerWorker(shardCount, workerCount) : maxLeases,
    };
    const isSame = hasCounts(row, counts);
    const hasChanged = !hasCounts(this.#seen, counts);
    if (isSame) this.#disagreesSinceMs = null;
    else this.#disagreesSinceMs ??= time.monotonicMs();
    const sinceMs = this.#disagreesSinceMs ?? time.monotonicMs();
    const isDue = hasChanged || (isFirst && time.monotonicMs() - sinceMs >= disagreementMs);
    if (row !== null && (isSame || !isDue)) {
      this.#seen = counts;
      this.#current = row;
      return { ok: true, value: row };
    }
    // If the row was deleted, the new one gets the old start time of the application.
    const createdAt =
      row === null
        ? new Date(this.createdMs ?? serviceMs() ?? time.nowMs()).toISOString()
        : row.createdAt;
    const agreed = await table.coordinate(row, { ...counts, updatedBy: worker, createdAt });
    if (!agreed.ok) return agreed;
    this.#seen = counts;
    this.#disagreesSinceMs = null;
    this.#current = agreed.value;
    return agreed;
  }
}

export function hasCounts(left: FleetCounts | null, right: FleetCounts): boolean {
  return (
    left?.shardCount === right.shardCount &&
    left.workerCount === right.workerCount &&
    left.maxLeasesPerWorker === right.maxLeasesPerWorker
  );
}
