/**
 * A map that is split into many parts. A single Map with a million entries blocks for more than
 * 50 ms whenever it grows. A part has only 1,000 to 2,000 entries, and grows in microseconds. The
 * order within a part depends on history, so nothing visible may depend on it.
 */
/** Must be a power of two. With 2,000,000 locks, each part has about 2,000. */
const partCount = 1_024;
const noParts: readonly null[] = Array.from({ length: partCount }, () => null);

export class Table<Key extends string | number, Value> {
  readonly partCount = partCount;
  /** Null until first used, because most machines in tests and small clusters stay small. */
  readonly #parts: (Map<Key, Value> | null)[] = [...noParts];
  /** Sorted indexes of the parts that aren't null. They make it fast to read a small machine. */
  readonly #used: number[] = [];
  readonly #hash: (key: Key) => number;
  #size = 0;

  constructor(hash: (key: Key) => number) {
    this.#hash = hash;
  }

  get size(): number {
    return this.#size;
  }

  get(key: Key): Value | undefined {
    return this.#parts[this.#getPartIndex(key)]?.get(key);
  }

  /** The key must be new. */
  add(key: Key, value: Value): void {
    const index = this.#getPartIndex(key);
    const part = this.#parts[index] ?? this.#begin(index);
    part.set(key, value);
    this.#size += 1;
  }

  delete(key: Key): void {
    if (this.#parts[this.#getPartIndex(key)]?.delete(key) === true) this.#size -= 1;
  }

  /** The first part from `index` on that may have entries; partCount if there is none. */
  usedFrom(index: number): number {
    return this.#used.find((each) => each >= index) ?? partCount;
  }

  /** The values of one part, from 0 to partCount - 1. */
  part(index: number): Iterable<Value> {
    return this.#parts[index]?.values() ?? [];
  }

  *values(): Generator<Value> {
    for (const index of this.#used) for (const value of this.part(index)) yield value;
  }

  #begin(index: number): Map<Key, Value> {
    const part = new Map<Key, Value>();
    this.#parts[index] = part;
    const after = this.#used.findIndex((each) => each > index);
    this.#used.splice(after === -1 ? this.#used.length : after, 0, index);
    return part;
  }

  #getPartIndex(key: Key): number {
    return this.#hash(key) & (partCount - 1);
  }
}

/** FNV-1a over UTF-16 code units, with its upper bits folded into the lower ones. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  }
  return hash ^ (hash >>> 15);
}

/** IDs are random, so their low bits need no hashing. */
export function hashId(id: number): number {
  return id | 0;
}
