/** Limits the sessions or watches per client address or tenant, so that none can exhaust them. */
import { computeShare } from '@windlass/lock-machine';
import { LockCode, type SessionOwner } from '@windlass/lock-wire';
import { LockFailure } from '../base/lock-failure.ts';

/** Each address can have this share of LOCK_SESSIONS_MAX. */
const addressShare = 0.1;

export class ClientQuota {
  readonly #what: 'sessions' | 'watches';
  readonly #total: number;
  readonly #max: number;
  readonly #counts = new Map<string, number>();

  constructor(what: 'sessions' | 'watches', sessionsMax: number) {
    this.#what = what;
    this.#total = sessionsMax;
    this.#max = Math.max(1, Math.floor(sessionsMax * addressShare));
  }

  /**
   * Takes a slot, and returns a function that releases it. Throws RESOURCE_EXHAUSTED at the limit.
   *
   * @param address null if the client has disconnected, which throws CANCELLED
   * @param owner if its share is enforced, the address doesn't count: tenants can have the same one
   */
  take(address: string | null, owner?: SessionOwner): () => void {
    if (address === null)
      throw new LockFailure(LockCode.Cancelled, 'the client cancelled the call');
    if (owner?.isEnforced) return () => undefined;
    const count = this.#counts.get(address) ?? 0;
    if (count < this.#max) return this.add(address);
    const message = `${this.#what}PerAddressMax: the clients at ${address} have ${count} ${this.#what}, and can't have more than a tenth of LOCK_SESSIONS_MAX (lock.sessionsMax)`;
    throw new LockFailure(LockCode.ResourceExhausted, message);
  }

  /** Like take(), for a tenant. Calls `onExceeded` even if the share isn't enforced. */
  takeShare(owner: SessionOwner, onExceeded: () => void): () => void {
    const key = `tenant ${owner.tenant}`;
    const count = this.#counts.get(key) ?? 0;
    if (count < computeShare(this.#total, owner)) return this.add(key);
    onExceeded();
    if (!owner.isEnforced) return this.add(key);
    const message = `${this.#what}PerTenantMax: this tenant has ${count} ${this.#what} on this node, which is its share of LOCK_SESSIONS_MAX (CLIENT_AUTH_SHARES)`;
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
