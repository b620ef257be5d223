/**
 * One node of the lock manager: the real replica, with a simulated disk, clock and network. In
 * production, a process with gRPC and a write-ahead log runs the same replica.
 */
import { type Random, required } from '@windlass/base';
import { defaultLimits } from '@windlass/lock-machine';
import { type CallRequest, LockReplica, type ReplicaOutput } from '@windlass/lock-replica';
import type { SessionRequestFrame } from '@windlass/lock-wire';
import {
  type Configuration,
  type Member,
  type Message,
  MessageKind,
  type NodeId,
} from '@windlass/raft';
import type { Bugs } from '../scenario.ts';
import { closeConnections } from '../world/close-connections.ts';
import { Disk } from '../world/disk.ts';
import { Host } from '../world/host.ts';
import type { World } from '../world/world.ts';
import type { LockCluster } from './cluster.ts';
import type { Connections } from './connections.ts';
import { Joining } from './joining.ts';
import type { LockChecker } from './lock-checker.ts';
import type { ProbeResponse, SimulatedNode } from './node.ts';
import { emptyMachine, type Image, readImage, restoreMachine } from './programs.ts';

const tickMs = 10;

/** All input within this time becomes one turn, as on the event loop of a real node. */
const turnPauseMs = 1;
const electionTicks = 15;
const graceTicks = 85;
const heartbeatTicks = 5;
/** The lock manager allows two clocks to differ by 1 %. */
export const driftMax = 0.004;
const snapshotEveryEntries = 80;
const keptEntries = 20;
const snapshotDeadlineMs = 1_000;
/** Short, so that versions can change between faults. In production, it is 5 s. */
const versionsIntervalMs = 300;

export type LockNodeDeps = {
  /** As in a StatefulSet, but from 1. The address is derived from it. */
  readonly ordinal: number;
  /** Name of the member that this node is or replaces. */
  readonly name: string;
  readonly id: NodeId;
  /** Newest version of the lock machine that it supports. */
  readonly versionMax: number;
  readonly world: World;
  readonly checker: LockChecker;
  readonly connections: Connections;
  readonly bugs: Bugs;
  /** Null: its disk is empty. */
  readonly configuration: Configuration | null;
  readonly cluster: LockCluster;
  /** If true, it probes the versions of the other nodes while it leads. */
  readonly learnsVersions: boolean;
  /** Called after each turn of the node, before any output leaves it. */
  readonly watch: (node: SimulatedNode) => void;
  /** Called if the node can't join because its binary is too old. */
  readonly tooOld: (node: SimulatedNode) => void;
};

export class LockNode implements SimulatedNode {
  readonly ordinal: number;
  readonly name: string;
  readonly host: Host;
  readonly #deps: LockNodeDeps;
  #id: NodeId;
  #versionMax: number;
  #disk: Disk<Image>;
  /** True if its disk shows that it belongs to the cluster. */
  #isMember: boolean;
  #isRetired = false;
  #replica: LockReplica | null = null;
  #starts = 0;
  /** True if a turn is scheduled for the input since the last one. */
  #isTurnDue = false;
  #snapshotAt = 0;
  /** Images from a leader, by index. The machine continues to run while they are written. */
  #received = new Map<number, Image>();

  constructor(deps: LockNodeDeps) {
    const { configuration, id, name, ordinal, versionMax, world } = deps;
    this.ordinal = ordinal;
    this.name = name;
    this.#id = id;
    this.#versionMax = versionMax;
    this.#deps = deps;
    this.host = new Host(world.scheduler, world.random.child(`host-${ordinal}`), driftMax);
    this.#disk = this.#newDisk();
    this.#isMember = configuration !== null;
    if (configuration === null) return;
    const machine = emptyMachine(versionMax);
    machine.apply({ index: 1, term: 1 }, []);
    const description = { index: 1, term: 1, configuration };
    const image = readImage(machine.snapshot());
    this.#disk.format({ description, image }, { term: 1, votedFor: 0, commit: 1 });
  }

  get id(): NodeId {
    return this.#id;
  }

  get disk(): Disk<Image> {
    return this.#disk;
  }

  get versionMax(): number {
    return this.#versionMax;
  }

  get isMember(): boolean {
    return this.#isMember;
  }

  /** True if the node has the cluster's state, either from the start or from a leader. */
  get hasState(): boolean {
    return (this.#replica?.configuration.members.length ?? 0) > 0;
  }

  /** True if an operator has removed the node. It doesn't start again. */
  get isRetired(): boolean {
    return this.#isRetired;
  }

  /** Null while the node is down or not yet a member. */
  get replica(): LockReplica | null {
    return this.#replica;
  }

  /** True if the node accepts connections from clients. */
  get isServing(): boolean {
    return this.host.isUp && this.#replica !== null;
  }

  start(): void {
    if (this.host.isUp || this.#isRetired) return;
    this.#starts += 1;
    this.host.start();
    if (this.#isMember) this.#run();
    if (!this.hasState) new Joining(this, this.#deps).round();
  }

  crash(): void {
    if (!this.host.isUp) return;
    this.#deps.world.trace.add('node', this.id, 'crashes');
    this.host.crash();
    this.disk.crash();
    this.#replica = null;
    this.#deps.connections.nodeCrashed(this.ordinal);
    this.#closeConnections();
  }

  /** Stops the node, and changes its binary. */
  upgrade(versionMax: number): void {
    this.crash();
    this.#versionMax = versionMax;
    this.#deps.cluster.upgraded(this.id, versionMax);
    this.#deps.world.trace.add('node', this.id, 'is upgraded to version', versionMax);
  }

  /** Stops the node, and deletes its disk. The node gets a new ID. */
  wipe(): void {
    const { bugs, cluster, world } = this.#deps;
    this.crash();
    const before = this.#id;
    if (bugs.sameIdAfterWipe !== true) {
      this.#id = cluster.newId();
      this.#isMember = false;
    }
    this.#disk = this.#newDisk();
    this.#received.clear();
    world.trace.add('node', before, 'loses its disk, and gets the ID', this.#id);
  }

  retire(): void {
    this.crash();
    this.#isRetired = true;
  }

  /** Starts as a member of the cluster, and gets its state from the leader. */
  startAsMember(): void {
    if (this.#replica !== null) return;
    this.#isMember = true;
    this.#run();
  }

  /** Responds to a node that is discovering the cluster. Null while this node isn't a member. */
  probe(caller: NodeId): ProbeResponse | null {
    const replica = this.#replica;
    if (replica === null) return null;
    const listsCaller = replica.configuration.members.some(({ id }) => id === caller);
    return { listsCaller, leaderAddress: replica.leaderAddress };
  }

  /** A node can only join without an operator if it replaces a member with the same name. */
  join(call: number, member: Member, machineVersionMax: number): void {
    this.#act((replica) => {
      const { configuration } = replica;
      const { members } = configuration;
      if (members.some(({ id }) => id === member.id)) {
        this.#deps.connections.respond(this.ordinal, call, { kind: 'members', configuration });
      } else if (members.some(({ name }) => name === member.name)) {
        replica.call(call, { kind: 'add-member', member, machineVersionMax });
      }
    });
  }

  connect(stream: number): void {
    // The share differs by node, so that each new leader updates the owners of all sessions.
    const owner = { tenant: 'a', identity: 'b', sharePercent: 90 + this.ordinal, isEnforced: true };
    this.#act((replica) => replica.connect(stream, owner));
  }

  frame(stream: number, frame: SessionRequestFrame): void {
    this.#act((replica) => replica.frame(stream, frame));
  }

  disconnect(stream: number): void {
    this.#act((replica) => replica.disconnect(stream));
  }

  call(call: number, request: CallRequest): void {
    this.#act((replica) => replica.call(call, request));
  }

  cancelCall(call: number): void {
    this.#act((replica) => replica.cancelCall(call));
  }

  handOver(): void {
    this.#act((replica) => {
      replica.handOver();
    });
  }

  receive(id: NodeId, work: (replica: LockReplica) => void): void {
    this.#act((replica) => {
      if (this.id === id) work(replica);
    });
  }

  reportDisconnected(peer: NodeId): void {
    this.#act((replica) => replica.reportDisconnected(peer));
  }

  keepImage(index: number, image: Image): void {
    this.#received.set(index, image);
  }

  #closeConnections(): void {
    const { cluster, world } = this.#deps;
    const { host, id, ordinal } = this;
    const peers = cluster.present
      .filter((node) => node !== this)
      .map((node) => ({ endpoint: node.ordinal, notify: () => node.reportDisconnected(id) }));
    const random = world.random.child(`crash-${id}-${this.#starts}`);
    closeConnections(world, random, { host, endpoint: ordinal, peers });
  }

  #newDisk(): Disk<Image> {
    const { random, scheduler } = this.#deps.world;
    const disk = new Disk<Image>({
      scheduler,
      random: random.child(`disk-${this.id}`),
      host: this.host,
      onFailedWrite: () => this.crash(),
    });
    this.#deps.cluster.register(this.id, disk, this.versionMax);
    return disk;
  }

  #run(): void {
    const { learnsVersions, world } = this.#deps;
    const random = world.random.child(`replica-${this.id}-${this.#starts}`);
    const start = this.disk.start();
    const { snapshot } = this.disk;
    const machine =
      snapshot === null
        ? emptyMachine(this.versionMax)
        : restoreMachine(snapshot.image, this.versionMax);
    const settings = drawSettings(this.id, this.versionMax, random);
    this.#replica = new LockReplica(settings, start, machine, this.host.clockMs);
    this.#snapshotAt = start.applied;
    this.#isTurnDue = false;
    this.#received.clear();
    world.trace.add('node', this.id, 'starts at', start.applied, '+', start.entries.length);
    this.#scheduleTick();
    if (learnsVersions) this.#learnVersions();
  }

  /** In production, the leader uses the Probe call for this. */
  #learnVersions(): void {
    this.host.after(versionsIntervalMs, () => {
      this.#learnVersions();
      probeVersions(this.#deps, this, (id, versionMax) => {
        this.#act((replica) => replica.setPeerVersion(id, versionMax));
      });
    });
  }

  /** Does nothing while the node isn't a member. */
  #act(work: (replica: LockReplica) => void): void {
    this.host.run(() => {
      const replica = this.#replica;
      if (replica === null) return;
      work(replica);
      if (this.#isTurnDue) return;
      this.#isTurnDue = true;
      this.host.after(turnPauseMs, () => this.#turn(replica));
    });
  }

  #scheduleTick(): void {
    this.host.after(tickMs, () => {
      this.#scheduleTick();
      this.#act(() => {});
    });
  }

  #turn(replica: LockReplica): void {
    this.#isTurnDue = false;
    const output = replica.turn(this.host.clockMs);
    this.#deps.watch(this);
    for (const message of output.messages) this.#send(message);
    const { persist } = output;
    if (persist !== null) {
      const image = persist.snapshot === null ? null : this.#takeReceived(persist.snapshot.index);
      this.disk.write(persist, image, () => this.#act((running) => running.persisted()));
      // The disk was full, so the process has exited.
      if (this.#replica !== replica) return;
    }
    this.#deps.cluster.applied(replica);
    this.#deps.checker.afterTurn(this, replica, output);
    this.#deliver(output);
    this.#maySnapshot(replica);
    if (output.nextTurnMs !== null) this.host.after(output.nextTurnMs, () => this.#act(() => {}));
  }

  #takeReceived(index: number): Image {
    const image = required(this.#received.get(index), 'the image of a snapshot');
    this.#received.clear();
    this.#snapshotAt = index;
    return image;
  }

  #deliver({ ends, frames, notices, responses }: ReplicaOutput): void {
    const { connections, world } = this.#deps;
    for (const { frame, stream } of frames) connections.toClient(this.ordinal, stream, frame);
    for (const end of ends) connections.endedByNode(this.ordinal, end);
    for (const { call, response } of responses) connections.respond(this.ordinal, call, response);
    for (const notice of notices) {
      if (notice.kind !== 'paused') world.trace.add('node', this.id, JSON.stringify(notice));
    }
  }

  #maySnapshot(replica: LockReplica): void {
    if (replica.machine.appliedIndex < this.#snapshotAt + snapshotEveryEntries) return;
    const { description, image } = replica.beginSnapshot();
    const pieces = readImage(image);
    this.#snapshotAt = description.index;
    const keepFrom = description.index - keptEntries;
    this.disk.saveSnapshot({ description, image: pieces }, keepFrom, () => {
      this.#act((running) => {
        // A snapshot from the leader is replacing the log.
        if (running.raft.status().durable < description.index) return;
        running.snapshotSaved(description, keepFrom);
      });
    });
  }

  #send(message: Message): void {
    const { cluster, world } = this.#deps;
    const target = cluster.withId(message.to);
    // The member has lost its disk, so no node has this ID any more.
    if (target === undefined) return;
    if (message.kind === MessageKind.Snapshot) {
      this.#sendSnapshot(target, message);
      return;
    }
    world.network.send(this.ordinal, target.ordinal, () => {
      target.receive(message.to, (replica) => replica.receive(message));
    });
  }

  #sendSnapshot(target: SimulatedNode, message: Message): void {
    const { world } = this.#deps;
    const { snapshot } = this.disk;
    const index = message.snapshot?.index ?? 0;
    let isDone = false;
    const report = (arrived: boolean) => {
      if (isDone) return;
      isDone = true;
      this.#act((replica) => replica.snapshotSent(message.to, arrived));
    };
    world.trace.add('node', this.id, 'sends a snapshot at', index, 'to', message.to);
    // A newer snapshot has replaced this one, so there is nothing to send.
    if (snapshot?.description.index !== index) return world.scheduler.after(1, () => report(false));
    const arrive = () => {
      if (isDone) return;
      target.receive(message.to, (replica) => {
        // The previous snapshot isn't written yet. The sender retries.
        if (replica.awaitsSnapshot) return;
        const machine = restoreMachine(snapshot.image, target.versionMax);
        if (replica.receivedSnapshot({ message, machine })) {
          target.keepImage(index, snapshot.image);
        }
        report(true);
      });
    };
    world.network.send(this.ordinal, target.ordinal, arrive, 20);
    world.scheduler.after(snapshotDeadlineMs, () => report(false));
  }
}

function drawSettings(
  id: NodeId,
  versionMax: number,
  random: Random,
): ConstructorParameters<typeof LockReplica>[0] {
  return {
    raft: {
      id,
      electionTicks,
      graceTicks,
      heartbeatTicks,
      appendBytesMax: 10_000,
      inflightMessagesMax: 16,
      inflightBytesMax: 100_000,
      uncommittedBytesMax: 100_000,
      random: random.child('raft'),
    },
    tickMs,
    region: 'us-east',
    clusterId: 1,
    ttlDefaultMs: 30_000,
    limits: defaultLimits,
    inflightOperationsMax: 1_000,
    // So small that most turns leave work for the next one.
    turnUnitsMax: random.child('turn').integer(1, 8),
    expiryPace: { unitsMax: 3, unitsPerMs: 1 },
    slowDiskMs: 200,
    machineVersionMax: versionMax,
    hasClientAuth: true,
    newSessionId: () => random.integer(1, Number.MAX_SAFE_INTEGER - 1),
  };
}

/** Probes each member's version. `onVersion` doesn't run if the caller has restarted since. */
function probeVersions(
  { cluster, world }: LockNodeDeps,
  caller: SimulatedNode,
  onVersion: (id: NodeId, versionMax: number) => void,
): void {
  const { network } = world;
  const { replica } = caller;
  if (replica?.isServing !== true) return;
  for (const { id } of replica.raft.status().configuration.members) {
    const other = cluster.withId(id);
    if (other === undefined || other === caller) continue;
    const respond = () => {
      // The node with this ordinal has a new ID now.
      if (other.id !== id) return;
      const { versionMax } = other;
      network.send(other.ordinal, caller.ordinal, () => {
        if (caller.replica === replica) onVersion(id, versionMax);
      });
    };
    network.send(caller.ordinal, other.ordinal, () => other.host.run(respond));
  }
}
