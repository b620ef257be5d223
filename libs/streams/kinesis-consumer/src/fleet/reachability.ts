/**
 * Whether this worker can reach the stream and the output. If it only reached the tables, it would
 * renew its leases forever without reading anything.
 */
import { within } from '../concurrency.ts';
import type { ConsumerPorts, ShardSource } from '../ports/index.ts';

type ReachabilityDeps = {
  readonly ports: Pick<ConsumerPorts, 'observe' | 'reachesOutput' | 'time'>;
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
};

export class Reachability {
  readonly #deps: ReachabilityDeps;
  /** By name of the service: `stream` or `output`. */
  readonly #outages = new Map<string, Outage>();
  #reported = '';

  constructor(deps: ReachabilityDeps) {
    this.#deps = deps;
  }

  /** Both the stream and the output have responded within the failover time. */
  get isAble(): boolean {
    return this.#unreachableFor(this.#deps.failoverMs).length === 0;
  }

  /** Time to hand over the leases to workers that can read the shards. */
  get mustHandOver(): boolean {
    return this.#unreachableFor((1 + handoverDelay) * this.#deps.failoverMs).length > 0;
  }

  /** Returns the same source. Each list() also checks whether the stream can be reached. */
  monitor(shards: ShardSource): ShardSource {
    return { ...shards, list: () => this.#call('stream', shards.list, (listed) => listed.ok) };
  }

  /** Checks the output. Returns true if there is a change in what this worker can reach. */
  async check(): Promise<boolean> {
    const { failoverMs, ports } = this.#deps;
    // The user's function may throw, or never return.
    const reaches = async () => within(ports.time, failoverMs, ports.reachesOutput());
    await this.#call('output', () => reaches().catch(() => false), Boolean);
    const unreachable = this.#unreachableFor(failoverMs);
    if (unreachable.join(' ') === this.#reported) return false;
    this.#reported = unreachable.join(' ');
    ports.observe({ kind: 'ability-changed', isAble: unreachable.length === 0, away: unreachable });
    return true;
  }

  async #call<Value>(
    what: string,
    request: () => Promise<Value>,
    isSuccess: (result: Value) => boolean,
  ): Promise<Value> {
    const { time } = this.#deps.ports;
    const sentMs = time.monotonicMs();
    const { failedMs, sinceMs } = this.#outages.get(what) ?? {
      failedMs: sentMs,
      sinceMs: sentMs,
    };
    this.#outages.set(what, { sinceMs, failedMs, sentMs });
    const result = await request();
    if (isSuccess(result)) this.#outages.delete(what);
    else this.#outages.set(what, { sinceMs, sentMs: null, failedMs: time.monotonicMs() });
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
