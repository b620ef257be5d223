/**
 * Models a worker of the Kinesis Client Library (KCL), as other workers see it: what it writes,
 * when, and with which conditions. It follows the rows and requests in the testdata of
 * @windlass/lease-table, with KCL's default intervals.
 *
 * - A 2.x worker takes unowned or expired leases up to its share. Otherwise, it steals one lease at
 *   a time from the worker that has the most. Its renewals only check the counter, so it doesn't
 *   notice handovers.
 * - A 3.x worker writes metrics. One of them holds the leader lock. It assigns unowned or expired
 *   leases, and balances with graceful handovers. The other workers pick up the leases assigned to
 *   them.
 *
 * Its processor writes records to the same log as our workers. KCL only checks the counter when it
 * writes a checkpoint.
 */
import type { Random } from '@windlass/base';
import {
  compareCheckpoints,
  currentOwner,
  filterRunnable,
  isShardEnd,
  type Lease,
  listLeasesToCreate,
  planLeasesAtShardEnd,
  shardEnd,
} from '@windlass/stream-model';
import { splitRecords } from '../shard/split-records.ts';
import type { KclRowsModel } from './kcl-rows.ts';
import { countLeases, findLeastLoaded, isOwnedAs } from './kcl-shares.ts';
import type { OutputModel } from './output.ts';
import type { StreamModel } from './stream.ts';
import type { TablesModel } from './tables.ts';
import type { VirtualTime } from './virtual-time.ts';

export type KclVersion = '2.x' | '3.x';

export type KclWorkerOptions = {
  readonly name: string;
  readonly version: KclVersion;
  readonly failoverMs: number;
  readonly time: VirtualTime;
  readonly random: Random;
  readonly tables: TablesModel;
  readonly stream: StreamModel;
  readonly output: OutputModel;
};

const metricsMs = 30_000;
const lockMs = 30_000;
/** A worker with older metrics gets no leases. */
const staleMs = 60_000;
const handoverTimeoutMs = 30_000;
/** How often its processor reads the available records. */
const readMs = 500;
const recordsPerRead = 200;
/**
 * Time from getting a lease to its first renewal, as a multiple of the failover time, as measured
 * with 3.5.1. Later renewals come sooner.
 */
const firstRenewal = { min: 0.75, max: 1.2 };
/** Delay between reading the rows and writing what follows from them. */
const decisionMsMax = 300;

type Observation = {
  readonly counter: number;
  readonly owner: string | null;
  readonly sinceMs: number;
};

export class KclWorkerModel {
  readonly name: string;
  readonly version: KclVersion;
  readonly #options: KclWorkerOptions;
  readonly #held = new Map<string, Lease>();
  /** When each lease is renewed for the first time. */
  readonly #renewsFrom = new Map<string, number>();
  readonly #observations = new Map<string, Observation>();
  /** Handovers as seen by the leader, by lease key, with the time when each is forced. */
  readonly #forceAt = new Map<string, { readonly next: string | null; readonly atMs: number }>();
  #isOver = false;
  #isIdle = false;
  #lockVersion: string | null = null;
  #lockSeen: { readonly version: string; readonly sinceMs: number } | null = null;

  constructor(options: KclWorkerOptions) {
    this.name = options.name;
    this.version = options.version;
    this.#options = options;
  }

  get holdings(): number {
    return this.#held.size;
  }

  get leads(): boolean {
    const { lock } = this.#rows;
    return (
      lock !== null &&
      lock.ownerName === this.name &&
      lock.recordVersionNumber === this.#lockVersion
    );
  }

  start(): void {
    const { failoverMs, random } = this.#options;
    this.#every(failoverMs / 3, () => this.#renew());
    this.#every(readMs, () => this.#read());
    if (this.version === '3.x') {
      this.#rows.assigns = true;
      this.#report();
      this.#every(metricsMs, () => this.#report());
      this.#every(lockMs * (0.9 + 0.2 * random.next()), () => this.#elect());
      this.#every(failoverMs / 3, () => this.#discover());
      this.#every(2 * failoverMs, () => this.#assign());
    } else this.#every(2 * failoverMs, () => this.#take());
  }

  /** The worker continues as before, but assigns no leases. */
  pauseLeading(): void {
    this.#isIdle = true;
  }

  /** Stops normally: only releases the lock. The owners of the leases and the metrics stay. */
  stop(): void {
    const { lock } = this.#rows;
    if (this.leads && lock !== null) this.#rows.release(lock);
    this.kill();
  }

  kill(): void {
    this.#isOver = true;
    this.#held.clear();
  }

  get #rows(): KclRowsModel {
    return this.#options.tables.kcl;
  }

  #every(ms: number, act: () => void): void {
    this.#options.time.after(ms * (0.95 + 0.1 * this.#options.random.next()), () => {
      if (this.#isOver) return;
      act();
      this.#every(ms, act);
    });
  }

  #report(): void {
    this.#rows.metrics.set(this.name, this.#options.time.nowMs);
  }

  /** Writes if `holds` is true, like KCL with its conditions. null: rejected. */
  #write(
    leaseKey: string,
    holds: (now: Lease) => boolean,
    change: (now: Lease) => Partial<Lease>,
  ): Lease | null {
    return this.#options.tables.change(`${this.name} kcl`, leaseKey, holds, change);
  }

  #renew(): void {
    for (const lease of this.#held.values()) {
      if (this.#options.time.nowMs < (this.#renewsFrom.get(lease.leaseKey) ?? 0)) continue;
      const renewed = this.#write(
        lease.leaseKey,
        (now) =>
          now.counter === lease.counter && (this.version === '2.x' || now.checkpointOwner === null),
        (now) => ({ counter: now.counter + 1 }),
      );
      if (renewed !== null) this.#held.set(lease.leaseKey, renewed);
      else this.#onRenewalRejected(lease);
    }
  }

  /** A rejected renewal can mean a requested handover. Then gives the lease to the next owner. */
  #onRenewalRejected({ counter, leaseKey }: Lease): void {
    const { tables } = this.#options;
    const row = tables.leases.get(leaseKey);
    const isRequested = row?.checkpointOwner === this.name && row.counter === counter;
    this.#held.delete(leaseKey);
    if (!isRequested || this.version === '2.x') return;
    const sameOwners = (now: Lease) =>
      now.owner === row.owner && now.checkpointOwner === row.checkpointOwner;
    this.#write(leaseKey, sameOwners, (now) => ({
      checkpointOwner: null,
      counter: now.counter + 1,
    }));
  }

  /** Picks up the leases that are assigned to this worker. */
  #discover(): void {
    for (const lease of this.#options.tables.leases.values()) {
      const isMine = lease.owner === this.name && lease.checkpointOwner === null;
      if (isMine && !isShardEnd(lease.checkpoint) && !this.#held.has(lease.leaseKey)) {
        this.#held.set(lease.leaseKey, lease);
        const { failoverMs, random, time } = this.#options;
        const { max, min } = firstRenewal;
        const waitMs = failoverMs * (min + (max - min) * random.next());
        this.#renewsFrom.set(lease.leaseKey, time.nowMs + waitMs);
      }
    }
  }

  #elect(): void {
    const { time } = this.#options;
    const { lock } = this.#rows;
    if (this.leads && lock !== null) {
      this.#lockVersion = this.#rows.renew(lock)?.recordVersionNumber ?? null;
      return;
    }
    if (lock !== null && this.#lockSeen?.version !== lock.recordVersionNumber) {
      this.#lockSeen = { version: lock.recordVersionNumber, sinceMs: time.nowMs };
    }
    const isExpired =
      lock === null || time.nowMs - (this.#lockSeen?.sinceMs ?? 0) >= lock.leaseDurationMs;
    if (isExpired)
      this.#lockVersion = this.#rows.take(this.name, lock)?.recordVersionNumber ?? null;
  }

  /** Updates what this worker has seen of each lease. Returns those that can be taken. */
  #findFreeLeases(): readonly Lease[] {
    const { failoverMs, tables, time } = this.#options;
    const leases = filterRunnable([...tables.leases.values()]);
    return leases.filter((lease) => {
      const { counter, leaseKey } = lease;
      const owner = currentOwner(lease);
      const known = this.#observations.get(leaseKey);
      if (known?.counter !== counter || known.owner !== owner) {
        this.#observations.set(leaseKey, { counter, owner, sinceMs: time.nowMs });
        return owner === null;
      }
      return owner === null || time.nowMs - known.sinceMs >= failoverMs;
    });
  }

  /** Like 2.x: takes leases up to its share, or steals one. */
  #take(): void {
    const { random, tables } = this.#options;
    const free = this.#findFreeLeases();
    this.#sync();
    const leases = filterRunnable([...tables.leases.values()]);
    const counts = countLeases(leases, free);
    const share = Math.ceil(
      leases.length / Math.max(1, new Set([...counts.keys(), this.name]).size),
    );
    const own = counts.get(this.name) ?? 0;
    const needed = share - own;
    for (const lease of free.slice(0, Math.max(0, needed))) this.#seize(lease);
    if (needed <= 0 || free.length > 0) return;
    const [most] = [...counts].toSorted(([, left], [, right]) => right - left);
    if (most === undefined || most[1] <= share) return;
    const theirs = leases.filter((lease) => currentOwner(lease) === most[0]);
    if (theirs.length > 0) this.#seize(random.pick(theirs));
  }

  #seize(lease: Lease): void {
    const { leaseKey } = lease;
    this.#decide(() => {
      const taken = this.#write(
        leaseKey,
        (now) => now.counter === lease.counter,
        (now) => ({ owner: this.name, checkpointOwner: null, counter: now.counter + 1 }),
      );
      if (taken !== null) this.#held.set(leaseKey, taken);
    });
  }

  /** Delays the action, so that other workers can write between the read and the write. */
  #decide(act: () => void): void {
    const { random, time } = this.#options;
    time.after(decisionMsMax * random.next(), () => {
      if (!this.#isOver) act();
    });
  }

  /** Like the leader of 3.x. */
  #assign(): void {
    if (!this.leads || this.#isIdle) {
      this.#observations.clear();
      this.#forceAt.clear();
      return;
    }
    const { tables, time } = this.#options;
    const live = [...this.#rows.metrics].filter(([, ms]) => time.nowMs - ms < staleMs);
    const free = this.#findFreeLeases();
    this.#sync();
    const leases = filterRunnable([...tables.leases.values()]);
    const counts = countLeases(leases, free);
    const load = new Map(live.map(([worker]) => [worker, counts.get(worker) ?? 0]));
    const isFree = new Set(free.map(({ leaseKey }) => leaseKey));
    for (const lease of leases) {
      if (isFree.has(lease.leaseKey)) this.#give(lease, findLeastLoaded(load), load);
      else this.#force(lease);
    }
    this.#balance(
      leases.filter(({ leaseKey }) => !isFree.has(leaseKey)),
      load,
    );
  }

  #give(lease: Lease, to: string | null, load: Map<string, number>): void {
    if (to === null) return;
    load.set(to, (load.get(to) ?? 0) + 1);
    this.#decide(() => {
      this.#write(lease.leaseKey, isOwnedAs(lease), (now) => ({
        owner: to,
        checkpointOwner: null,
        counter: now.counter + 1,
      }));
    });
  }

  /** If a handover takes too long, completes it without the old owner. */
  #force(lease: Lease): void {
    const { failoverMs, time } = this.#options;
    const { checkpointOwner, leaseKey, owner } = lease;
    const known = this.#forceAt.get(leaseKey);
    if (checkpointOwner === null) {
      this.#forceAt.delete(leaseKey);
    } else if (known === undefined || known.next !== owner) {
      const atMs = time.nowMs + handoverTimeoutMs + failoverMs;
      this.#forceAt.set(leaseKey, { next: owner, atMs });
    } else if (time.nowMs >= known.atMs) {
      this.#write(leaseKey, isOwnedAs(lease), (now) => ({
        checkpointOwner: null,
        counter: now.counter + 1,
      }));
    }
  }

  #balance(leases: readonly Lease[], load: Map<string, number>): void {
    for (const lease of leases) {
      const { checkpointOwner, leaseKey, owner } = lease;
      const [least, most] = [findLeastLoaded(load), owner === null ? 0 : (load.get(owner) ?? 0)];
      if (owner === null || least === null || checkpointOwner !== null) continue;
      if (most - (load.get(least) ?? 0) < 2) continue;
      load.set(owner, most - 1);
      load.set(least, (load.get(least) ?? 0) + 1);
      this.#decide(() => {
        const requested = { owner: least, checkpointOwner: owner };
        this.#write(leaseKey, isOwnedAs(lease), () => requested);
      });
    }
  }

  /** Creates missing leases. */
  #sync(): void {
    const { stream, tables } = this.#options;
    const missing = listLeasesToCreate({
      shards: stream.shards,
      leases: [...tables.leases.values()],
      initialPosition: { kind: 'trim-horizon' },
    });
    if (!missing.ok) return;
    for (const lease of missing.value) tables.insert(`${this.name} kcl`, lease);
  }

  /** Stores the available records, writes a checkpoint, and finishes the shard if it has ended. */
  #read(): void {
    for (const lease of this.#held.values()) {
      const { output, stream } = this.#options;
      const { leaseKey } = lease;
      const last = output.entriesOf(leaseKey).at(-1);
      const done = last === undefined ? lease.checkpoint : last.record;
      const records = [
        ...splitRecords(lease.leaseKey, stream.recordsOf(leaseKey), done, () => undefined),
      ]
        .filter((record) => record !== 'working')
        .slice(0, recordsPerRead);
      const stored = output.publish(leaseKey, records, last?.sequence ?? 0);
      if (stored.kind !== 'stored' && records.length > 0) continue;
      const at = output.entriesOf(leaseKey).at(-1)?.record;
      if (at !== undefined) this.#checkpoint(leaseKey, at);
      const isClosed = stream.shard(leaseKey).endingSequenceNumber !== null;
      if (isClosed && records.length === 0) this.#finish(leaseKey);
    }
  }

  #checkpoint(leaseKey: string, { sequenceNumber }: { readonly sequenceNumber: string }): void {
    const lease = this.#held.get(leaseKey);
    const checkpoint = { sequenceNumber, subSequenceNumber: 0 };
    if (lease === undefined || compareCheckpoints(lease.checkpoint, checkpoint) >= 0) return;
    const written = this.#write(
      leaseKey,
      ({ counter }) => counter === lease.counter,
      ({ counter }) => ({ checkpoint, counter: counter + 1 }),
    );
    if (written !== null) this.#held.set(leaseKey, written);
  }

  #finish(leaseKey: string): void {
    const { stream, tables } = this.#options;
    const lease = this.#held.get(leaseKey);
    if (lease === undefined) return;
    const plan = planLeasesAtShardEnd({
      lease,
      leases: [...tables.leases.values()],
      shards: stream.shards,
      initialPosition: { kind: 'trim-horizon' },
    });
    if (!plan.ok) return;
    const { childShardIds, leases } = plan.value;
    for (const child of leases) tables.insert(`${this.name} kcl`, child);
    this.#write(
      leaseKey,
      ({ counter }) => counter === lease.counter,
      ({ counter }) => ({ checkpoint: shardEnd, childShardIds, counter: counter + 1 }),
    );
    this.#held.delete(leaseKey);
  }
}
