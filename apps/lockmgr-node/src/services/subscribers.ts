/**
 * Passes changes only to the watches and observers that they concern. A node can have 100,000 of
 * them, so a change must cost nothing for the others.
 */
import type { IndexedEvents } from '@windlass/lock-replica';
import type { ReplicaRunner } from '../replica/replica-runner.ts';

type Subscriber = {
  /** Gets the events of an entry whose keys start with the prefix, if there are any. */
  readonly onEvents: (events: IndexedEvents) => void;
  readonly onNotice: (kind: 'leader-changed' | 'state-received') => void;
};

export class Subscribers {
  /** By the length of their prefix, then by the prefix. So a key needs one lookup per length. */
  readonly #byLength = new Map<number, Map<string, Set<Subscriber>>>();

  constructor(runner: ReplicaRunner) {
    runner.onEvents(({ events, index }) => {
      for (const [length, byPrefix] of this.#byLength) {
        for (const [prefix, matching] of Map.groupBy(events, ({ key }) => key.slice(0, length))) {
          for (const each of byPrefix.get(prefix) ?? []) each.onEvents({ index, events: matching });
        }
      }
    });
    runner.onNotice(({ kind }) => {
      if (kind !== 'leader-changed' && kind !== 'state-received') return;
      for (const byPrefix of this.#byLength.values()) {
        for (const same of byPrefix.values()) for (const each of same) each.onNotice(kind);
      }
    });
  }

  /** Returns a function that removes the subscriber. Only its first call counts. */
  add(prefix: string, subscriber: Subscriber): () => void {
    const byPrefix = this.#byLength.get(prefix.length) ?? new Map<string, Set<Subscriber>>();
    const same = byPrefix.get(prefix) ?? new Set();
    this.#byLength.set(prefix.length, byPrefix.set(prefix, same.add(subscriber)));
    return () => {
      if (!same.delete(subscriber)) return;
      if (same.size === 0) byPrefix.delete(prefix);
      if (byPrefix.size === 0) this.#byLength.delete(prefix.length);
    };
  }
}
