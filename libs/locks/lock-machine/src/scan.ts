/**
 * Finds one page of locks, sorted by key. It works in slices, so that the machine isn't blocked.
 *
 * The first slices find the smallest keys, the last ones create the views. So a page is weakly
 * consistent:
 * - A lock that exists during the whole scan is on the page, unless smaller keys fill the page.
 * - A lock that is created or released during the scan may be on the page or not.
 * - Each view is correct for one moment of the scan.
 * - No key appears twice, even across pages.
 */
import { assert, required } from '@windlass/base';
import { findFirstWaiter, type Lock } from './records.ts';
import type { State } from './state.ts';
import type { LockView } from './types.ts';
import { toLockView } from './views.ts';

export class LockScan {
  readonly #state: State;
  readonly #prefix: string;
  readonly #afterKey: string;
  readonly #limit: number;
  readonly #isWaitedOnly: boolean;
  /** The smallest keys so far, at most `limit`, as a heap with the greatest key at its root. */
  readonly #heap: string[] = [];
  #part = 0;
  /** The sorted keys of the page; null until all parts have been read. */
  #keys: readonly string[] | null = null;
  #next = 0;
  readonly #views: LockView[] = [];

  constructor(
    state: State,
    prefix: string,
    afterKey: string,
    limit: number,
    isWaitedOnly: boolean,
  ) {
    assert(limit > 0, 'a page of locks needs a limit');
    this.#state = state;
    this.#prefix = prefix;
    this.#afterKey = afterKey;
    this.#limit = limit;
    this.#isWaitedOnly = isWaitedOnly;
  }

  /**
   * Reads about `recordsMax` records. It can read more, by up to one part of the table (1,000 to
   * 2,000 records) or one lock. Returns null if there is more to do. Don't call it after it
   * returned the page.
   */
  step(recordsMax: number): readonly LockView[] | null {
    let left = recordsMax;
    while (left > 0 && this.#keys === null) left -= this.#scanPart();
    const keys = this.#keys;
    if (keys === null) return null;
    while (left > 0 && this.#next < keys.length) {
      const lock = this.#state.locks.get(required(keys[this.#next], 'the key'));
      this.#next += 1;
      left -= lock !== undefined && this.#matches(lock) ? this.#addToPage(lock) : 1;
    }
    return this.#next === keys.length ? this.#views : null;
  }

  /**
   * The next page starts after this key; null if this is the last page. Available once the page is
   * complete. A page can be shorter than its limit, because locks can be released before their
   * views are created.
   */
  get lastKey(): string | null {
    const keys = required(this.#keys, 'the keys of the page');
    return keys.length < this.#limit ? null : required(keys.at(-1), 'the last key');
  }

  #scanPart(): number {
    const { locks } = this.#state;
    if (this.#part === locks.partCount) {
      this.#keys = this.#heap.toSorted();
      return this.#heap.length;
    }
    let seen = 1;
    for (const lock of locks.part(this.#part)) {
      const { key } = lock;
      seen += 1;
      if (this.#matches(lock) && key > this.#afterKey && key.startsWith(this.#prefix)) {
        this.#offer(key);
      }
    }
    this.#part += 1;
    return seen;
  }

  #matches(lock: Lock): boolean {
    return !this.#isWaitedOnly || findFirstWaiter(lock) !== null;
  }

  #addToPage(lock: Lock): number {
    const view = toLockView(lock);
    this.#views.push(view);
    return 1 + view.holderCount + view.waiters.length;
  }

  #offer(key: string): void {
    const heap = this.#heap;
    if (heap.length < this.#limit) {
      heap.push(key);
      siftUp(heap);
    } else if (key < required(heap[0], 'the root')) {
      heap[0] = key;
      siftDown(heap);
    }
  }
}

function siftUp(heap: string[]): void {
  let index = heap.length - 1;
  while (index > 0) {
    const parent = (index - 1) >>> 1;
    if (!swapIfGreater(heap, index, parent)) return;
    index = parent;
  }
}

function siftDown(heap: string[]): void {
  let index = 0;
  for (;;) {
    const left = 2 * index + 1;
    if (left >= heap.length) return;
    const right = left + 1;
    const isRight = right < heap.length && keyAt(heap, right) > keyAt(heap, left);
    const child = isRight ? right : left;
    if (!swapIfGreater(heap, child, index)) return;
    index = child;
  }
}

/** Swaps a child with its parent if the child is greater. */
function swapIfGreater(heap: string[], child: number, parent: number): boolean {
  const below = keyAt(heap, child);
  const above = keyAt(heap, parent);
  if (below <= above) return false;
  heap[child] = above;
  heap[parent] = below;
  return true;
}

function keyAt(heap: readonly string[], index: number): string {
  return required(heap[index], 'the key');
}
