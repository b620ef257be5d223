/** Applies the records of a log, one after another. */
import type { Entry, HardState } from '@windlass/raft';
import type { RecordContent } from './batch-codec.ts';
import type { LogPosition } from './segment-header.ts';

/** Term of the base if its entry was in a deleted segment. No entry has the term 0. */
const unknownTerm = 0;

export class Replay {
  #hardState: HardState;
  /** Position before the first entry of the log. */
  #base: LogPosition;
  #entries: Entry[] = [];
  #installed: LogPosition | null = null;

  constructor(base: LogPosition, hardState: HardState) {
    this.#base = base;
    this.#hardState = hardState;
  }

  get hardState(): HardState {
    return this.#hardState;
  }

  get base(): LogPosition {
    return this.#base;
  }

  /** The newest snapshot that has replaced the log. */
  get installed(): LogPosition | null {
    return this.#installed;
  }

  get last(): LogPosition {
    const newest = this.#entries.at(-1);
    return newest === undefined ? this.#base : { index: newest.index, term: newest.term };
  }

  /** Returns an error message if the record doesn't fit, otherwise null. */
  apply(content: RecordContent): string | null {
    if (content.hardState !== null) this.#hardState = content.hardState;
    if (content.install !== null) {
      this.#base = content.install;
      this.#installed = content.install;
      this.#entries = [];
    }
    const first = content.entries[0];
    if (first === undefined) return null;
    const lastIndex = this.last.index;
    const floorIndex = this.#installed?.index ?? 0;
    if (first.index <= floorIndex || first.index > lastIndex + 1) {
      return `entry ${first.index} doesn't fit the log, which has entries after ${floorIndex} up to ${lastIndex}`;
    }
    if (first.index <= this.#base.index) {
      // This replaces entries of a deleted segment, so the old base is no longer valid.
      this.#base = { index: first.index - 1, term: unknownTerm };
    }
    this.#entries.length = first.index - this.#base.index - 1;
    for (const entry of content.entries) this.#entries.push(entry);
    return null;
  }

  /** The term of an entry in the log, or of its base. Null for other indexes. */
  termAt(index: number): number | null {
    if (index === this.#base.index) {
      return this.#base.term === unknownTerm ? null : this.#base.term;
    }
    return this.#entries[index - this.#base.index - 1]?.term ?? null;
  }

  entriesAfter(index: number): readonly Entry[] {
    const count = index - this.#base.index;
    return count <= 0 ? this.#entries : this.#entries.slice(count);
  }
}
