/**
 * Finds the watches and observers that a log entry concerns. A node can have 100,000 subscribers,
 * and an entry can have 10,000 keys. So the cost depends on the sum of both, never on the product.
 */
import { countLeading } from './binary-search.ts';

export class Subscribers<Subscriber> {
  readonly #byPrefix = new Map<string, Set<Subscriber>>();
  /** Invariant: the keys of #byPrefix, in ascending order. */
  readonly #prefixes: string[] = [];

  /** Returns a function that removes the subscriber. Only its first call counts. */
  add(prefix: string, subscriber: Subscriber): () => void {
    const group = this.#byPrefix.get(prefix) ?? new Set();
    if (group.size === 0) {
      this.#byPrefix.set(prefix, group);
      this.#prefixes.splice(this.#countUpTo(prefix), 0, prefix);
    }
    group.add(subscriber);
    return () => {
      const wasLast = group.delete(subscriber) && group.size === 0;
      if (!wasLast) return;
      this.#byPrefix.delete(prefix);
      this.#prefixes.splice(this.#countUpTo(prefix) - 1, 1);
    };
  }

  *all(): Generator<Subscriber> {
    for (const group of this.#byPrefix.values()) yield* group;
  }

  /** Each subscriber whose prefix matches at least one of the keys, once. */
  *matching(keys: readonly string[]): Generator<Subscriber> {
    // Keys with the same beginning share the rest of their search.
    const searched = new Set<string>();
    for (const key of keys) {
      let candidate: string | null = key;
      while (candidate !== null && !searched.has(candidate)) {
        searched.add(candidate);
        yield* this.#byPrefix.get(candidate) ?? [];
        candidate = this.#shorten(candidate);
      }
    }
  }

  /**
   * The next shorter beginning of `text` that may have subscribers, or null if there is none.
   *
   * Whatever sorts between a text and one of its prefixes also starts with that prefix. So a prefix
   * with subscribers can't be longer than what the text has in common with its predecessor.
   */
  #shorten(text: string): string | null {
    const predecessor = this.#prefixes[countLeading(this.#prefixes, (each) => each < text) - 1];
    if (predecessor === undefined) return null;
    let length = 0;
    while (text.charCodeAt(length) === predecessor.charCodeAt(length)) length += 1;
    return text.slice(0, length);
  }

  #countUpTo(prefix: string): number {
    return countLeading(this.#prefixes, (each) => each <= prefix);
  }
}
