/**
 * The disk of one node. A write becomes durable when its sync ends. If the node crashes before
 * that, the whole batch is either lost or kept. Raft relies on this, because the commit index of a
 * batch must not outlive its entries. libs/locks/wal does the same.
 */
import { assert, type Random, required } from '@windlass/base';
import type {
  Entry,
  HardState,
  PersistBatch,
  RaftStart,
  SnapshotDescription,
} from '@windlass/raft';
import type { Host } from './host.ts';
import type { Scheduler } from './scheduler.ts';

export type StoredSnapshot<Image> = {
  readonly description: SnapshotDescription;
  readonly image: Image;
};

/** The records of a batch in the write-ahead log, in this order. */
type LogRecord<Image> =
  | { readonly kind: 'hard-state'; readonly hardState: HardState }
  | { readonly kind: 'snapshot'; readonly snapshot: StoredSnapshot<Image> }
  | { readonly kind: 'entry'; readonly entry: Entry };

type Write<Image> = { readonly records: readonly LogRecord<Image>[] };

const syncMinMs = 0.1;
const syncMaxMs = 3;
/** Saving a snapshot takes longer than a batch, by this factor. */
const snapshotSyncFactor = 10;

export class Disk<Image> {
  /** Syncs take longer by this factor. */
  slowFactor = 1;
  /** If true, writes fail, which ends the process. */
  isFull = false;
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #host: Host;
  readonly #onFailedWrite: () => void;
  #hardState: HardState = { term: 0, votedFor: 0, commit: 0 };
  #snapshot: StoredSnapshot<Image> | null = null;
  /** Without gaps. After a compaction, the first entries are missing. */
  #entries: Entry[] = [];
  #writing: Write<Image> | null = null;
  #savings = 0;

  constructor(deps: {
    readonly scheduler: Scheduler;
    readonly random: Random;
    readonly host: Host;
    readonly onFailedWrite: () => void;
  }) {
    this.#scheduler = deps.scheduler;
    this.#random = deps.random;
    this.#host = deps.host;
    this.#onFailedWrite = deps.onFailedWrite;
  }

  get snapshot(): StoredSnapshot<Image> | null {
    return this.#snapshot;
  }

  /** Durable entries. */
  get entries(): readonly Entry[] {
    return this.#entries;
  }

  /** True if the entry, or a snapshot that includes it, is durable. */
  holds(index: number, term: number): boolean {
    if ((this.#snapshot?.description.index ?? 0) >= index) return true;
    const first = this.#entries[0]?.index ?? 0;
    return this.#entries[index - first]?.term === term;
  }

  /** Prepares the disk of a first member. The snapshot names all first members. */
  format(snapshot: StoredSnapshot<Image>, hardState: HardState): void {
    this.#snapshot = snapshot;
    this.#hardState = hardState;
  }

  /** One write at a time. `done` runs in the process when the write is durable. */
  write(batch: PersistBatch, image: Image | null, done: () => void): void {
    assert(this.#writing === null, 'one write at a time');
    const write = { records: toRecords(batch, image) };
    this.#writing = write;
    if (this.isFull) {
      this.#onFailedWrite();
      return;
    }
    this.#scheduler.after(this.#syncMs(), () => {
      if (this.#writing !== write) return;
      this.#writing = null;
      for (const record of write.records) this.#apply(record);
      this.#host.run(done);
    });
  }

  /** Runs in parallel with writes to the log. Also drops the entries before `keepFromIndex`. */
  saveSnapshot(snapshot: StoredSnapshot<Image>, keepFromIndex: number, done: () => void): void {
    this.#savings += 1;
    const saving = this.#savings;
    const save = () => {
      if (this.#savings !== saving || this.isFull) return;
      const { index, term } = snapshot.description;
      const newest = this.#snapshot?.description.index ?? 0;
      if (index <= newest) return;
      // An applied entry may so far be durable only on other nodes, while this log has an older
      // one at its index. So wait for the log first.
      if (!this.holds(index, term)) {
        this.#scheduler.after(syncMaxMs, save);
        return;
      }
      this.#snapshot = snapshot;
      this.#entries = this.#entries.filter((entry) => entry.index >= keepFromIndex);
      this.#host.run(done);
    };
    this.#scheduler.after(this.#syncMs() * snapshotSyncFactor, save);
  }

  crash(): void {
    this.#savings += 1;
    const write = this.#writing;
    this.#writing = null;
    if (write === null) return;
    // A batch is one record with a checksum. If it is torn, the log is read without it.
    if (this.#random.chance(0.5)) return;
    for (const record of write.records) this.#apply(record);
  }

  /** What a process finds on the disk when it starts. */
  start(): RaftStart {
    const description = this.#snapshot?.description ?? null;
    const applied = description?.index ?? 0;
    const entries = this.#entries.filter(({ index }) => index > applied);
    assert(
      entries.every(({ index }, position) => index === applied + 1 + position),
      'a log has no gaps',
    );
    const lastIndex = applied + entries.length;
    const hardState = {
      ...this.#hardState,
      commit: Math.max(applied, Math.min(this.#hardState.commit, lastIndex)),
    };
    return { hardState, snapshot: description, entries, applied };
  }

  #syncMs(): number {
    const drawn = this.#random.next();
    return (syncMinMs + (syncMaxMs - syncMinMs) * drawn * drawn) * this.slowFactor;
  }

  #apply(record: LogRecord<Image>): void {
    switch (record.kind) {
      case 'hard-state':
        this.#hardState = record.hardState;
        return;
      case 'snapshot':
        this.#snapshot = record.snapshot;
        this.#entries = [];
        return;
      case 'entry': {
        const { index } = record.entry;
        const first = this.#entries[0]?.index ?? index;
        assert(index <= first + this.#entries.length, 'a log has no gaps');
        this.#entries.length = Math.max(0, index - first);
        this.#entries.push(record.entry);
        return;
      }
      default:
        record satisfies never;
    }
  }
}

function toRecords<Image>(
  { hardState, snapshot, entries }: PersistBatch,
  image: Image | null,
): readonly LogRecord<Image>[] {
  const records: LogRecord<Image>[] = [];
  if (hardState !== null) records.push({ kind: 'hard-state', hardState });
  if (snapshot !== null) {
    const stored = { description: snapshot, image: required(image, 'the image') };
    records.push({ kind: 'snapshot', snapshot: stored });
  }
  for (const entry of entries) records.push({ kind: 'entry', entry });
  return records;
}
