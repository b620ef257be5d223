/**
 * Finds the watches and observers that a log entry concerns. A node can have 100,000 subscribers,
 * and an entry can have 10,000 keys. So the cost depends on the sum of both, never on the product.
 */
import { countLeading } from './binary-search.ts';

/** Takes about 20 ms with the longest keys. One key needs at most half as many steps. */
const stepsMax = 2_048;

export class Subscribers<Subscriber> {
  readonly #byPrefix = new Map<string, Set<Subscriber>>();
  /** Invariant: the keys of #byPrefix, in ascending order. */
  readonly #prefixes: string[] = [];

  /** Returns a function that removes the subscriber. Only its first call counts. */
  add(prefix: string, subscriber: Subscriber): () => void {
    const group = this.#byPrefix.get(prefix) ?? new Set();
    if (group.size === 0) {
      this.#byPrefix.set(prefix, group);
      this.#prefixes.splice(this.#countBefore(prefix), 0, prefix);
    }
    group.add(subscriber);
    return () => {
      const wasLast = group.delete(subscriber) && group.size === 0;
      if (!wasLast) return;
      this.#byPrefix.delete(prefix);
      this.#prefixes.splice(this.#countBefore(prefix), 1);
    };
  }

  *all(): Generator<Subscriber> {
    for (const group of this.#byPrefix.values()) yield* group;
  }

  /**
   * The subscribers whose prefix matches at least one of the keys. If the search takes too many
   * steps, all subscribers follow. Each of them then checks the keys in its own time slice.
   */
  *matching(keys: readonly string[]): Generator<Subscriber> {
    // Keys with the same beginning share the rest of their search.
    const searched = new Set<string>();
    for (const key of this.#pickRepresentatives(keys)) {
      let candidate: string | null = key;
      while (candidate !== null && !searched.has(candidate)) {
        searched.add(candidate);
        yield* this.#byPrefix.get(candidate) ?? [];
        candidate = this.#shorten(candidate);
      }
      if (searched.size > stepsMax) {
        yield* this.all();
        return;
      }
    }
  }

  /** Of the keys between two neighbouring prefixes, the lowest matches all that the others match. */
  #pickRepresentatives(keys: readonly string[]): Iterable<string> {
    const prefixes = this.#prefixes;
    const lowestByPosition = new Map<number, string>();
    for (const key of keys) {
      const position = countLeading(prefixes.length, (at) => (prefixes[at] ?? '') <= key);
      const lowest = lowestByPosition.get(position);
      if (lowest === undefined || key < lowest) lowestByPosition.set(position, key);
    }
    return lowestByPosition.values();
  }

  /**
   * The next shorter beginning of `text` that may have subscribers, or null if there is none.
   *
   * Whatever sorts between a text and one of its prefixes also starts with that prefix. So a prefix
   * with subscribers can't be longer than what the text has in common with its predecessor.
   */
  #shorten(text: string): string | null {
    const predecessor = this.#prefixes[this.#countBefore(text) - 1];
    return predecessor === undefined ? null : findCommonPrefix(text, predecessor);
  }

  #countBefore(text: string): number {
    return countLeading(this.#prefixes.length, (at) => (this.#prefixes[at] ?? '') < text);
  }
}

/** For long keys, this is several times faster than startsWith, which compares single characters. */
export function hasPrefix(key: string, prefix: string): boolean {
  const beginning = key.slice(0, prefix.length);
  return beginning === prefix;
}

function findCommonPrefix(left: string, right: string): string {
  const length = countLeading(right.length, (at) => hasPrefix(left, right.slice(0, at + 1)));
  return right.slice(0, length);
}
