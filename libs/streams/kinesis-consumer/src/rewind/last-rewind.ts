/**
 * The worker's side of a rewind (procedure.ts). A worker belongs to the generation in which it has
 * joined the fleet. It doesn't join during a rewind, and fails if one starts later.
 */
import type { InitialPosition, RewindRow } from '@windlass/stream-model';

export const incompleteRewindReason =
  'a rewind is in progress. If it was interrupted, run it again';

export class LastRewind {
  #row: RewindRow | null = null;

  get generation(): number {
    return this.#row?.generation ?? 0;
  }

  /** Replaces the initial position of the settings. null if there was no rewind. */
  get position(): InitialPosition | null {
    return this.#row?.position ?? null;
  }

  /** Returns false if the worker must wait, because only some leases may have been moved. */
  join(row: RewindRow | null): boolean {
    this.#row = row;
    return row === null || row.isComplete;
  }

  /** Whether another rewind has started since the worker joined. */
  isReplacedBy(row: RewindRow | null): boolean {
    return row !== null && row.generation !== this.generation;
  }
}
