/** Normal events of a stream and its fleet: new records, reshards, scaling and rollouts. */
import type { Random } from '@windlass/base';
import type { FleetModel } from '@windlass/kinesis-consumer/testing';
import { hashKeyMax } from '@windlass/stream-model';
import type { StatefulSet } from './stateful-set.ts';

/** Maximum of open shards. A reshard at most doubles or halves their number, as in Kinesis. */
const openMax = 28;

/** Interval between two checks for shards that have reached the end of their retention. */
const expireEveryMs = 1_000;

export type OperatorDeps = {
  readonly fleet: FleetModel;
  readonly pods: StatefulSet;
  readonly random: Random;
  /** Closed shards may be removed before they are read. */
  readonly mayExpire: boolean;
  readonly note: (...parts: (string | number)[]) => void;
  readonly count: (what: string) => void;
};

export class Operators {
  readonly #deps: OperatorDeps;
  readonly #putEveryMs: number;
  readonly #reshardEveryMs: number;
  readonly #scaleEveryMs: number;
  /** From the end of a shard to its removal, whether it was read or not. Null: never removed. */
  readonly #retentionMs: number | null;
  #isOver = false;
  #records = 0;

  constructor(deps: OperatorDeps) {
    this.#deps = deps;
    const random = deps.random.child('shape');
    this.#putEveryMs = random.pick([20, 50, 200]);
    this.#reshardEveryMs = random.pick([2_000, 6_000, 15_000]);
    this.#scaleEveryMs = random.pick([5_000, 10_000, 20_000]);
    const retentions = deps.mayExpire ? [null, null, 3_000, 12_000] : [null];
    this.#retentionMs = random.child('retention').pick(retentions);
  }

  get records(): number {
    return this.#records;
  }

  start(): void {
    const random = this.#deps.random;
    this.#every(this.#putEveryMs, random.child('put'), (drawn) => this.#put(drawn));
    this.#every(this.#reshardEveryMs, random.child('reshard'), (drawn) => this.#reshard(drawn));
    this.#every(this.#scaleEveryMs, random.child('scale'), (drawn) => this.#operate(drawn));
    const retentionMs = this.#retentionMs;
    if (retentionMs === null) return;
    this.#every(expireEveryMs, random.child('expire'), () => this.#expire(retentionMs));
  }

  end(): void {
    this.#isOver = true;
  }

  #every(meanMs: number, random: Random, act: (random: Random) => void): void {
    this.#deps.fleet.time.after(meanMs * (0.2 + 1.6 * random.next()), () => {
      if (this.#isOver) return;
      act(random);
      this.#every(meanMs, random, act);
    });
  }

  #put(random: Random): void {
    const count = random.integer(1, random.chance(0.02) ? 300 : 4);
    for (let each = 0; each < count; each += 1) {
      const key = (hashKeyMax / 65_536n) * BigInt(random.integer(0, 65_535));
      this.#records += 1;
      this.#deps.fleet.stream.put(key, String(this.#records));
    }
  }

  #expire(retentionMs: number): void {
    const { count, fleet, note } = this.#deps;
    for (const shardId of fleet.stream.expire(retentionMs)) {
      const unread =
        fleet.stream.recordsOf(shardId).length - fleet.output.entriesOf(shardId).length;
      note('expires', shardId, unread);
      count(unread > 0 ? 'shards expired unread' : 'shards expired');
    }
  }

  #reshard(random: Random): void {
    const { count, fleet, note } = this.#deps;
    const open = fleet.stream.open.toSorted((left, right) =>
      BigInt(left.startingHashKey) < BigInt(right.startingHashKey) ? -1 : 1,
    );
    const isLarge = random.chance(0.25);
    const isMerge = open.length >= openMax || (open.length > 2 && random.chance(0.5));
    if (!isMerge && isLarge && 2 * open.length <= openMax) {
      note('double', open.length);
      count('splits');
      for (const { shardId } of open) fleet.stream.split(shardId);
      return;
    }
    if (!isMerge) {
      const { shardId } = random.pick(open);
      note('split', shardId);
      count('splits');
      fleet.stream.split(shardId);
      return;
    }
    const first = isLarge ? 0 : random.integer(0, open.length - 2);
    const end = isLarge ? open.length - 1 : first + 1;
    for (let at = first; at < end; at += 2) {
      const [one, other] = [open[at], open[at + 1]];
      if (one === undefined || other === undefined) break;
      note('merge', one.shardId, other.shardId);
      count('merges');
      fleet.stream.merge(one.shardId, other.shardId);
    }
  }

  #operate(random: Random): void {
    const { count, fleet, note, pods } = this.#deps;
    if (random.chance(0.5)) {
      const replicas = random.integer(1, 6);
      note('scale to', replicas);
      count('scalings');
      fleet.scale(replicas);
      return;
    }
    const { running } = pods;
    if (running.length === 0) return;
    const worker = random.pick(running);
    note('SIGTERM', worker.name);
    count('orderly stops');
    pods.end(worker);
  }
}
