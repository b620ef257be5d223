/**
 * Decides which node to try next, and when: the leader if a node has named it, or else one after
 * the other, with growing delays and jitter. If there is no connection to the leader, the node that
 * names it forwards the session. The class does no I/O, and its random numbers are injected.
 */
import { backoffDelayMs, type Random } from '@windlass/base';
import { LockError } from '../lock-error.ts';
import {
  brokenSuspicionMs,
  electionAttemptsMax,
  electionBackoff,
  failureBackoff,
  outageBackoff,
  redirectsMax,
  timeoutSuspicionMs,
} from './limits.ts';

export type Route = {
  readonly address: string;
  /** The node at this address forwards the session to the leader. */
  readonly isForwarded: boolean;
};

type Failure = {
  readonly error: LockError;
  /** The node is assumed to be down until this time. */
  readonly suspectUntilMs: number;
  /**
   * After this time, a node that still names this one as the leader must forward the session.
   * Infinity if the client had connected to it, because a reconnect may work.
   */
  readonly forwardFromMs: number;
};

export class AddressPlan {
  readonly #addresses: readonly string[];
  readonly #random: Pick<Random, 'next'>;
  /** The next route, if a redirect has determined it. */
  #decided: Route | null = null;
  #next = 0;
  #current: Route = { address: '', isForwarded: false };
  /** The current node has served the session. */
  #isServed = false;
  /**
   * The last route was through a forwarding node. If that fails, the leader itself is tried again.
   */
  #wasForwarded = false;
  #failures = 0;
  #elections = 0;
  #redirects = 0;
  /** Blocked attempts since a node last served the session. */
  #blocked = 0;
  /**
   * Each node's last failure since the session was last served, by address, with the newest at the
   * end. Contains only known addresses and one leader.
   */
  readonly #failed = new Map<string, Failure>();

  /** @param start index of the first address to try, so that clients use different nodes */
  constructor(addresses: readonly string[], start: number, random: Pick<Random, 'next'>) {
    this.#addresses = addresses;
    this.#next = start % addresses.length;
    this.#random = random;
  }

  /** Returns how to connect next. Skips nodes that may be down, if there are others. */
  take(nowMs: number): Route {
    this.#isServed = false;
    if (this.#decided !== null) {
      this.#current = this.#decided;
      this.#decided = null;
      return this.#current;
    }
    const count = this.#addresses.length;
    const following = this.#addresses.map((_, step) => (this.#next + step) % count);
    const index =
      following.find((each) => !this.#isSuspect(this.#addresses[each] ?? '', nowMs)) ?? this.#next;
    this.#current = { address: this.#addresses[index] ?? '', isForwarded: false };
    this.#next = (index + 1) % count;
    return this.#current;
  }

  /** The last address that take() returned. */
  get current(): string {
    return this.#current.address;
  }

  /** Why the nodes that were tried don't serve the session. Empty if one does. */
  get reasons(): readonly { readonly address: string; readonly error: LockError }[] {
    const { address } = this.#current;
    const isFirstAttempt = this.#failed.size === 0 && !this.#isServed && address !== '';
    if (isFirstAttempt)
      return [{ address, error: new LockError('Unavailable', 'no response yet') }];
    return [...this.#failed].map(([failed, { error }]) => ({ address: failed, error }));
  }

  /** The next attempt uses the same node again. */
  stay(): void {
    this.#decided = this.#current;
  }

  /** The node serves the session, so earlier errors no longer count. */
  served(): void {
    this.#failures = 0;
    this.#elections = 0;
    this.#redirects = 0;
    this.#blocked = 0;
    this.#isServed = true;
    this.#wasForwarded = false;
    this.#failed.clear();
  }

  /** A certificate or proxy prevents the connection. Returns true once every address has failed. */
  blocked(): boolean {
    // Another node has named this one, and can forward the session to it.
    if (!this.#addresses.includes(this.#current.address)) return false;
    this.#blocked += 1;
    if (this.#blocked < this.#addresses.length) return false;
    this.#blocked = 0;
    return true;
  }

  /** The node names the leader ('' if unknown). Returns the delay before the next attempt. */
  redirected(leader: string, nowMs: number): number {
    const { address } = this.#current;
    const { forwardFromMs = Number.POSITIVE_INFINITY } = this.#failed.get(leader) ?? {};
    const isForwarded = !this.#wasForwarded && nowMs >= forwardFromMs;
    const isUsable = leader !== '' && leader !== address;
    if (isUsable && (isForwarded || !this.#isSuspect(leader, nowMs))) {
      this.#decided = { address: isForwarded ? address : leader, isForwarded };
      this.#wasForwarded = isForwarded;
      this.#redirects += 1;
      if (this.#redirects <= redirectsMax) return 0;
    }
    // A tunnel or a wildcard name can lead the leader's address to a follower.
    if (leader === address) this.#decided = { address, isForwarded: true };
    if (leader === '') this.#recordFailure(new LockError('NotLeader', 'no leader'), nowMs);
    this.#elections += 1;
    return this.#backOff(this.#elections, electionBackoff);
  }

  /** The connection broke, or timed out. Returns the delay before the next attempt. */
  failed(error: LockError, nowMs: number, isTimeout = false): number {
    const suspectUntilMs = nowMs + (isTimeout ? timeoutSuspicionMs : brokenSuspicionMs);
    const isUnreached = !this.#isServed && !this.#current.isForwarded;
    // If the leader is frozen, the forwarding node ends the stream after the election.
    const forwardFromMs = isTimeout ? nowMs : suspectUntilMs;
    this.#recordFailure(error, suspectUntilMs, isUnreached ? forwardFromMs : undefined);
    this.#failures += 1;
    // Another node may be up, so only back off after a full round of failures.
    const rounds = Math.ceil(this.#failures / this.#addresses.length);
    return this.#backOff(rounds, failureBackoff);
  }

  #backOff(attempts: number, policy: typeof failureBackoff): number {
    const isOutage = this.#elections + this.#failures > electionAttemptsMax;
    return backoffDelayMs(attempts, isOutage ? outageBackoff : policy, this.#random);
  }

  #recordFailure(
    error: LockError,
    suspectUntilMs: number,
    forwardFromMs = Number.POSITIVE_INFINITY,
  ): void {
    const { address } = this.#current;
    this.#failed.delete(address);
    if (this.#failed.size > this.#addresses.length) this.#failed.clear();
    this.#failed.set(address, { error, suspectUntilMs, forwardFromMs });
  }

  #isSuspect(address: string, nowMs: number): boolean {
    return (this.#failed.get(address)?.suspectUntilMs ?? 0) > nowMs;
  }
}
