/**
 * The open log. Each batch is one record, with one write and one fdatasync. Then its mark is
 * written.
 *
 * Next: record.ts and segment-header.ts for the format, open-wal.ts for reading.
 */
import { assert } from '@windlass/base';
import type { Entry, HardState, SnapshotDescription } from '@windlass/raft';
import { encodePayload, entryBytes, payloadBaseBytes, type RecordContent } from './batch-codec.ts';
import type { FailureLatch } from './damage.ts';
import { type WalFile, type WalFiles, writeAll } from './files.ts';
import { writeIdentity } from './identity-file.ts';
import { keptBufferBytesMax } from './limits.ts';
import type { MarkKeeper } from './mark-keeper.ts';
import { segmentName } from './names.ts';
import { RecordKind, recordBytes, recordHeaderBytes, recordSeed, sealRecord } from './record.ts';
import { encodeSegmentHeader, type LogPosition, segmentHeaderBytes } from './segment-header.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { SnapshotStore } from './snapshot-store.ts';
import type {
  Identity,
  InstallBatch,
  SavedSnapshot,
  Wal,
  WalBatch,
  WalObserver,
  WalStats,
} from './types.ts';

/** A segment in use. */
export type Segment = {
  readonly number: number;
  readonly fileBytes: number;
  /** Index of the last entry before this segment. 0 if a snapshot was installed later. */
  beforeIndex: number;
  /** Highest index of an entry in this segment, or 0. */
  maxIndex: number;
};

/** The segment that is being written. */
export type CurrentSegment = Segment & {
  readonly file: WalFile;
  /** Position of the next record. */
  offset: number;
};

/** The state after the last record. */
export type LogEnd = {
  /** Sequence of the last record. */
  readonly sequence: number;
  readonly checksum: number;
  /** The last entry, or the snapshot before the log. */
  readonly last: LogPosition;
  readonly hardState: HardState;
};

export type WalDeps = {
  readonly files: WalFiles;
  readonly folder: string;
  readonly logId: Buffer;
  readonly segmentBytes: number;
  readonly observer: WalObserver;
  readonly latch: FailureLatch;
  readonly pool: SegmentPool;
  readonly snapshots: SnapshotStore;
  readonly mark: MarkKeeper;
  readonly release: () => void;
  readonly hasIdentity: boolean;
  /** Sorted, without the current one. */
  readonly segments: readonly Segment[];
  readonly current: CurrentSegment | null;
  /** The log has the entries after this index. */
  readonly floorIndex: number;
  readonly end: LogEnd;
};

const initialBufferBytes = 16 * 1024;

export class WriteAheadLog implements Wal {
  readonly #deps: WalDeps;
  readonly #seed: number;
  readonly #segments: Segment[];
  #current: CurrentSegment | null;
  #end: LogEnd;
  #floorIndex: number;
  #hasIdentity: boolean;
  /** Space for a segment header, and then the record. Both are written together. */
  #buffer = Buffer.allocUnsafeSlow(initialBufferBytes);
  #writing: Promise<void> | null = null;
  #isClosed = false;
  #syncs = 0;
  #writes = 0;

  constructor(deps: WalDeps) {
    this.#deps = deps;
    this.#seed = recordSeed(deps.logId);
    this.#segments = [...deps.segments];
    this.#current = deps.current;
    this.#end = deps.end;
    this.#floorIndex = deps.floorIndex;
    this.#hasIdentity = deps.hasIdentity;
  }

  async setIdentity(identity: Identity): Promise<void> {
    assert(!this.#isClosed, 'the log is open');
    const { files, folder, logId, latch } = this.#deps;
    await latch.guard(() => writeIdentity(files, folder, identity, logId));
    this.#hasIdentity = true;
  }

  append(batch: WalBatch): Promise<void> {
    const { error } = this.#deps.latch;
    if (error !== null) return Promise.reject(error);
    if (batch.hardState === null && batch.entries.length === 0) return Promise.resolve();
    assertFollows(batch.entries, this.#floorIndex, this.#end.last.index);
    return this.#write({ install: null, ...batch });
  }

  saveSnapshot(description: SnapshotDescription, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    assert(!this.#isClosed, 'the log is open');
    return this.#deps.snapshots.save(description, chunks);
  }

  receiveSnapshot(
    description: SnapshotDescription,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    assert(!this.#isClosed, 'the log is open');
    return this.#deps.snapshots.receive(description, chunks);
  }

  async installSnapshot(batch: InstallBatch): Promise<void> {
    const { snapshots, latch } = this.#deps;
    const { snapshot } = batch;
    latch.check();
    assert(snapshots.hasReceived(snapshot), 'the snapshot was received');
    assert(snapshot.index > snapshots.newestIndex, 'the snapshot is newer than the last one');
    assertFollows(batch.entries, snapshot.index, snapshot.index);
    await this.rebase(snapshot, batch);
    await latch.guard(() => snapshots.adoptReceived());
    await this.#dropSegments(snapshot.index);
  }

  /** Starts the log again after this position, with this batch. */
  rebase(position: LogPosition, batch: WalBatch): Promise<void> {
    return this.#write({
      install: { index: position.index, term: position.term },
      hardState: batch.hardState ?? this.#end.hardState,
      entries: batch.entries,
    });
  }

  openSnapshot(): SavedSnapshot | null {
    return this.#deps.snapshots.newest();
  }

  async compact(index: number): Promise<void> {
    assert(!this.#isClosed, 'the log is open');
    assert(index <= this.#deps.snapshots.newestIndex, 'a snapshot includes the compacted entries');
    await this.#dropSegments(index);
  }

  stats(): WalStats {
    const { pool, snapshots, mark, segmentBytes } = this.#deps;
    const inUse = this.#current === null ? this.#segments : [...this.#segments, this.#current];
    const inUseBytes = inUse.reduce((sum, segment) => sum + segment.fileBytes, 0);
    return {
      segments: inUse.length,
      spareSegments: pool.spareCount,
      bytes: inUseBytes + pool.spareCount * segmentBytes,
      syncs: this.#syncs,
      writes: this.#writes,
      markSyncs: mark.syncs,
      lastIndex: this.#end.last.index,
      snapshotIndex: snapshots.newestIndex,
    };
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const { pool, snapshots, mark, release } = this.#deps;
    try {
      // The caller of append() gets the error.
      await this.#writing?.catch(() => null);
      await Promise.all([pool.close(), snapshots.close()]);
      await mark.close();
      await this.#current?.file.close();
    } finally {
      release();
    }
  }

  #write(content: RecordContent): Promise<void> {
    assert(!this.#isClosed, 'the log is open');
    assert(this.#writing === null, 'one batch is written at a time');
    assert(this.#hasIdentity, 'a node has an identity before it has a log');
    const { latch } = this.#deps;
    this.#writing = latch.guard(() => this.#writeRecords(content));
    return this.#writing.finally(() => {
      this.#writing = null;
    });
  }

  /** Writes one record, or several if it exceeds a segment. Each is durable before the next. */
  async #writeRecords(content: RecordContent): Promise<void> {
    const roomBytes = this.#deps.segmentBytes - segmentHeaderBytes - recordHeaderBytes;
    const { entries } = content;
    let rest = content;
    for (let from = 0, isFirst = true; isFirst || from < entries.length; isFirst = false) {
      let payloadBytes = payloadBaseBytes(rest);
      let to = from;
      for (; to < entries.length; to += 1) {
        const entry = entries[to];
        assert(entry !== undefined, 'the batch has no gaps');
        const grownBytes = payloadBytes + entryBytes(entry);
        if (grownBytes > roomBytes) break;
        payloadBytes = grownBytes;
      }
      assert(to > from || entries.length === from, 'an entry fits into a segment');
      await this.#writeRecord(rest, from, to, payloadBytes);
      rest = { install: null, hardState: null, entries };
      from = to;
    }
    if (this.#buffer.length > keptBufferBytesMax) {
      this.#buffer = Buffer.allocUnsafeSlow(initialBufferBytes);
    }
  }

  async #writeRecord(
    content: RecordContent,
    from: number,
    to: number,
    payloadBytes: number,
  ): Promise<void> {
    const lengthBytes = recordBytes(payloadBytes);
    const end = this.#encode(content, from, to, payloadBytes, lengthBytes);
    const current = this.#current;
    if (current !== null && current.offset + lengthBytes <= current.fileBytes) {
      await this.#commit(current, segmentHeaderBytes, lengthBytes, end);
    } else {
      const next = await this.#begin();
      try {
        await this.#commit(next, 0, segmentHeaderBytes + lengthBytes, end);
      } catch (error) {
        await next.file.close();
        throw error;
      }
      this.#current = next;
      if (current !== null) {
        this.#segments.push(current);
        await current.file.close();
      }
    }
    this.#advance(content, from < to ? end.last.index : 0, end);
  }

  /** Encodes the record after the space for a segment header. Returns the new end of the log. */
  #encode(
    content: RecordContent,
    from: number,
    to: number,
    payloadBytes: number,
    lengthBytes: number,
  ): LogEnd {
    const neededBytes = segmentHeaderBytes + lengthBytes;
    if (this.#buffer.length < neededBytes) {
      this.#buffer = Buffer.allocUnsafeSlow(2 ** Math.ceil(Math.log2(neededBytes)));
    }
    const { sequence, checksum: previousChecksum, last, hardState } = this.#end;
    encodePayload(this.#buffer, segmentHeaderBytes + recordHeaderBytes, content, from, to);
    const kind = content.install === null ? RecordKind.Batch : RecordKind.Install;
    const fields = { sequence: sequence + 1, payloadBytes, kind, previousChecksum };
    const checksum = sealRecord(this.#buffer, segmentHeaderBytes, fields, this.#seed);
    const newest = from < to ? content.entries[to - 1] : undefined;
    return {
      sequence: sequence + 1,
      checksum,
      last:
        newest === undefined
          ? (content.install ?? last)
          : { index: newest.index, term: newest.term },
      hardState: content.hardState ?? hardState,
    };
  }

  /** Starts the next segment, and writes its header before the record in the buffer. */
  async #begin(): Promise<CurrentSegment> {
    const { pool, files, folder, segmentBytes, logId } = this.#deps;
    const number = await pool.take();
    const file = await files.open(`${folder}/${segmentName(number)}`, 'write');
    const { sequence, checksum, last, hardState } = this.#end;
    const header = {
      number,
      fileBytes: segmentBytes,
      firstSequence: sequence + 1,
      previousChecksum: checksum,
      last,
      hardState,
    };
    encodeSegmentHeader(this.#buffer, header, logId);
    return {
      number,
      fileBytes: segmentBytes,
      beforeIndex: last.index,
      maxIndex: 0,
      file,
      offset: 0,
    };
  }

  /** Writes the buffer to the segment. Resolves when it is synced and the mark is written. */
  #commit(segment: CurrentSegment, start: number, lengthBytes: number, end: LogEnd): Promise<void> {
    const { mark, observer } = this.#deps;
    const begunMs = performance.now();
    return new Promise((resolve, reject) => {
      const synced = (error: Error | null) => {
        if (error !== null) {
          reject(error);
          return;
        }
        this.#syncs += 1;
        this.#writes += 1;
        observer.synced?.(performance.now() - begunMs, lengthBytes);
        segment.offset += lengthBytes;
        const { number, offset } = segment;
        mark.set(end.sequence, number, offset, end.checksum, (failure) => {
          if (failure === null) resolve();
          else reject(failure);
        });
      };
      writeAll(segment.file, this.#buffer, start, lengthBytes, segment.offset, (error) => {
        if (error === null) segment.file.dataSync(synced);
        else reject(error);
      });
    });
  }

  #advance(content: RecordContent, lastIndex: number, end: LogEnd): void {
    this.#end = end;
    if (content.install !== null) {
      const current = this.#current === null ? [] : [this.#current];
      forgetEntries([...this.#segments, ...current]);
      this.#floorIndex = content.install.index;
    }
    if (this.#current !== null && lastIndex > this.#current.maxIndex) {
      this.#current.maxIndex = lastIndex;
    }
  }

  /** Releases the oldest segments, as long as all their entries are at or below the index. */
  async #dropSegments(index: number): Promise<void> {
    const kept = this.#segments.findIndex((segment) => segment.maxIndex > index);
    const dropped = this.#segments.splice(0, kept === -1 ? this.#segments.length : kept);
    const first = this.#segments[0] ?? this.#current;
    this.#floorIndex = Math.max(this.#floorIndex, first?.beforeIndex ?? 0);
    const { latch, pool } = this.#deps;
    await latch.guard(() => pool.recycle(dropped));
  }
}

/** The entries in these segments are no longer valid, because a snapshot has replaced them. */
export function forgetEntries(segments: readonly Segment[]): void {
  for (const segment of segments) {
    segment.beforeIndex = 0;
    segment.maxIndex = 0;
  }
}

/** The entries must have no gaps, and must not be before a snapshot. */
function assertFollows(entries: readonly Entry[], floorIndex: number, lastIndex: number): void {
  const first = entries[0];
  if (first === undefined) return;
  assert(
    first.index > floorIndex && first.index <= lastIndex + 1,
    `entry ${first.index} fits the log, which has entries after ${floorIndex} up to ${lastIndex}`,
  );
  for (let position = 1; position < entries.length; position += 1) {
    assert(entries[position]?.index === first.index + position, 'the entries have no gaps');
  }
}
