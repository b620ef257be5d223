/**
 * The cluster that the scripts in testdata/ control. It prints everything that it does:
 *
 *   1: candidate, term 2                   a node's role or term has changed
 *   1>2 Append t2 1/1 [2/2 x] commit=1     message: sender>receiver, kind, term, index/term of the
 *                                          previous entry, entries, commit
 *   1: writes 2/2 x                        a write begins
 *   1: on disk                             the write has finished
 *   1: applies 2/2 x                       passed to the state machine
 *   1: read 1 at 2                         a read may be served from that index on
 *
 * Election timeouts always have their minimum, so that scripts can count ticks.
 */
import { type Random, seededRandom } from '@windlass/base';
import { type Message, MessageKind, type NodeId, type PersistBatch } from './index.ts';
import { TestNode } from './node.test-support.ts';
import { printEntry, printMessage, printStatus } from './print.test-support.ts';
import type { Configuration, RaftSettings } from './types.ts';

/** A loop with more rounds than this is an error. */
const roundsMax = 200;

export class ScriptCluster {
  readonly nodes = new Map<NodeId, TestNode>();
  network: Message[] = [];
  /** Messages to and from these nodes are lost. */
  cut = new Set<NodeId>();
  /** Writes of these nodes finish only on a directive of the script. */
  slowDisks = new Set<NodeId>();
  /** While this is true, messages and writes aren't printed. */
  quiet = false;
  #lines: string[] = [];
  readonly #shown = new Map<NodeId, string>();

  add(id: NodeId, configuration: Configuration | null, settings: Partial<RaftSettings>): TestNode {
    const node = new TestNode(
      {
        id,
        electionTicks: 10,
        graceTicks: 0,
        heartbeatTicks: 2,
        appendBytesMax: 4096,
        inflightMessagesMax: 16,
        inflightBytesMax: 65_536,
        uncommittedBytesMax: 65_536,
        random: shortest,
        ...settings,
      },
      configuration,
    );
    this.nodes.set(id, node);
    node.start();
    this.#shown.set(id, this.#describeRole(node));
    return node;
  }

  node(id: NodeId): TestNode {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }

  /** Returns what was printed since the last call. */
  output(): string {
    const text = this.#lines.join('\n');
    this.#lines = [];
    return text;
  }

  print(line: string): void {
    this.#lines.push(line);
  }

  restart(id: NodeId): void {
    const node = this.node(id);
    node.start();
    this.#shown.set(id, '');
    this.noteRole(node);
  }

  /** Prints the role and term of a node, if they have changed. */
  noteRole(node: TestNode): void {
    if (node.raft === null) return;
    const role = this.#describeRole(node);
    if (this.#shown.get(node.id) === role) return;
    this.#shown.set(node.id, role);
    this.print(`${node.id}: ${role}`);
  }

  /** Handles one Ready of a node. Returns false if there was nothing to do. */
  work(id: NodeId): boolean {
    const node = this.node(id);
    if (node.raft === null || !node.raft.hasReady()) return false;
    const ready = node.work();
    for (const message of ready.messages) {
      this.#printUnlessQuiet(printMessage(message));
      this.network.push(message);
    }
    if (ready.persist !== null)
      this.#printUnlessQuiet(`${id}: writes ${printBatch(ready.persist)}`);
    for (const entry of ready.committed)
      this.#printUnlessQuiet(`${id}: applies ${printEntry(entry)}`);
    for (const read of ready.reads) this.print(`${id}: read ${read.readId} at ${read.index}`);
    for (const readId of ready.readsLost) this.print(`${id}: read ${readId} is lost`);
    this.noteRole(node);
    return true;
  }

  finishWrite(id: NodeId): boolean {
    const node = this.node(id);
    if (node.raft === null || node.writing === null) return false;
    node.finishWrite();
    this.#printUnlessQuiet(`${id}: on disk`);
    this.noteRole(node);
    return true;
  }

  /** Delivers the current messages to some nodes, except those that are lost. */
  deliver(to: ReadonlySet<NodeId>, lost: ReadonlySet<NodeId>): boolean {
    const messages = this.network;
    this.network = messages.filter((message) => !to.has(message.to));
    let any = false;
    for (const message of messages) {
      if (!to.has(message.to)) continue;
      any = true;
      if (this.#isLost(message, lost)) {
        this.#printUnlessQuiet(`lost: ${printMessage(message)}`);
        continue;
      }
      const receiver = this.nodes.get(message.to);
      if (receiver === undefined) continue;
      receiver.step(message);
      this.noteRole(receiver);
      this.#reportSnapshot(message, receiver);
    }
    return any;
  }

  /** Runs until nothing changes any more. Slow disks don't finish their writes. */
  stabilize(ids: ReadonlySet<NodeId>): void {
    for (let round = 0; round < roundsMax; round += 1) {
      let moved = false;
      for (const id of ids) {
        while (this.work(id)) moved = true;
        if (!this.slowDisks.has(id) && this.finishWrite(id)) moved = true;
      }
      if (this.deliver(ids, new Set())) moved = true;
      if (!moved) return;
    }
    throw new Error(`not stable after ${roundsMax} rounds`);
  }

  status(ids: Iterable<NodeId>): void {
    for (const id of ids) {
      const { raft } = this.node(id);
      this.print(raft === null ? `${id}: is down` : printStatus(raft.status()));
    }
  }

  #printUnlessQuiet(line: string): void {
    if (!this.quiet) this.print(line);
  }

  #isLost(message: Message, lost: ReadonlySet<NodeId>): boolean {
    const { from, to } = message;
    return lost.has(to) || lost.has(from) || this.cut.has(to) || this.cut.has(from);
  }

  /** Reports the result of a snapshot transfer, as a transport does. */
  #reportSnapshot(message: Message, receiver: TestNode): void {
    if (message.kind !== MessageKind.Snapshot) return;
    this.node(message.from).raft?.reportSnapshot(message.to, receiver.raft !== null);
  }

  #describeRole(node: TestNode): string {
    const { role, term } = node.running.status();
    return `${role}, term ${term}`;
  }
}

function printBatch(batch: PersistBatch): string {
  const parts: string[] = [];
  if (batch.snapshot !== null)
    parts.push(`snapshot ${batch.snapshot.index}/${batch.snapshot.term}`);
  if (batch.hardState !== null) {
    const { term, votedFor } = batch.hardState;
    parts.push(`term=${term} vote=${votedFor}`);
  }
  parts.push(...batch.entries.map(printEntry));
  return parts.join(', ');
}

/** Always returns the minimum. */
const shortest: Random = { ...seededRandom(0), integer: (min) => min };
