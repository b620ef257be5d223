/**
 * Checks whether a snapshot is complete, and counts what it contains. It doesn't restore the state,
 * because that would need as much memory as the lock manager.
 */

import { fail, ok, type Result } from '@windlass/base';
import { BytesError } from './byte-reader.ts';
import { RecordKind, readHeader, type Totals } from './snapshot-format.ts';
import { SnapshotRecords } from './snapshot-records.ts';

export type SnapshotSummary = Totals & {
  /** Index of the last log entry that the snapshot includes. */
  readonly index: number;
};

/** Push all bytes in order, in pieces of any size. Then call finish(). */
export class SnapshotInspection {
  readonly #records = new SnapshotRecords((kind, reader) => {
    if (kind === RecordKind.Header) this.#index = readHeader(reader).index;
  });
  #index = 0;
  #problem: string | null = null;

  push(chunk: Uint8Array): void {
    this.#attempt(() => this.#records.push(chunk));
  }

  /** Returns what the snapshot contains, or what is wrong with it. */
  finish(): Result<SnapshotSummary, string> {
    this.#attempt(() => this.#records.finish());
    if (this.#problem !== null) return fail(this.#problem);
    return ok({ index: this.#index, ...this.#records.totals });
  }

  #attempt(read: () => void): void {
    if (this.#problem !== null) return;
    try {
      read();
    } catch (error) {
      if (!(error instanceof BytesError)) throw error;
      this.#problem = error.message;
    }
  }
}
