/**
 * Counts the bytes that wait in a stream of grpc-js. The stream's own writableLength counts
 * messages of any size, because it is an object stream.
 */

/** Sent entries are removed in batches: at least this many, and at least half of the array. */
const leftMin = 32;

export class PendingBytes {
  /** Sizes of messages, oldest first. Those before #left have been sent. */
  readonly #sizes: number[] = [];
  #left = 0;
  #total = 0;

  get total(): number {
    return this.#total;
  }

  /** Call this when you write a message to the stream, with `sent` as its callback. */
  add(bytes: number): void {
    this.#sizes.push(bytes);
    this.#total += bytes;
  }

  /** Marks the oldest message as sent. All writes share this callback. */
  readonly sent = (): void => {
    this.#total -= this.#sizes[this.#left] ?? 0;
    this.#left += 1;
    // Removing entries one by one would shift up to 100,000 others each time.
    if (this.#left < leftMin || 2 * this.#left < this.#sizes.length) return;
    this.#sizes.splice(0, this.#left);
    this.#left = 0;
  };
}
