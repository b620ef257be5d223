/**
 * All nodes of a run, with what no node can know: all disks that ever existed, the version of each
 * ID, and the settled members. As in a StatefulSet, an ordinal identifies a pod with its volume.
 * Its node has an ID, which changes when its disk is lost.
 */
import { required } from '@windlass/base';
import type { LockReplica } from '@windlass/lock-replica';
import type { Configuration, NodeId } from '@windlass/raft';
import { isQuorum } from '../regions/region-layout.ts';
import type { Disk } from '../world/disk.ts';
import type { SimulatedNode } from './node.ts';
import type { Image } from './programs.ts';

/** New IDs start here. The first members use their ordinals as IDs. */
const firstNewId = 11;

export class LockCluster {
  /** By ordinal, from 1. */
  readonly nodes: SimulatedNode[] = [];
  /** Includes old IDs, because entries may have been committed with their disks. */
  readonly #disks = new Map<NodeId, Disk<Image>>();
  readonly #versions = new Map<NodeId, number>();
  #settled: Configuration = { voters: [], outgoing: [], learners: [], members: [] };
  #settledAt = 0;
  #ids = firstNewId - 1;

  /** The members at the newest index that any node has applied. */
  get settled(): Configuration {
    return this.#settled;
  }

  /** All nodes that no operator has removed. They may be down or empty. */
  get present(): readonly SimulatedNode[] {
    return this.nodes.filter(({ isRetired }) => !isRetired);
  }

  /** The nodes that are members in the newest settled configuration. */
  get members(): readonly SimulatedNode[] {
    const ids = this.#settled.members.map(({ id }) => id);
    return this.nodes.filter(({ id }) => ids.includes(id));
  }

  newId(): NodeId {
    this.#ids += 1;
    return this.#ids;
  }

  readonly at = (ordinal: number): SimulatedNode | undefined => this.nodes[ordinal - 1];

  withId(id: NodeId): SimulatedNode | undefined {
    return this.nodes.find((node) => node.id === id);
  }

  /** Registers a new ID with its disk and the newest version that it supports. */
  register(id: NodeId, disk: Disk<Image>, versionMax: number): void {
    this.#disks.set(id, disk);
    this.#versions.set(id, versionMax);
  }

  /** 0 for an unknown ID. */
  getVersionMax(id: NodeId): number {
    return this.#versions.get(id) ?? 0;
  }

  upgraded(id: NodeId, versionMax: number): void {
    this.#versions.set(id, versionMax);
  }

  applied(replica: LockReplica): void {
    const { appliedIndex } = replica.machine;
    if (appliedIndex <= this.#settledAt) return;
    this.#settledAt = appliedIndex;
    this.#settled = replica.configuration;
  }

  /** Configurations that may have been used to commit the latest entries. */
  configurations(): readonly Configuration[] {
    const known = this.nodes.map(({ replica }) => replica?.raft.status().configuration);
    return [this.#settled, ...known.filter((each) => each !== undefined)];
  }

  /** True if the cluster still has a quorum without these nodes. */
  canSpare(nodes: readonly SimulatedNode[]): boolean {
    const names = new Set(nodes.map(({ name }) => name));
    const gone = this.#settled.members.filter(({ name }) => names.has(name)).map(({ id }) => id);
    return isQuorum(this.#settled, (id) => !gone.includes(id));
  }

  /**
   * True if a quorum of the voters has the index on disk. If the configuration is joint, both
   * halves need a quorum.
   */
  isDurable(index: number, { members, outgoing, voters }: Configuration): boolean {
    const holds = (id: NodeId) => holdsIndex(required(this.#disks.get(id), 'a disk'), index);
    const halves = outgoing.length === 0 ? [voters] : [voters, outgoing];
    return halves.every((half) => isQuorum({ members, voters: half }, holds));
  }
}

function holdsIndex({ entries, snapshot }: Disk<Image>, index: number): boolean {
  return (snapshot?.description.index ?? 0) >= index || (entries.at(-1)?.index ?? 0) >= index;
}
