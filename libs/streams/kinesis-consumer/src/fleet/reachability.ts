/**
 * Whether this worker can list the shards, read their records, and reach the output. If it only
 * reached the tables, it would renew its leases forever without reading anything.
 *
 * Read next: read-trial.ts.
 */
import type { OpenShard } from '@windlass/kinesis';
import { within } from '../concurrency.ts';
import type { ConsumerPorts, ShardSource } from '../ports/index.ts';
import { ReadTrial } from './read-trial.ts';

type ReachabilityDeps = {
  readonly ports: Pick<ConsumerPorts, 'observe' | 'random' | 'reachesOutput' | 'shards' | 'time'>;
  readonly failoverMs: number;
};

/**
 * A fraction of the failover time: the delay between reporting a problem and handing over the
 * leases. If the outage affects all workers, they have all reported it by then, and no lease moves.
 */
const handoverDelay = 0.5;

/** A fraction of the failover time. A request that has been pending for less may still succeed. */
const responseShare = 0.25;

/** A service that hasn't responded since `sinceMs`. */
type Outage = {
  readonly sinceMs: number;
  /** When the call in flight was sent. null if there is none. */
  readonly sentMs: number | null;
  /** When the last call failed. */
  readonly failedMs: number;
  /** Completes the sentence "This worker …". */
  readonly reason: string;
};

export class Reachability {
  readonly #deps: ReachabilityDeps;
  /** By name of the service: `stream`, `records` or `output`. */
  readonly #outages = new Map<string, Outage>();
  readonly #trial: ReadTrial;
  #hasRead = false;
  #reported = '';

  constructor(deps: ReachabilityDeps) {
    this.#deps = deps;
    this.#trial = new ReadTrial(deps.ports);
  }

  /** A trial has passed since the worker started. */
  get hasRead(): boolean {
    return this.#hasRead;
  }

  /** Nothing has been failing for as long as the failover time. */
  get isAble(): boolean {
    return this.#unreachableFor(this.#deps.failoverMs).length === 0;
  }

  /** Time to hand over the leases to workers that can read the shards. */
  get mustHandOver(): boolean {
    return this.#unreachableFor((1 + handoverDelay) * this.#deps.failoverMs).length > 0;
  }

  /** The source of the shards. Its failures count against this worker. */
  monitorShards(): ShardSource {
    const { shards } = this.#deps.ports;
    return {
      ...shards,
      list: () =>
        this.#call('stream', shards.list, (listed) =>
          listed.ok ? null : `cannot list the shards (${listed.error.reason})`,
        ),
      open: (shard) => this.#trial.openMonitored(shard),
    };
  }

  /** Returns true if there is a change in what this worker can reach. */
  async checkOutput(): Promise<boolean> {
    const { failoverMs, ports } = this.#deps;
    // The user's function may throw, or never return.
    const reaches = async () => within(ports.time, failoverMs, ports.reachesOutput());
    await this.#call(
      'output',
      () => reaches().catch(() => false),
      (isReached) => (isReached ? null : 'cannot reach the output'),
    );
    return this.#report();
  }

  /** Runs a trial if one is due. Returns true if there is a change in what this worker can reach. */
  async checkRecords(
    listStarts: () => readonly OpenShard[],
    signal: AbortSignal,
  ): Promise<boolean> {
    if (!this.#trial.isDue || signal.aborted) return false;
    const { observe, time } = this.#deps.ports;
    const result = await this.#trial.run(listStarts(), signal);
    if (signal.aborted) return false;
    if (result.kind === 'passed') {
      this.#hasRead = true;
      this.#outages.delete('records');
    } else if (result.kind === 'throttled') {
      observe({ kind: 'unavailable', what: 'stream', reason: result.reason });
    } else {
      const failedMs = time.monotonicMs();
      // A worker that has never read is unable from its first failure on.
      const beganMs = this.#hasRead ? failedMs : -Infinity;
      const sinceMs = this.#outages.get('records')?.sinceMs ?? beganMs;
      const reason = `cannot read records (${result.reason})`;
      this.#outages.set('records', { sinceMs, failedMs, sentMs: null, reason });
    }
    return this.#report();
  }

  /** Returns false if nothing has changed since the last report. */
  #report(): boolean {
    const { failoverMs, ports } = this.#deps;
    const away = this.#unreachableFor(failoverMs);
    if (away.join(' ') === this.#reported) return false;
    this.#reported = away.join(' ');
    const reason = away.map((what) => this.#outages.get(what)?.reason).join(', and ');
    ports.observe({ kind: 'ability-changed', isAble: away.length === 0, away, reason });
    return true;
  }

  async #call<Value>(
    what: string,
    request: () => Promise<Value>,
    findProblem: (result: Value) => string | null,
  ): Promise<Value> {
    const { time } = this.#deps.ports;
    const sentMs = time.monotonicMs();
    const outage = this.#outages.get(what) ?? {
      failedMs: sentMs,
      sinceMs: sentMs,
      reason: `cannot reach the ${what}`,
    };
    this.#outages.set(what, { ...outage, sentMs });
    const result = await request();
    const reason = findProblem(result);
    if (reason === null) this.#outages.delete(what);
    else this.#outages.set(what, { ...outage, sentMs: null, failedMs: time.monotonicMs(), reason });
    return result;
  }

  /** Services that had been unreachable for `ms` at the last request. Sorted. */
  #unreachableFor(ms: number): readonly string[] {
    const { failoverMs, ports } = this.#deps;
    const nowMs = ports.time.monotonicMs();
    const isUnreachable = ({ sentMs, failedMs, sinceMs }: Outage) => {
      const isWaiting = sentMs !== null && nowMs - sentMs >= responseShare * failoverMs;
      return (isWaiting ? nowMs : failedMs) - sinceMs >= ms;
    };
    return [...this.#outages]
      .filter(([, outage]) => isUnreachable(outage))
      .map(([what]) => what)
      .toSorted();
  }
}
