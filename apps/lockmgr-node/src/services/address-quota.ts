/** Limits the sessions or watches per client address, so that one client can't exhaust them. */
import { LockCode } from '@windlass/lock-wire';
import { LockFailure } from '../base/lock-failure.ts';

/** Each address can have this share of LOCK_SESSIONS_MAX. */
const addressShare = 0.1;

export class AddressQuota {
  readonly #what: 'sessions' | 'watches';
  readonly #max: number;
  readonly #counts = new Map<string, number>();

  constructor(what: 'sessions' | 'watches', sessionsMax: number) {
    this.#what = what;
    this.#max = Math.max(1, Math.floor(sessionsMax * addressShare));
  }

  /**
   * Takes a slot, and returns a function that releases it. Throws RESOURCE_EXHAUSTED at the limit.
   *
   * @param address null if the client has disconnected, which throws CANCELLED
   */
  take(address: string | null): () => void {
    if (address === null)
      throw new LockFailure(LockCode.Cancelled, 'the client cancelled the call');
    const count = this.#counts.get(address) ?? 0;
    if (count < this.#max) return this.add(address);
    const message = `${this.#what}PerAddressMax: the clients at ${address} have ${count} ${this.#what}, and can't have more than a tenth of LOCK_SESSIONS_MAX (lock.sessionsMax)`;
    throw new LockFailure(LockCode.ResourceExhausted, message);
  }

  /** Like take(), but ignores the limit. For sessions that already exist. */
  add(address: string): () => void {
    this.#counts.set(address, (this.#counts.get(address) ?? 0) + 1);
    let isTaken = true;
    return () => {
      if (!isTaken) return;
      isTaken = false;
      const left = (this.#counts.get(address) ?? 0) - 1;
      if (left > 0) this.#counts.set(address, left);
      else this.#counts.delete(address);
    };
  }
}
