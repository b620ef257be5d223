/** The faults in a simulated fleet, and how long they last. Each run has only some kinds. */
import { type Random, unreachable } from '@windlass/base';
import {
  type FleetModel,
  type FleetWorker,
  type Link,
  readFaults,
} from '@windlass/kinesis-consumer/testing';
import type { StatefulSet } from './stateful-set.ts';

const kinds = [
  'crash',
  'pause',
  'double',
  'cut tables',
  'cut stream',
  'cut output',
  'loss',
  'silence',
  'late',
  'slow',
  'throttle',
  'full',
  'old lists',
  'short lists',
] as const;
/** Added later, and drawn separately, so that regression seeds still give the same runs. */
const laterKinds = ['lost row', 'failed reads'] as const;
/** In all runs whose workers probe each other. */
const brokerKinds = ['wrong suspicion', 'disconnect', 'broker restart'] as const;
type FaultKind = (typeof kinds | typeof laterKinds | typeof brokerKinds)[number];

/** Twice the longest failover time: some faults end before a lease expires, some after. */
const faultMsMax = 20_000;

/** After a restart of the broker, each worker reconnects at its own time. */
const reconnectMsMax = 2_000;

export type FaultDeps = {
  readonly fleet: FleetModel;
  readonly pods: StatefulSet;
  readonly random: Random;
  readonly watchesCrashes: boolean;
  readonly note: (...parts: (string | number)[]) => void;
  readonly count: (what: string) => void;
};

export class Faults {
  readonly #deps: FaultDeps;
  readonly #kinds: readonly FaultKind[];
  readonly #everyMs: number;
  readonly #reconnects: (() => void)[] = [];
  #isOver = false;

  constructor(deps: FaultDeps) {
    this.#deps = deps;
    const random = deps.random.child('shape');
    const chosen = kinds.filter(() => random.chance(0.4));
    const first = chosen.length > 0 ? chosen : kinds;
    const later = laterKinds.filter((kind) => random.child(kind).chance(0.5));
    this.#kinds = [...first, ...later, ...(deps.watchesCrashes ? brokerKinds : [])];
    this.#everyMs = random.pick([1_000, 3_000, 8_000]);
  }

  start(): void {
    const { fleet, random } = this.#deps;
    fleet.time.after(this.#everyMs * 2 * random.next(), () => {
      if (this.#isOver) return;
      this.#inject(random.pick(this.#kinds));
      this.start();
    });
  }

  /** Ends all faults. No new ones start. */
  heal(): void {
    this.#isOver = true;
    const { fleet, pods } = this.#deps;
    pods.endDoubles();
    for (const reconnect of this.#reconnects) reconnect();
    for (const worker of fleet.workers.values()) {
      worker.process.resume();
      for (const link of listLinks(worker)) link.heal();
    }
    fleet.tables.isThrottled = false;
    fleet.output.isFull = false;
    fleet.stream.listAgeMs = 0;
    fleet.stream.listLacks = 0;
  }

  #inject(kind: FaultKind): void {
    const { count, fleet, note, pods, random } = this.#deps;
    const { running } = pods;
    if (running.length === 0) return;
    const worker = random.pick(running);
    const lastsMs = faultMsMax * random.next() ** 2;
    note(kind, worker.name, Math.round(lastsMs));
    count(kind);
    switch (kind) {
      case 'crash':
        return pods.crash(worker);
      case 'pause':
        worker.process.pause();
        return this.#later(lastsMs, () => worker.process.resume());
      case 'double':
        worker.process.pause();
        return pods.replace(worker);
      case 'cut tables':
        return this.#change(worker.links.tables, { isCut: true }, lastsMs);
      case 'cut stream':
        return this.#change(worker.links.stream, { isCut: true }, lastsMs);
      case 'failed reads': {
        const readFault = random.pick([
          readFaults.key,
          readFaults.permission,
          readFaults.serverError,
        ]);
        return this.#change(worker.links.stream, { readFault }, 2 * lastsMs);
      }
      case 'cut output':
        return this.#change(worker.links.output, { isCut: true }, lastsMs);
      case 'wrong suspicion':
        return fleet.broker.report(worker.incarnation);
      case 'disconnect':
        return this.#disconnect(worker, lastsMs);
      case 'broker restart':
        for (const each of running) {
          this.#disconnect(each, lastsMs / 2 + reconnectMsMax * random.next());
        }
        return undefined;
      case 'loss':
        return this.#all(worker, { lossRatio: 0.5 * random.next() }, lastsMs);
      case 'silence':
        return this.#all(worker, { silenceRatio: 0.5 * random.next() }, lastsMs);
      case 'late':
        return this.#all(worker, { lateRatio: 0.5 * random.next() }, lastsMs);
      case 'slow':
        return this.#all(worker, { latencyMsMax: random.pick([200, 700]) }, lastsMs);
      case 'lost row':
        fleet.tables.workers.delete(worker.name);
        return undefined;
      case 'throttle':
        fleet.tables.isThrottled = true;
        return this.#later(lastsMs / 2, () => {
          fleet.tables.isThrottled = false;
        });
      case 'full':
        fleet.output.isFull = true;
        return this.#later(lastsMs, () => {
          fleet.output.isFull = false;
        });
      case 'old lists':
        fleet.stream.listAgeMs = random.integer(500, 8_000);
        return this.#later(lastsMs, () => {
          fleet.stream.listAgeMs = 0;
        });
      case 'short lists':
        fleet.stream.listLacks = random.integer(1, 3);
        return this.#later(lastsMs, () => {
          fleet.stream.listLacks = 0;
        });
      default:
        return unreachable(kind);
    }
  }

  #disconnect(worker: FleetWorker, lastsMs: number): void {
    const reconnect = this.#deps.fleet.broker.disconnect(worker.links.output);
    this.#reconnects.push(reconnect);
    this.#later(lastsMs, reconnect);
  }

  #all(worker: FleetWorker, change: Partial<Link['trouble']>, lastsMs: number): void {
    for (const link of listLinks(worker)) this.#change(link, change, lastsMs);
  }

  #change(link: Link, change: Partial<Link['trouble']>, lastsMs: number): void {
    Object.assign(link.trouble, change);
    this.#later(lastsMs, () => link.heal());
  }

  #later(ms: number, heal: () => void): void {
    this.#deps.fleet.time.after(ms, () => {
      if (!this.#isOver) heal();
    });
  }
}

function listLinks({ links }: FleetWorker): readonly Link[] {
  return [links.tables, links.stream, links.output];
}
