/**
 * Finds out from the rows whether workers of the Kinesis Client Library (KCL) are alive in the same
 * table. A worker is alive if its rows change, by the clock of the observer. A row's existence
 * proves nothing: a stopped KCL worker leaves its rows for a day, and its name in leases forever.
 *
 * - A 3.x worker writes its metrics every 30 s, and the leader renews the lock every 30 s. It
 *   counts as alive until neither has changed for three times as long. KCL itself forgets it after
 *   twice as long.
 * - A 2.x worker is only visible in its leases. If an owner isn't one of our workers, it counts as
 *   alive after its counters have changed in two scans. A single change can be the last write of
 *   one of our workers whose row has just been deleted.
 *
 * Read next: duties.ts (what we do for KCL) and rebalance.ts (what we leave to KCL).
 */

import { currentOwner, type LeaderLock, type Lease } from '@windlass/stream-model';
import type { KclRows, KclWorkerRow, TableScan } from '../ports/index.ts';

/** Three intervals of KCL's metrics (workerMetricsReporterFreqInMillis), or of lock renewals. */
const rowsMs = 90_000;

/** A worker without a write for this long is dead. Just over one interval of KCL's metrics. */
export const deadMs = 35_000;

/** A multiple of the failover time. KCL 2.x takes a lease after one failover time. */
const leasesAfter = 3;

/** A multiple of the failover time. KCL 3.x first renews a lease after 0.75 to 1.2 of it. */
const firstRenewalAfter = 2;

/** Number of scans in which leases of an owner must have changed. */
const movesMin = 2;

/** A multiple of the failover time. Our workers leave free leases to KCL's leader for this long. */
const leaderGracePeriod = 2;

export const noKclRows: KclRows = { workers: [], lock: null, assigns: false, hasHistory: false };

type Counted = {
  readonly owner: string;
  readonly counter: number;
  /** When the owner got the lease. null after its first renewal. */
  readonly givenMs: number | null;
};

type KclScan = TableScan & {
  readonly isOurs: (worker: string) => boolean;
  readonly nowMs: number;
};

export class KclPresence {
  readonly #failoverMs: number;
  /** Until when each worker counts as alive. */
  readonly #liveUntil = new Map<string, number>();
  readonly #versions = new Map<string, string>();
  readonly #counters = new Map<string, Counted>();
  readonly #moves = new Map<string, { readonly count: number; readonly lastMs: number }>();
  /** When each worker last wrote anything. */
  readonly #lastWrites = new Map<string, number>();
  /** When each worker last renewed a lease. */
  readonly #renewals = new Map<string, number>();
  #rows = noKclRows;
  #lockSinceMs = 0;
  #isFirst = true;
  #firstMs = 0;
  #isOurs: (worker: string) => boolean = () => false;
  #workers: readonly string[] = [];
  #isLed = false;

  constructor({ failoverMs }: { readonly failoverMs: number }) {
    this.#failoverMs = failoverMs;
  }

  /** KCL workers that are alive, as of the last scan. Sorted. */
  get workers(): readonly string[] {
    return this.#workers;
  }

  get isLive(): boolean {
    return this.#workers.length > 0;
  }

  /** Whether a KCL worker is the leader, and assigns leases without an owner. */
  get isLed(): boolean {
    return this.#isLed;
  }

  /** KCL workers that pick up leases assigned to them. Sorted. */
  get receivers(): readonly string[] {
    const { assigns, workers } = this.#rows;
    if (!assigns) return [];
    const withMetrics = new Set(workers.map(({ workerId }) => workerId));
    return this.#workers.filter((worker) => withMetrics.has(worker));
  }

  /** Picks a KCL worker for the lease at index `at`, round-robin. null if there is none. */
  pickReceiver(at: number): string | null {
    const { receivers } = this;
    return receivers[at % Math.max(1, receivers.length)] ?? null;
  }

  get hasHistory(): boolean {
    return this.#rows.hasHistory;
  }

  get lock(): LeaderLock | null {
    return this.#rows.lock;
  }

  /** No lease has changed for the failover time. Metrics don't count: they can be 30 s old. */
  #hasStoppedRenewing(worker: string, nowMs: number): boolean {
    const renewedMs = this.#renewals.get(worker);
    return renewedMs === undefined || nowMs - renewedMs >= this.#failoverMs;
  }

  /** The metrics of a KCL worker that has stopped renewing, while other KCL workers are alive. */
  findStaleRow(worker: string, nowMs: number): KclWorkerRow | null {
    if (!this.isLive || this.#isOurs(worker) || !this.#hasStoppedRenewing(worker, nowMs))
      return null;
    return this.#rows.workers.find((row) => row.workerId === worker) ?? null;
  }

  /**
   * KCL's leader may give a lease to a worker that has stopped, while its metrics still count. Such
   * a handover isn't carried out. Our worker keeps reading until the leader forces the handover, or
   * KCL is gone.
   */
  mayGiveTo(worker: string | null, nowMs: number): boolean {
    return worker === null || !this.isLive || !this.#isDead(worker, nowMs);
  }

  /** The worker isn't one of ours, and hasn't written anything for so long that it must be dead. */
  #isDead(worker: string, nowMs: number): boolean {
    const seenMs = this.#lastWrites.get(worker) ?? this.#firstMs;
    return !this.#isFirst && !this.#isOurs(worker) && nowMs - seenMs >= deadMs;
  }

  /** The lock has no owner, or its owner hasn't renewed it in time. */
  isLockFree(nowMs: number): boolean {
    const { lock } = this.#rows;
    if (lock === null || lock.released) return true;
    return nowMs - this.#lockSinceMs >= lock.leaseDurationMs;
  }

  /**
   * Whether our workers may take a lease that is free or expired. If KCL's leader could assign it,
   * the leader gets twice the time that it needs. This doesn't apply if the owner has stopped
   * renewing its leases: KCL relies on metrics, which show a dead worker as alive for a minute, and
   * assigns leases of one dead worker to another. This was measured to take 52 s, and 176 s if the
   * dead worker was the leader.
   * @param unchangedMs how long the lease has been unchanged
   */
  mayTake(lease: Lease, unchangedMs: number, nowMs: number): boolean {
    if (this.#awaitsFirstRenewal(lease, nowMs)) return false;
    if (!this.isLed) return true;
    const owner = currentOwner(lease);
    if (owner !== null && this.#hasStoppedRenewing(owner, nowMs)) return true;
    const freeAfterMs = owner === null ? 0 : this.#failoverMs;
    return unchangedMs >= freeAfterMs + leaderGracePeriod * this.#failoverMs;
  }

  /** KCL has just given it to this owner, so an unchanged counter doesn't mean anything yet. */
  #awaitsFirstRenewal(lease: Lease, nowMs: number): boolean {
    const { givenMs, owner } = this.#counters.get(lease.leaseKey) ?? {};
    if (!this.isLive || owner === undefined || this.#isOurs(owner)) return false;
    return typeof givenMs === 'number' && nowMs - givenMs < firstRenewalAfter * this.#failoverMs;
  }

  saw({ isOurs, kcl, leases, nowMs }: KclScan): void {
    this.#sawRows(kcl, nowMs);
    this.#recordLeases(leases, nowMs);
    if (this.#isFirst) this.#firstMs = nowMs;
    this.#isFirst = false;
    this.#isOurs = isOurs;
    for (const [worker, untilMs] of this.#liveUntil) {
      if (untilMs <= nowMs) this.#liveUntil.delete(worker);
    }
    for (const [worker, writtenMs] of this.#lastWrites) {
      const isOld = nowMs - writtenMs >= Math.max(deadMs, this.#failoverMs);
      if (!isOld) continue;
      this.#lastWrites.delete(worker);
      this.#renewals.delete(worker);
    }
    // Remove our workers while they are known. After they stop, they would look like KCL's.
    for (const worker of [...this.#liveUntil.keys(), ...this.#moves.keys()]) {
      if (!isOurs(worker)) continue;
      this.#liveUntil.delete(worker);
      this.#moves.delete(worker);
    }
    this.#workers = [...this.#liveUntil.keys()].toSorted();
    const { lock } = kcl;
    this.#isLed =
      this.isLive && lock !== null && !isOurs(lock.ownerName) && !this.isLockFree(nowMs);
  }

  #sawRows(kcl: KclRows, nowMs: number): void {
    const { lock } = kcl;
    if (lock?.recordVersionNumber !== this.#rows.lock?.recordVersionNumber)
      this.#lockSinceMs = nowMs;
    this.#rows = kcl;
    const seen = kcl.workers.map(({ lastUpdateSeconds, workerId }) => ({
      key: `worker ${workerId}`,
      worker: workerId,
      version: String(lastUpdateSeconds),
    }));
    if (lock !== null)
      seen.push({ key: 'lock', worker: lock.ownerName, version: lock.recordVersionNumber });
    const present = new Set(seen.map(({ key }) => key));
    for (const { key, version, worker } of seen) {
      const known = this.#versions.get(key);
      this.#versions.set(key, version);
      // In the first scan, a row may belong to a worker that died long ago.
      if (known === version || this.#isFirst) continue;
      this.#lastWrites.set(worker, nowMs);
      this.#markLive(worker, nowMs + rowsMs);
    }
    for (const key of this.#versions.keys()) if (!present.has(key)) this.#versions.delete(key);
  }

  #recordLeases(leases: KclScan['leases'], nowMs: number): void {
    const moved = new Set<string>();
    const present = new Set<string>();
    for (const lease of leases) {
      const owner = currentOwner(lease);
      if (owner === null) continue;
      const { counter, leaseKey } = lease;
      present.add(leaseKey);
      const known = this.#counters.get(leaseKey);
      const isSame = known?.owner === owner;
      const hasMoved = isSame && known.counter !== counter;
      if (hasMoved) moved.add(owner);
      const givenMs = isSame ? known.givenMs : nowMs;
      this.#counters.set(leaseKey, { owner, counter, givenMs: hasMoved ? null : givenMs });
    }
    for (const key of this.#counters.keys()) if (!present.has(key)) this.#counters.delete(key);
    const lastsMs = leasesAfter * this.#failoverMs;
    for (const owner of moved) {
      this.#lastWrites.set(owner, nowMs);
      this.#renewals.set(owner, nowMs);
      const count = (this.#moves.get(owner)?.count ?? 0) + 1;
      this.#moves.set(owner, { count, lastMs: nowMs });
      if (count >= movesMin) this.#markLive(owner, nowMs + lastsMs);
    }
    for (const [owner, { lastMs }] of this.#moves) {
      if (nowMs - lastMs >= lastsMs) this.#moves.delete(owner);
    }
  }

  #markLive(worker: string, untilMs: number): void {
    this.#liveUntil.set(worker, Math.max(untilMs, this.#liveUntil.get(worker) ?? 0));
  }
}
