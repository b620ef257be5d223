/**
 * What currently fails on a bus, with the reason. A server can respond to pings and still reject
 * all work, because of a limit, a permission or a lost quorum. `Bus.check` reports this.
 */

/** Work that fails is retried within 20 s. So an older fault is no longer relevant. */
const faultValidMs = 30_000;

/** Keys name a kind of work, such as one consumer, so their number is small. */
export class Faults {
  readonly #faults = new Map<string, { readonly reason: string; readonly atMs: number }>();

  report(key: string, reason: string): void {
    this.#faults.set(key, { reason, atMs: performance.now() });
  }

  clear(key: string): void {
    this.#faults.delete(key);
  }

  /** The reason of one fault, or null. A denied permission is first, because it causes others. */
  find(): string | null {
    const current = [this.#faults.get('permission'), ...this.#faults.values()].find(
      (fault) => fault !== undefined && performance.now() - fault.atMs < faultValidMs,
    );
    return current?.reason ?? null;
  }
}
