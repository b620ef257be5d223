/**
 * How a node with an empty disk becomes a member, like formation/ and the Join call of
 * apps/lockmgr-node. It probes all other nodes. If one of them lists its ID, it starts as a
 * member. Otherwise, it sends the leader a request to replace the member with its name.
 */
import type { CallResponse } from '@windlass/lock-replica';
import type { NodeId } from '@windlass/raft';
import type { World } from '../world/world.ts';
import type { LockCluster } from './cluster.ts';
import type { Connections } from './connections.ts';
import type { ProbeResponse, SimulatedNode } from './node.ts';

const joinRoundMs = 200;
/** Timeout of a join request. The leader responds when a quorum has the new learner in its log. */
const joinDeadlineMs = 5_000;

export function toAddress(ordinal: number): string {
  return `node-${ordinal}:9090`;
}

/** 0 if it isn't an address. */
export function parseOrdinal(address: string): number {
  return Number.parseInt(address.split('-')[1] ?? '0', 10);
}

export class Joining {
  readonly #world: World;
  readonly #cluster: LockCluster;
  readonly #connections: Connections;
  readonly #node: SimulatedNode;
  readonly #id: NodeId;
  readonly #tooOld: (node: SimulatedNode) => void;
  #pendingUntilMs = 0;

  constructor(
    node: SimulatedNode,
    deps: {
      readonly world: World;
      readonly cluster: LockCluster;
      readonly connections: Connections;
      readonly tooOld: (node: SimulatedNode) => void;
    },
  ) {
    this.#node = node;
    this.#id = node.id;
    this.#world = deps.world;
    this.#cluster = deps.cluster;
    this.#connections = deps.connections;
    this.#tooOld = deps.tooOld;
  }

  /** Probes all other nodes and acts on each response, until the node has the cluster's state. */
  round(): void {
    if (this.#isOver) return;
    this.#node.host.after(joinRoundMs, () => this.round());
    for (const other of this.#cluster.nodes) if (other !== this.#node) this.#probe(other);
  }

  get #isOver(): boolean {
    return this.#node.hasState || this.#node.id !== this.#id;
  }

  #probe(other: SimulatedNode): void {
    const { network } = this.#world;
    const { ordinal } = this.#node;
    network.send(ordinal, other.ordinal, () => {
      other.host.run(() => {
        const response = other.probe(this.#id);
        if (response === null) return;
        network.send(other.ordinal, ordinal, () => {
          this.#node.host.run(() => this.#heard(response));
        });
      });
    });
  }

  #heard({ leaderAddress, listsCaller }: ProbeResponse): void {
    if (this.#isOver) return;
    if (listsCaller) {
      this.#node.startAsMember();
      return;
    }
    // A removed node that is still running doesn't know a leader any more.
    const target = parseOrdinal(leaderAddress);
    const { nowMs } = this.#world.scheduler;
    if (target === 0 || nowMs < this.#pendingUntilMs) return;
    this.#pendingUntilMs = nowMs + joinDeadlineMs;
    const { name, ordinal: own, versionMax } = this.#node;
    const member = { id: this.#id, name, address: toAddress(own) };
    this.#connections.join(own, target, member, versionMax, (response) => {
      this.#node.host.run(() => this.#onResponse(response));
    });
  }

  #onResponse({ kind }: CallResponse): void {
    this.#pendingUntilMs = 0;
    if (this.#isOver) return;
    if (kind === 'binary-too-old') this.#tooOld(this.#node);
    if (kind === 'members') this.#node.startAsMember();
  }
}
