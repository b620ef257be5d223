/**
 * A round-robin queue: the shares take turns, and the items of one share keep their order. So the
 * first item of a share waits for at most one item of each other share. The caller limits the size.
 */
export class FairQueue<Item extends { readonly share: string }> {
  /** In the order of their turns. Invariant: no list is empty. */
  readonly #itemsByShare = new Map<string, Item[]>();

  push(item: Item): void {
    const { share } = item;
    const items = this.#itemsByShare.get(share) ?? [];
    items.push(item);
    this.#itemsByShare.set(share, items);
  }

  /** Removes the item whose turn it is. */
  shift(): Item | undefined {
    const [next] = this.#itemsByShare;
    if (next === undefined) return undefined;
    const [share, items] = next;
    const item = items.shift();
    this.#itemsByShare.delete(share);
    if (items.length > 0) this.#itemsByShare.set(share, items);
    return item;
  }

  /** Removes all items, in the order of their turns. */
  drain(): Item[] {
    const items: Item[] = [];
    for (let item = this.shift(); item !== undefined; item = this.shift()) items.push(item);
    return items;
  }
}
