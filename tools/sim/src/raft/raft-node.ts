/**
 * One node of the Raft scenario: the engine, its disk, and a state machine. The state is a chain of
 * hashes, so two states are equal only if the same entries led to them.
 */
import { required } from '@windlass/base';
import {
  type Configuration,
  type Message,
  MessageKind,
  Raft,
  type RaftSettings,
} from '@windlass/raft';
import { closeConnections } from '../world/close-connections.ts';
import { Disk } from '../world/disk.ts';
import { Host } from '../world/host.ts';
import type { World } from '../world/world.ts';
import { hashEntry, type RaftChecker } from './raft-checker.ts';

const tickMs = 10;
/** Small, so that snapshots are frequent and lagging nodes need them. */
const snapshotEveryEntries = 60;
const keptEntries = 20;
const driftMax = 0.05;
/** The transport gives up a snapshot that hasn't arrived after this time. */
const snapshotDeadlineMs = 1_000;

/** Hash of all entries up to the snapshot. */
export type Image = number;

export type RaftNodeDeps = {
  readonly id: number;
  readonly world: World;
  readonly checker: RaftChecker;
  /** Null: the node joins later, with an empty log. */
  readonly configuration: Configuration | null;
  readonly settings: Omit<RaftSettings, 'id' | 'random'>;
  readonly findNode: (id: number) => RaftNode | undefined;
  readonly listNodes: () => readonly RaftNode[];
  /** Called after each event in the node, before any output leaves it. */
  readonly watch: (node: RaftNode) => void;
};

export class RaftNode {
  readonly id: number;
  readonly host: Host;
  readonly disk: Disk<Image>;
  /** The last applied entry (index and term), and the state of the state machine. */
  applied = 0;
  appliedTerm = 0;
  hash: Image = 0;
  readonly #deps: RaftNodeDeps;
  #raft: Raft | null = null;
  #starts = 0;
  /** Images from Snapshot messages, by index. */
  #received = new Map<number, Image>();
  #snapshotAt = 0;

  constructor(deps: RaftNodeDeps) {
    const { configuration, id, world } = deps;
    const { random, scheduler } = world;
    this.id = id;
    this.#deps = deps;
    this.host = new Host(scheduler, random.child(`host-${id}`), driftMax);
    this.disk = new Disk({
      scheduler,
      random: random.child(`disk-${id}`),
      host: this.host,
      onFailedWrite: () => this.crash(),
    });
    if (configuration === null) return;
    this.disk.format(
      { description: { index: 1, term: 1, configuration }, image: 0 },
      { term: 1, votedFor: 0, commit: 1 },
    );
  }

  /** Null while the node is down. */
  get raft(): Raft | null {
    return this.#raft;
  }

  start(): void {
    if (this.host.isUp) return;
    const { settings, world } = this.#deps;
    this.#starts += 1;
    this.host.start();
    const start = this.disk.start();
    const random = world.random.child(`raft-${this.id}-${this.#starts}`);
    this.#raft = new Raft({ ...settings, id: this.id, random }, start);
    const snapshot = this.disk.snapshot;
    this.applied = start.applied;
    this.appliedTerm = start.snapshot?.term ?? 0;
    this.hash = snapshot?.image ?? 0;
    this.#snapshotAt = this.applied;
    this.#received = new Map();
    this.#deps.checker.started(this);
    world.trace.add('node', this.id, 'starts at', start.applied, '+', start.entries.length);
    this.#scheduleTick();
  }

  crash(): void {
    if (!this.host.isUp) return;
    this.#deps.world.trace.add('node', this.id, 'crashes');
    this.host.crash();
    this.disk.crash();
    this.#raft = null;
    this.#deps.checker.crashed(this);
    this.#closeConnections();
  }

  reportDisconnected(peer: number): void {
    this.act((raft) => raft.reportDisconnected(peer));
  }

  #closeConnections(): void {
    const { listNodes, world } = this.#deps;
    const { host, id } = this;
    const peers = listNodes()
      .filter((node) => node !== this)
      .map((node) => ({ endpoint: node.id, notify: () => node.reportDisconnected(id) }));
    const random = world.random.child(`crash-${id}-${this.#starts}`);
    closeConnections(world, random, { host, endpoint: id, peers });
  }

  /** Calls the engine, and handles its output. */
  act(work: (raft: Raft) => void): void {
    this.host.run(() => {
      work(this.#running());
      this.#turn();
    });
  }

  #scheduleTick(): void {
    this.host.after(tickMs, () => {
      this.#scheduleTick();
      this.act((raft) => raft.tick());
    });
  }

  #turn(): void {
    this.#deps.watch(this);
    for (let raft = this.#raft; raft?.hasReady() === true; raft = this.#raft) {
      const { checker } = this.#deps;
      const { committed, messages, persist, reads, readsLost } = raft.ready();
      for (const message of messages) this.#send(message);
      if (persist !== null) {
        const { snapshot } = persist;
        const image = snapshot === null ? null : this.#adopt(snapshot.index, snapshot.term);
        checker.handedOut(this, persist);
        this.disk.write(persist, image, () => this.act((running) => running.persisted()));
        // The disk was full, so the process has exited.
        if (this.#raft !== raft) return;
      }
      for (const entry of committed) {
        this.hash = hashEntry(this.hash, entry);
        this.applied = entry.index;
        this.appliedTerm = entry.term;
        checker.applied(this, entry);
      }
      if (committed.length > 0) checker.checkDurable(this, raft, this.#deps.findNode);
      for (const { index, readId } of reads) checker.readCompleted(this, readId, index);
      for (const readId of readsLost) checker.readLost(this, readId);
      checker.observe(this, raft);
      this.#maySnapshot(raft);
    }
  }

  #adopt(index: number, term: number): Image {
    const image = required(this.#received.get(index), 'the image of a snapshot');
    this.#received.clear();
    this.hash = image;
    this.applied = index;
    this.appliedTerm = term;
    this.#snapshotAt = index;
    this.#deps.checker.adopted(this);
    return image;
  }

  #maySnapshot(raft: Raft): void {
    if (this.applied < this.#snapshotAt + snapshotEveryEntries) return;
    const index = this.applied;
    this.#snapshotAt = index;
    const configuration = raft.configurationAt(index);
    const description = { index, term: this.appliedTerm, configuration };
    this.disk.saveSnapshot({ description, image: this.hash }, index - keptEntries, () => {
      this.act((running) => {
        // A snapshot from the leader is replacing the log.
        if (running.status().durable < index) return;
        running.snapshotAvailable(description);
        running.compact(index - keptEntries - 1);
      });
    });
  }

  #send(message: Message): void {
    const { findNode, world } = this.#deps;
    const target = findNode(message.to);
    if (target === undefined) return;
    if (message.kind === MessageKind.Snapshot) {
      this.#sendSnapshot(target, message);
      return;
    }
    world.network.send(this.id, message.to, () => target.act((raft) => raft.step(message)));
  }

  #sendSnapshot(target: RaftNode, message: Message): void {
    const { network, scheduler, trace } = this.#deps.world;
    const { snapshot } = this.disk;
    const index = message.snapshot?.index ?? 0;
    let isDone = false;
    const report = (arrived: boolean) => {
      if (isDone) return;
      isDone = true;
      this.act((raft) => raft.reportSnapshot(target.id, arrived));
    };
    trace.add('node', this.id, 'sends a snapshot at', index, 'to', target.id);
    // A newer snapshot has replaced this one, so there is nothing to send.
    if (snapshot?.description.index !== index) return scheduler.after(1, () => report(false));
    const { image } = snapshot;
    network.send(
      this.id,
      target.id,
      () => {
        if (isDone) return;
        target.host.run(() => target.#receive(index, image, message));
        report(true);
      },
      20,
    );
    scheduler.after(snapshotDeadlineMs, () => report(false));
  }

  #receive(index: number, image: Image, message: Message): void {
    this.#received.set(index, image);
    this.#running().step(message);
    this.#turn();
  }

  #running(): Raft {
    return required(this.#raft, 'the engine');
  }
}
