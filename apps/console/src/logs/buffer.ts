/** The lines of a log in memory. Each knows its first row and its first match. */
import { parseColours, type Style } from './colours.ts';

/** More than the 10 MiB that a kubelet keeps. Even on a phone, browsers can scroll that far. */
export const CHARS_MAX = 16_000_000;
export const LINES_MAX = 200_000;

export type Line = {
  /** Empty for the rest of a long line, and for our own notes. */
  readonly time: string;
  readonly text: string;
  readonly styles: readonly Style[];
  /** The number of rows and matches before this line, including dropped ones. */
  row: number;
  match: number;
};

export class LogBuffer {
  readonly lines: Line[] = [];
  droppedCount = 0;
  /** Where the next line will start. */
  end = { row: 0, match: 0 };
  columns = 80;
  #search = '';
  #pattern: RegExp | null = null;
  #chars = 0;

  get start(): Pick<Line, 'row' | 'match'> {
    return this.lines[0] ?? this.end;
  }

  append(time: string, raw: string): void {
    const line = { time, ...parseColours(raw), row: 0, match: 0 };
    this.#place(line);
    this.lines.push(line);
    this.#chars += getSize(line);
    if (this.#chars <= CHARS_MAX && this.lines.length <= LINES_MAX) return;
    // Removing moves all other lines, so make room for many.
    let count = 0;
    for (const old of this.lines) {
      if (this.#chars <= CHARS_MAX * 0.9 && this.lines.length - count <= LINES_MAX * 0.9) break;
      this.#chars -= getSize(old);
      count += 1;
    }
    this.droppedCount += this.lines.splice(0, count).length;
  }

  /** Sets the length of a row, and the text to find in any case. */
  arrange(columns: number, search: string): void {
    if (columns === this.columns && search === this.#search) return;
    this.columns = columns;
    this.#search = search;
    this.#pattern = search ? new RegExp(search.replaceAll(/[$(-+.?[-^{-}]/g, '\\$&'), 'gi') : null;
    this.end = { row: 0, match: 0 };
    for (const line of this.lines) this.#place(line);
  }

  /** The index of the line that has this row or match. */
  findIndex(key: 'row' | 'match', value: number): number {
    let [low, high] = [0, this.lines.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((this.lines[middle]?.[key] ?? 0) <= value) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Where each match starts. */
  findMatches(text: string): number[] {
    return this.#pattern ? Array.from(text.matchAll(this.#pattern), ({ index }) => index) : [];
  }

  /** Cuts one row of a line wherever a colour or a match starts or ends. */
  cutRow({ text, styles, match: firstMatch }: Line, row: number, matches: readonly number[]) {
    // An emoji has two code units, which must stay together.
    const align = (at: number) => at + Number((text.codePointAt(at - 1) ?? 0) > 0xffff);
    const end = Math.min(text.length, align((row + 1) * this.columns));
    const pieces: { text: string; className: string; match: number | null }[] = [];
    let [style, match] = [0, 0];
    const getMatch = () => matches[match] ?? Number.POSITIVE_INFINITY;
    for (let at = align(row * this.columns); at < end;) {
      while ((styles[style]?.start ?? end) <= at) style += 1;
      while (getMatch() + this.#search.length <= at) match += 1;
      const isMatch = getMatch() <= at;
      const edge = getMatch() + (isMatch ? this.#search.length : 0);
      const next = Math.min(end, styles[style]?.start ?? end, edge);
      const className = styles[style - 1]?.className ?? '';
      pieces.push({
        text: text.slice(at, next),
        className,
        match: isMatch ? firstMatch + match : null,
      });
      at = next;
    }
    return pieces;
  }

  #place(line: Line): void {
    line.row = this.end.row;
    line.match = this.end.match;
    this.end.row += Math.ceil(line.text.length / this.columns) || 1;
    while (this.#pattern?.test(line.text)) this.end.match += 1;
  }
}

/** Colours take memory too. */
const getSize = ({ text, styles }: Line) => text.length + styles.length * 8;
