/**
 * Keeps the lease table in sync with the stream: creates missing leases, and deletes those that are
 * no longer needed. Any worker can do this. To avoid redundant writes, the first live worker does
 * it immediately. Each further worker waits longer, and writes only what is still missing.
 */
import {
  coversHashRange,
  type InitialPosition,
  isShardEnd,
  type Lease,
  listLeasesToCreate,
  listLeasesToDelete,
  type NewLease,
  type Shard,
} from '@windlass/stream-model';
import type { ConsumerPorts } from '../ports/index.ts';

/** Rows written at the same time. Far below the limit of any table. */
const concurrentWritesMax = 20;

/**
 * If the list lacks shards that the table has, it is outdated, or there is a new stream with the
 * same name. No list is outdated for this long.
 */
const oldListMs = 60_000;

type ShardSyncDeps = {
  readonly ports: Pick<
    ConsumerPorts,
    'leases' | 'observe' | 'recheckReservation' | 'shards' | 'time'
  >;
  readonly settings: { readonly initialPosition: InitialPosition; readonly shardSyncMs: number };
};

type SyncTurn = {
  /** Position of this worker among the live ones, from 0. */
  readonly rank: number;
  /** Always false while KCL workers are alive: they delete leases by their own rules. */
  readonly mayRemove: (lease: Lease) => boolean;
};

export class ShardSync {
  readonly #deps: ShardSyncDeps;
  /** Since when each lease has been missing, by lease key. */
  #missingSince = new Map<string, number>();
  #shards: readonly Shard[] | null = null;
  #listCount = 0;
  /** Since when the lists have been older than the table. */
  #oldSinceMs: number | null = null;

  constructor(deps: ShardSyncDeps) {
    this.#deps = deps;
  }

  /** Number of complete lists so far. */
  get listCount(): number {
    return this.#listCount;
  }

  /** The last complete list. Empty before the first one. */
  get shards(): readonly Shard[] {
    return this.#shards ?? [];
  }

  /** Open shards in the last complete list. null before the first one. */
  get openCount(): number | null {
    if (this.#shards === null) return null;
    return this.#shards.filter((shard) => shard.endingSequenceNumber === null).length;
  }

  /**
   * Lists the shards. Returns false if a request failed, or if the list has gaps.
   *
   * @throws if the stream was deleted after the first list, even if there is a new one with the
   *   same name
   */
  async list(): Promise<boolean> {
    const { observe, recheckReservation, shards } = this.#deps.ports;
    const listed = await shards.list();
    if (!listed.ok) {
      const { isMissing, reason } = listed.error;
      observe({ kind: 'unavailable', what: 'shards', reason });
      if (isMissing === true && this.#shards !== null) {
        throw new Error(`the stream was deleted (${reason})`);
      }
      return false;
    }
    if (this.#shards !== null && mayBeOtherStream(this.#shards, listed.value)) {
      const checked = await recheckReservation();
      if (!checked.ok) {
        // The old list stays, so the next one is checked again.
        observe({ kind: 'unavailable', what: 'stream', reason: checked.error.reason });
        return false;
      }
      if (checked.value !== null) throw new Error(checked.value);
    }
    const coverage = coversHashRange(listed.value);
    if (coverage.ok) {
      this.#shards = listed.value;
      this.#listCount += 1;
    } else observe({ kind: 'shards-incomplete', reason: coverage.error.message });
    return coverage.ok;
  }

  /**
   * Creates and deletes leases, according to the last list.
   * @param leases read after that list
   * @returns true if rows were written
   */
  async write(leases: readonly Lease[], { mayRemove, rank }: SyncTurn): Promise<boolean> {
    const { ports, settings } = this.#deps;
    const shards = this.#shards;
    if (shards === null) return false;
    if (this.#isOlder(shards, leases)) return false;
    const { initialPosition } = settings;
    const missing = listLeasesToCreate({ shards, leases, initialPosition });
    if (!missing.ok) {
      ports.observe({ kind: 'shards-incomplete', reason: missing.error.message });
      return false;
    }
    if (missing.value.length > 0) return this.#create(this.#due(missing.value, rank));
    return rank === 0 && this.#remove(leases, shards, mayRemove);
  }

  /**
   * An outdated list may contain an open shard that has been finished since, and whose lease is
   * already deleted. That lease must not be created again. Shards are numbered in the order of
   * their creation, so the list is outdated if a lease has a higher number than all listed shards.
   */
  #isOlder(shards: readonly Shard[], leases: readonly Lease[]): boolean {
    const { observe, time } = this.#deps.ports;
    const newest = shards.reduce((id, { shardId }) => (shardId > id ? shardId : id), '');
    const beyond = leases.find(({ leaseKey }) => leaseKey > newest);
    if (beyond === undefined) {
      this.#oldSinceMs = null;
      return false;
    }
    this.#oldSinceMs ??= time.monotonicMs();
    if (time.monotonicMs() - this.#oldSinceMs >= oldListMs) return false;
    observe({
      kind: 'shards-incomplete',
      reason: `${beyond.leaseKey} has a lease, but is not in the shard list`,
    });
    return true;
  }

  #due(missing: readonly NewLease[], rank: number): readonly NewLease[] {
    const nowMs = this.#deps.ports.time.monotonicMs();
    const since = missing.map(
      ({ leaseKey }) => [leaseKey, this.#missingSince.get(leaseKey) ?? nowMs] as const,
    );
    this.#missingSince = new Map(since);
    const waitMs = rank * this.#deps.settings.shardSyncMs;
    // All or none: a lease must not be created before those of its parents.
    const isDue = since.some(([, sinceMs]) => nowMs - sinceMs >= waitMs);
    return isDue ? missing : [];
  }

  async #create(missing: readonly NewLease[]): Promise<boolean> {
    const { leases, observe } = this.#deps.ports;
    for (const group of groupParentsFirst(missing, concurrentWritesMax)) {
      const outcomes = await Promise.all(
        group.map(async (lease) => {
          const outcome = await leases.insert(lease);
          if (outcome.kind === 'written') {
            observe({ kind: 'lease-created', shardId: lease.leaseKey });
          }
          return outcome;
        }),
      );
      if (outcomes.some(({ kind }) => kind === 'unavailable')) break;
    }
    return missing.length > 0;
  }

  /** Parents first. If a lease can't be deleted yet, those after it stay, too. */
  async #remove(
    leases: readonly Lease[],
    shards: readonly Shard[],
    mayRemove: (lease: Lease) => boolean,
  ): Promise<boolean> {
    const { observe, leases: table } = this.#deps.ports;
    const byKey = new Map(leases.map((lease) => [lease.leaseKey, lease]));
    let hasRemoved = false;
    for (const { leaseKey, reason } of listLeasesToDelete(leases, shards)) {
      const lease = byKey.get(leaseKey);
      if (lease === undefined) continue;
      if (!mayRemove(lease)) break;
      const outcome = await table.remove(lease);
      if (outcome.kind !== 'written') break;
      hasRemoved = true;
      // If the lease has an owner, the owner reports the loss.
      if (reason === 'gone' && lease.owner === null && !isShardEnd(lease.checkpoint)) {
        observe({
          kind: 'records-lost',
          shardId: leaseKey,
          reason: 'the shard expired before it was read',
        });
      }
      observe({ kind: 'lease-removed', shardId: leaseKey });
    }
    return hasRemoved;
  }
}

/**
 * A new stream uses the same shard IDs again, but with other starting sequence numbers, and it lacks
 * the shards that reshards have made. This is no proof: all known shards may have expired, and in
 * moto, a stand-in for Kinesis, a shard's starting sequence number changes with its first record.
 */
function mayBeOtherStream(before: readonly Shard[], now: readonly Shard[]): boolean {
  const starts = new Map(before.map((shard) => [shard.shardId, shard.startingSequenceNumber]));
  const known = now.filter(({ shardId }) => starts.has(shardId));
  const hasChanged = (shard: Shard) => starts.get(shard.shardId) !== shard.startingSequenceNumber;
  return known.length === 0 || known.some(hasChanged);
}

/**
 * Groups leases so that none is created before its parents. Write the groups in order. The leases
 * within a group can be written concurrently.
 * @param leases parents first
 * @param sizeMax maximum size of a group
 */
export function groupParentsFirst(
  leases: readonly NewLease[],
  sizeMax: number,
): readonly (readonly NewLease[])[] {
  const groups: NewLease[][] = [];
  for (const lease of leases) {
    const group = groups.at(-1) ?? [];
    const isAlone = !group.some(({ leaseKey }) => lease.parentShardIds.includes(leaseKey));
    if (group.length > 0 && group.length < sizeMax && isAlone) group.push(lease);
    else groups.push([lease]);
  }
  return groups;
}
