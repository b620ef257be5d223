/**
 * Remembers how far the log of one container was read. After a reconnect, the API repeats the last
 * second. That overlap is skipped, and proves that nothing is missing.
 */
const timestamp = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d) /;

/** Counts characters, because the API may split a long line differently each time. */
type Mark = { readonly time: string; readonly chars: number };

export class Position {
  /** The newest timestamp that was shown, and how much of its text. */
  shown: Mark = { time: '', chars: 0 };
  #read = this.shown;
  #isRepeating = false;

  /** Call this when a new stream starts. */
  rewind(): void {
    this.#read = { time: '', chars: 0 };
    this.#isRepeating = this.shown.time !== '';
  }

  /** Null if the line was already shown. */
  take(line: string): { time: string; text: string; isAfterGap: boolean } | null {
    const [prefix = '', seconds, fraction = '', zone] = timestamp.exec(line) ?? [];
    // In UTC and with nine digits, times can be compared as text.
    const utc = prefix && zone !== 'Z' ? new Date(`${seconds}${zone}`).toJSON() : seconds;
    const ownTime = utc ? `${utc.slice(0, 19)}.${fraction.padEnd(9, '0')}Z` : '';
    const time = ownTime || this.#read.time;
    const before = time === this.#read.time ? this.#read.chars : 0;
    const isAfterGap = this.#isRepeating && this.#read.time === '' && time > this.shown.time;
    // The timestamp counts as one character, so that empty lines count too.
    const head = Math.min(prefix.length, 1);
    const chars = head + line.length - prefix.length;
    this.#read = { time, chars: before + chars };
    const repeated = this.#isRepeating && time === this.shown.time ? this.shown.chars - before : 0;
    if (this.#isRepeating && time < this.shown.time) return null;
    if (repeated > 0 && repeated >= chars) return null;
    this.#isRepeating = false;
    this.shown = this.#read;
    const text = line.slice(prefix.length + Math.max(0, repeated - head));
    return { time: ownTime, text, isAfterGap };
  }
}
