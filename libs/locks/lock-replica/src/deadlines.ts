/**
 * A timer wheel for many deadlines. Items are in time slots, and are returned when their slot is
 * over. If an item was renewed in the meantime, the caller adds it again. So there is never a
 * search or a removal.
 */

/** Length of a slot. Items are returned at most this late. */
export const slotMs = 20;

export class Deadlines<Item> {
  readonly #slots = new Map<number, Item[]>();
  /** Every slot before this one is empty. */
  #nextSlot = 0;

  /** The item is returned at `atMs`, or up to one slot (and one turn of the caller) later. */
  add(atMs: number, item: Item): void {
    const slot = Math.max(Math.ceil(atMs / slotMs), this.#nextSlot);
    const waiting = this.#slots.get(slot);
    if (waiting === undefined) this.#slots.set(slot, [item]);
    else waiting.push(item);
  }

  /** Removes and returns the items whose slot is over. The caller adds items again if necessary. */
  due(nowMs: number): readonly Item[] {
    const last = Math.floor(nowMs / slotMs);
    if (last < this.#nextSlot) return nothing;
    const due = last - this.#nextSlot > this.#slots.size ? this.#sweep(last) : this.#walk(last);
    this.#nextSlot = last + 1;
    return due;
  }

  #walk(last: number): readonly Item[] {
    let due: Item[] | null = null;
    for (let slot = this.#nextSlot; slot <= last; slot += 1) {
      const items = this.#slots.get(slot);
      if (items === undefined) continue;
      this.#slots.delete(slot);
      due = due === null ? items : due.concat(items);
    }
    return due ?? nothing;
  }

  /** After a long pause, there are fewer used slots than slots to walk through. */
  #sweep(last: number): readonly Item[] {
    const slots = [...this.#slots.keys()].filter((slot) => slot <= last);
    slots.sort((left, right) => left - right);
    return slots.flatMap((slot) => {
      const items = this.#slots.get(slot) ?? [];
      this.#slots.delete(slot);
      return items;
    });
  }
}

const nothing: readonly never[] = [];
