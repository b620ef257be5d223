/**
 * Injects random faults, chosen by the seed. Each run has only some kinds of faults, so that
 * common faults don't hide the rare ones. Each fault ends after a while.
 */
import { type Random, required, unreachable } from '@windlass/base';
import type { Endpoint } from './network.ts';
import type { World } from './world.ts';

export const FaultKind = {
  Crash: 'crash',
  CrashAll: 'crash-all',
  Pause: 'pause',
  Isolate: 'isolate',
  OneWay: 'one-way',
  Split: 'split',
  SlowLink: 'slow-link',
  SlowDisk: 'slow-disk',
  FullDisk: 'full-disk',
  Loss: 'loss',
  /** A fault that the scenario defines. */
  Special: 'special',
} as const;
export type FaultKind = (typeof FaultKind)[keyof typeof FaultKind];

/** Stopping a node that is already stopped, or repairing a healthy node, has no effect. */
type VictimNode = {
  readonly id: number;
  readonly host: { readonly pause: () => void; readonly resume: () => void };
  readonly disk: { slowFactor: number; isFull: boolean };
  readonly crash: () => void;
  readonly start: () => void;
  readonly reportDisconnected: (peer: number) => void;
};

/** What the nemesis can damage. */
type Victims = {
  /** Their endpoints are 1, 2, 3, … in this order. Nodes can be added later. */
  readonly nodes: readonly VictimNode[];
  readonly clients: readonly Endpoint[];
  /** Causes one of the faults that the scenario defines. */
  readonly special: () => void;
};

const faultMaxMs = 4_000;
const pauseMaxMs = 3_000;
/** Partitions that reset connections. The others only drop packets. */
const resetShare = 0.3;

export class Nemesis {
  readonly #world: World;
  readonly #random: Random;
  readonly #victims: Victims;
  readonly #kinds: readonly FaultKind[];
  readonly #meanMs: number;
  readonly #counts = new Map<FaultKind, number>();
  #isOver = false;

  constructor(world: World, victims: Victims) {
    this.#world = world;
    this.#random = world.random.child('nemesis');
    this.#victims = victims;
    const all = Object.values(FaultKind);
    const drawn = all.filter(() => this.#random.chance(0.5));
    this.#kinds = drawn.length === 0 ? all : drawn;
    this.#meanMs = this.#random.pick([200, 500, 1_500]);
  }

  /** How often each kind of fault occurred. */
  get counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(
      Object.values(FaultKind).map((kind) => [kind, this.#counts.get(kind) ?? 0]),
    );
  }

  begin(): void {
    const delayMs = this.#random.integer(1, 2 * this.#meanMs);
    this.#world.scheduler.after(delayMs, () => {
      if (this.#isOver) return;
      this.#inject(this.#random.pick(this.#kinds));
      this.begin();
    });
  }

  /** Removes all faults. No new ones start. */
  end(): void {
    this.#isOver = true;
    this.#world.network.heal();
    for (const node of this.#victims.nodes) {
      node.disk.slowFactor = 1;
      node.disk.isFull = false;
      node.host.resume();
      node.start();
    }
  }

  #inject(kind: FaultKind): void {
    const { network } = this.#world;
    const { nodes, special } = this.#victims;
    const endpoints = listEndpoints(nodes);
    const random = this.#random;
    const endpoint = random.pick(endpoints);
    const node = required(nodes[endpoint - 1], 'a node');
    const lastsMs = random.integer(10, faultMaxMs);
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + 1);
    this.#world.trace.add('fault', kind, 'node', endpoint, 'for', lastsMs);
    switch (kind) {
      case FaultKind.Crash:
        node.crash();
        return this.#later(lastsMs, () => node.start());
      case FaultKind.CrashAll:
        for (const each of nodes) {
          each.crash();
          this.#later(random.integer(10, faultMaxMs), () => each.start());
        }
        return;
      case FaultKind.Pause:
        node.host.pause();
        return this.#later(random.integer(10, pauseMaxMs), () => node.host.resume());
      case FaultKind.Isolate:
        return this.#cut([endpoint], lastsMs, true);
      case FaultKind.OneWay:
        return this.#cut([endpoint], lastsMs, false);
      case FaultKind.Split:
        return this.#cut(
          endpoints.filter(() => random.chance(0.5)),
          lastsMs,
          true,
        );
      case FaultKind.SlowLink: {
        const other = random.pick(endpoints);
        network.slow(endpoint, other, random.integer(5, 400));
        return this.#later(lastsMs, () => network.healLink(endpoint, other));
      }
      case FaultKind.SlowDisk:
        node.disk.slowFactor = random.pick([10, 100, 400]);
        return this.#later(lastsMs, () => {
          node.disk.slowFactor = 1;
        });
      case FaultKind.FullDisk:
        node.disk.isFull = true;
        return this.#later(lastsMs, () => {
          node.disk.isFull = false;
          node.start();
        });
      case FaultKind.Loss: {
        const before = network.settings;
        network.settings = { ...before, lossRate: 0.3 * random.next(), duplicateRate: 0.1 };
        return this.#later(lastsMs, () => {
          network.settings = before;
        });
      }
      case FaultKind.Special:
        return special();
      default:
        return unreachable(kind);
    }
  }

  /** Cuts a group off from the rest, in both directions or in a random one. */
  #cut(group: readonly number[], lastsMs: number, bothWays: boolean): void {
    const { network } = this.#world;
    const { clients, nodes } = this.#victims;
    const rest = [...listEndpoints(nodes), ...clients].filter((each) => !group.includes(each));
    const outward = bothWays || this.#random.chance(0.5);
    const inward = bothWays || !outward;
    for (const inside of group) {
      for (const outside of rest) {
        if (outward) network.cut(inside, outside);
        if (inward) network.cut(outside, inside);
      }
    }
    if (this.#random.chance(resetShare)) this.#resetConnections(group);
    this.#later(lastsMs, () => network.healAll(group, rest));
  }

  /** Often only one side notices. Then a leader still waits while its successor already serves. */
  #resetConnections(group: readonly number[]): void {
    const { nodes } = this.#victims;
    const inside = nodes.filter((_node, index) => group.includes(index + 1));
    const outside = nodes.filter((node) => !inside.includes(node));
    if (this.#random.chance(0.5)) disconnect(inside, outside);
    if (this.#random.chance(0.5)) disconnect(outside, inside);
  }

  #later(delayMs: number, heal: () => void): void {
    this.#world.scheduler.after(delayMs, () => {
      if (!this.#isOver) heal();
    });
  }
}

function disconnect(side: readonly VictimNode[], peers: readonly VictimNode[]): void {
  for (const node of side) for (const { id } of peers) node.reportDisconnected(id);
}

function listEndpoints(nodes: readonly VictimNode[]): readonly Endpoint[] {
  return nodes.map((_node, index) => index + 1);
}
