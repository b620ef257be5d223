/**
 * One node, with a disk and a state machine in memory. The test controls each step. A write begins
 * with work() and ends with finishWrite(). A crash in between loses it.
 */
import { required } from '@windlass/base';
import {
  type Configuration,
  type Entry,
  type HardState,
  type Message,
  type NodeId,
  type PersistBatch,
  Raft,
  type RaftSettings,
  type Ready,
  type SnapshotDescription,
} from './index.ts';

export class TestDisk {
  hardState: HardState = { term: 0, votedFor: 0, commit: 0 };
  snapshot: SnapshotDescription | null = null;
  entries: Entry[] = [];

  write(batch: PersistBatch): void {
    if (batch.hardState !== null) this.hardState = batch.hardState;
    if (batch.snapshot !== null) {
      this.snapshot = batch.snapshot;
      this.entries = [];
    }
    const first = batch.entries[0];
    if (first === undefined) return;
    if (first.index > this.lastIndex + 1 || first.index < this.firstIndex) {
      throw new Error(`the disk has ${this.firstIndex} to ${this.lastIndex}, not ${first.index}`);
    }
    this.entries.length = first.index - this.firstIndex;
    this.entries.push(...batch.entries);
  }

  get firstIndex(): number {
    return this.entries[0]?.index ?? (this.snapshot?.index ?? 0) + 1;
  }

  get lastIndex(): number {
    return this.entries.at(-1)?.index ?? this.snapshot?.index ?? 0;
  }

  /** Drops the entries that the snapshot includes. */
  keepSnapshot(snapshot: SnapshotDescription): void {
    this.entries = this.entries.filter(({ index }) => index > snapshot.index);
    this.snapshot = snapshot;
  }
}

export class TestNode {
  readonly id: NodeId;
  readonly settings: RaftSettings;
  /** What is left after a crash. */
  disk: TestDisk;
  writing: PersistBatch | null = null;
  raft: Raft | null = null;
  /** Applied entries by index. After a start from a snapshot, only the later ones. */
  applied = new Map<number, Entry>();
  appliedIndex = 0;

  constructor(settings: RaftSettings, configuration: Configuration | null) {
    this.id = settings.id;
    this.settings = settings;
    this.disk = new TestDisk();
    if (configuration !== null) this.disk.snapshot = { index: 0, term: 0, configuration };
  }

  get running(): Raft {
    return required(this.raft, `node ${this.id}`);
  }

  start(): void {
    const { hardState, snapshot, entries } = this.disk;
    this.writing = null;
    this.applied = new Map();
    this.appliedIndex = snapshot?.index ?? 0;
    const start = { hardState, snapshot, entries: [...entries], applied: this.appliedIndex };
    this.raft = new Raft(this.settings, start);
  }

  /** Loses everything that isn't durable. */
  crash(): void {
    this.raft = null;
    this.writing = null;
  }

  step(message: Message): void {
    this.raft?.step(message);
  }

  /** Handles one Ready, except for sending its messages. */
  work(): Ready {
    const ready = this.running.ready();
    if (ready.persist !== null) {
      this.writing = ready.persist;
      const received = ready.persist.snapshot;
      if (received !== null) this.appliedIndex = received.index;
    }
    for (const entry of ready.committed) {
      if (entry.index !== this.appliedIndex + 1) {
        throw new Error(`node ${this.id} applies ${entry.index} after ${this.appliedIndex}`);
      }
      this.applied.set(entry.index, entry);
      this.appliedIndex = entry.index;
    }
    return ready;
  }

  finishWrite(): void {
    if (this.writing === null) return;
    this.disk.write(this.writing);
    this.writing = null;
    this.running.persisted();
  }

  /** Takes a snapshot of all applied entries. The log in memory keeps the last `tail` entries. */
  takeSnapshot(tail: number): SnapshotDescription | null {
    const index = this.appliedIndex;
    if (index > this.running.status().durable) return null;
    if (index <= (this.disk.snapshot?.index ?? 0)) return null;
    const term = this.applied.get(index)?.term;
    if (term === undefined) return null;
    const snapshot = { index, term, configuration: this.running.configurationAt(index) };
    this.disk.keepSnapshot(snapshot);
    this.running.snapshotAvailable(snapshot);
    this.running.compact(Math.max(0, index - tail));
    return snapshot;
  }
}

export function buildConfiguration(
  voters: readonly NodeId[],
  learners: readonly NodeId[] = [],
): Configuration {
  const members = [...voters, ...learners]
    .sort((left, right) => left - right)
    .map((id) => ({ id, name: `node-${id}`, address: `node-${id}:9090` }));
  return { voters: [...voters], outgoing: [], learners: [...learners], members };
}
