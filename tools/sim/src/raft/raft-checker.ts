/**
 * Checks what must hold for the whole cluster at every moment (Raft paper, figure 3), and what was
 * promised to clients that propose and read. It sees all nodes at once, which no node can.
 */
import { required } from '@windlass/base';
import {
  type Entry,
  EntryKind,
  type NodeId,
  type PersistBatch,
  type Raft,
  RaftRole,
} from '@windlass/raft';
import { isQuorum } from '../regions/region-layout.ts';
import type { Disk } from '../world/disk.ts';
import { InvariantViolation, mustHold } from '../world/world.ts';

type Applied = {
  readonly entry: Entry;
  readonly hash: number;
  /** Term of the first node that applied the entry. It was committed in this term or earlier. */
  readonly inTerm: number;
};

/** Log matching is checked for this many entries. Earlier ones are compared by their hashes. */
const comparedEntriesMax = 200;

/** A node, as the checker sees it. */
export type CheckedNode = {
  readonly id: NodeId;
  /** Null while the node is down. */
  readonly raft: Raft | null;
  readonly disk: Disk<unknown>;
  /** The newest applied entry, and the state after it. */
  readonly applied: number;
  readonly appliedTerm: number;
  readonly hash: number;
};

export class RaftChecker {
  readonly #leaders = new Map<number, number>();
  /** The entry at each index, from the first node that applied it. */
  readonly #applied = new Map<number, Applied>();
  /** Terms of the entries that each node has received, durable or not. */
  readonly #given = new Map<number, Map<number, number>>();
  readonly #readsRequested = new Map<string, number>();
  /** Terms of the acknowledged proposals, by index. */
  readonly #acknowledged = new Map<number, number>();
  appliedMax = 1;
  elections = 0;
  readsCompleted = 0;

  get acknowledgedCount(): number {
    return this.#acknowledged.size;
  }

  get acknowledgedMax(): number {
    return Math.max(0, ...this.#acknowledged.keys());
  }

  started(node: CheckedNode): void {
    this.#given.set(
      node.id,
      new Map(node.disk.entries.map(({ index, term }): [number, number] => [index, term])),
    );
    this.#sameHash(node);
  }

  crashed(node: CheckedNode): void {
    for (const key of this.#readsRequested.keys()) {
      if (key.startsWith(`${node.id}/`)) this.#readsRequested.delete(key);
    }
  }

  /** Election safety: at most one leader in a term. */
  observe(node: CheckedNode, raft: Raft): void {
    const { role, term } = raft.status();
    if (role !== RaftRole.Leader) return;
    const known = this.#leaders.get(term);
    mustHold(
      known === undefined || known === node.id,
      'election safety',
      () => `nodes ${known} and ${node.id} lead in term ${term}`,
    );
    this.#leaders.set(term, node.id);
  }

  /**
   * Called when a batch is passed to a disk. If it has the first entry of a new leader, leader
   * completeness is checked.
   */
  handedOut(node: CheckedNode, { entries, snapshot }: PersistBatch): void {
    const given = this.#given.get(node.id);
    if (given === undefined) return;
    if (snapshot !== null) given.clear();
    const first = entries[0];
    if (first === undefined) return;
    for (let index = first.index; given.delete(index); index += 1);
    for (const { index, term } of entries) given.set(index, term);
    const status = node.raft?.status();
    if (status?.role !== RaftRole.Leader) return;
    const own = entries.find(({ kind, term }) => kind === EntryKind.Empty && term === status.term);
    if (own === undefined) return;
    this.elections += 1;
    const from = node.disk.snapshot?.description.index ?? 0;
    for (const [index, { entry, inTerm }] of this.#applied) {
      // A node that was paused may win an old term after later terms have committed more.
      if (index <= from || snapshot !== null || inTerm >= own.term) continue;
      mustHold(
        given.get(index) === entry.term,
        'leader completeness',
        () => `node ${node.id} leads term ${own.term} without entry ${index} of term ${entry.term}`,
      );
    }
  }

  /** State machine safety: all nodes apply the same entry at an index. */
  applied(node: CheckedNode, entry: Entry): void {
    const known = this.#applied.get(entry.index);
    if (known === undefined) {
      mustHold(
        entry.index === this.appliedMax + 1,
        'state machine safety',
        () => `node ${node.id} applies ${entry.index} after ${this.appliedMax}`,
      );
      const inTerm = required(node.raft, 'a running node').status().term;
      this.#applied.set(entry.index, { entry, hash: node.hash, inTerm });
      this.appliedMax = entry.index;
    } else {
      mustHold(
        known.entry.term === entry.term && known.hash === node.hash,
        'state machine safety',
        () =>
          `node ${node.id} applies ${entry.index} of term ${entry.term}; another node applied one of term ${known.entry.term}`,
      );
    }
    const promised = this.#acknowledged.get(entry.index);
    mustHold(
      promised === undefined || promised === entry.term,
      'durability of acknowledged proposals',
      () => `entry ${entry.index} of term ${promised} is replaced by one of term ${entry.term}`,
    );
  }

  /** A leader applies only what is on the disks of a majority of the voters. */
  checkDurable(
    leader: CheckedNode,
    raft: Raft,
    findNode: (id: number) => CheckedNode | undefined,
  ): void {
    const { configuration, role } = raft.status();
    const { outgoing, voters } = configuration;
    if (role !== RaftRole.Leader || outgoing.length > 0) return;
    const { applied, appliedTerm } = leader;
    const holds = (id: number) => findNode(id)?.disk.holds(applied, appliedTerm) === true;
    const count = voters.filter(holds).length;
    mustHold(
      isQuorum(configuration, holds),
      'nothing is committed before a quorum has it on disk',
      () => `node ${leader.id} applies ${applied}; ${count} of ${voters.join(' ')} have it`,
    );
  }

  adopted(node: CheckedNode): void {
    this.#sameHash(node);
  }

  acknowledged(index: number, term: number): void {
    this.#acknowledged.set(index, term);
  }

  readRequested(node: CheckedNode, readId: number): void {
    this.#readsRequested.set(`${node.id}/${readId}`, this.appliedMax);
  }

  /** ReadIndex: a read sees everything that was applied when it started. */
  readCompleted(node: CheckedNode, readId: number, index: number): void {
    const key = `${node.id}/${readId}`;
    const least = this.#readsRequested.get(key);
    if (least === undefined)
      throw new InvariantViolation('reads', `read ${key} was served, but not requested`);
    this.#readsRequested.delete(key);
    this.readsCompleted += 1;
    mustHold(
      index >= least && node.applied >= index,
      'read freshness',
      () =>
        `node ${node.id} serves a read at ${index} (applied ${node.applied}); ${least} was applied`,
    );
  }

  readLost(node: CheckedNode, readId: number): void {
    const known = this.#readsRequested.delete(`${node.id}/${readId}`);
    mustHold(known, 'reads', () => `read ${node.id}/${readId} was lost, but not requested`);
  }

  /** Log matching: if two durable logs agree at an index, they also agree before it. */
  checkLogs(nodes: readonly CheckedNode[]): void {
    for (const left of nodes) {
      for (const right of nodes) if (left.id < right.id) this.#checkPair(left, right);
    }
  }

  #checkPair(left: CheckedNode, right: CheckedNode): void {
    const theirs = new Map(
      right.disk.entries.slice(-comparedEntriesMax).map((entry) => [entry.index, entry]),
    );
    let agree = false;
    for (const ours of left.disk.entries.slice(-comparedEntriesMax).reverse()) {
      const other = theirs.get(ours.index);
      if (other === undefined) continue;
      if (other.term === ours.term) agree = true;
      mustHold(
        !agree || (other.term === ours.term && hashEntry(0, other) === hashEntry(0, ours)),
        'log matching',
        () => `nodes ${left.id} and ${right.id} differ at ${ours.index}`,
      );
    }
  }

  #sameHash(node: CheckedNode): void {
    const known = this.#applied.get(node.applied);
    mustHold(
      known === undefined || known.hash === node.hash,
      'state machine safety',
      () => `node ${node.id} has a different state at ${node.applied}`,
    );
  }
}

/** FNV-1a over the hash so far, the term, the kind and the data. */
export function hashEntry(before: number, { term, kind, data }: Entry): number {
  let hash = 0x811c9dc5 ^ before;
  const add = (value: number) => {
    hash = Math.imul(hash ^ value, 0x01000193);
  };
  add(term & 0xff);
  add(term >>> 8);
  add(kind);
  for (const byte of data) add(byte);
  return hash >>> 0;
}
