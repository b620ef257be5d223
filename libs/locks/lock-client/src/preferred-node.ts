/**
 * Remembers which node to try first for calls and streams without a session. Otherwise, each of
 * them would wait for a frozen node again. The newest evidence counts: a response, a failure, or a
 * move of the client's session.
 */
export class PreferredNode {
  readonly #addresses: readonly string[];
  readonly #getSessionAddress: () => string;
  #address: string;
  #sessionAddress = '';

  /** @param getSessionAddress returns the last node of the session, or '' before the first one */
  constructor(addresses: readonly string[], getSessionAddress: () => string) {
    this.#addresses = addresses;
    this.#getSessionAddress = getSessionAddress;
    this.#address = addresses[0] ?? '';
  }

  /** The node to try first. It may be a leader that isn't among the configured addresses. */
  get(): string {
    const sessionAddress = this.#getSessionAddress();
    if (sessionAddress !== this.#sessionAddress) {
      this.#sessionAddress = sessionAddress;
      this.#address = sessionAddress;
    }
    return this.#address;
  }

  responded(address: string): void {
    this.#address = address;
  }

  /** Returns the node to try next. Later calls start there too, even if this one gives up. */
  failed(address: string): string {
    const nextIndex = (this.#addresses.indexOf(address) + 1) % this.#addresses.length;
    const next = this.#addresses[nextIndex] ?? address;
    if (this.#address === address) this.#address = next;
    return next;
  }
}
