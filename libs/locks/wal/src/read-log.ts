/**
 * Reads all records of a log, and distinguishes an incomplete write from damage.
 *
 * A batch is written only after the previous one is synced. So only the newest record can be
 * incomplete, and only if it was never confirmed. In these cases, an incomplete record is damage:
 * - a record with a higher sequence follows, in the same or in the next segment
 * - a later segment begins with a higher sequence
 * - the mark (mark-file.ts) shows that the record was durable
 *
 * Next: open-wal.ts, which uses this module.
 */
import { assert } from '@windlass/base';
import { decodePayload, Slabs } from './batch-codec.ts';
import { createDamageError, WalDamageKind } from './damage.ts';
import type { WalFiles } from './files.ts';
import { segmentBytesMax } from './limits.ts';
import type { Mark } from './mark-file.ts';
import { parseSegmentName, segmentName } from './names.ts';
import {
  findLaterRecord,
  isPayloadValid,
  type RecordHeader,
  RecordKind,
  readRecordHeader,
  recordBytes,
  recordHeaderBytes,
  recordSeed,
} from './record.ts';
import { Replay } from './replay.ts';
import { decodeSegmentHeader, type SegmentHeader, segmentHeaderBytes } from './segment-header.ts';
import { forgetEntries, type Segment } from './wal.ts';

type SegmentFile = {
  readonly number: number;
  readonly name: string;
  readonly fileBytes: number;
  /** Null if the segment isn't in use. It then has only zeros, or old records. */
  readonly header: SegmentHeader | null;
};

export type ReadLog = {
  readonly replay: Replay;
  /** The segments in use, sorted. The last one is the current one. */
  readonly segments: readonly Segment[];
  /** Segments that are prepared for later, sorted. */
  readonly spares: readonly { number: number; fileBytes: number }[];
  readonly sequence: number;
  readonly checksum: number;
  /** Position of the next record in the current segment. */
  readonly endOffset: number;
  /** The newest record, with the segment header if it is the first one. */
  readonly lastWrite: Buffer;
  /** Size of an incomplete record at the end, which was never confirmed. */
  readonly tornBytes: number;
};

/** Throws WalDamagedError. */
export async function readLog(
  files: WalFiles,
  folder: string,
  names: readonly string[],
  logId: Buffer,
  mark: Mark,
): Promise<ReadLog> {
  const all = await readHeaders(files, folder, names, logId);
  const inUse = all.slice(0, all.findLastIndex((file) => file.header !== null) + 1);
  checkOrder(inUse);
  const spares = all.slice(inUse.length);
  const reader = new LogReader(files, folder, recordSeed(logId), all);
  for (const file of inUse) await reader.readSegment(file);
  await reader.checkEnd(mark, spares[0]);
  return { ...reader.result(), spares };
}

async function readHeaders(
  files: WalFiles,
  folder: string,
  names: readonly string[],
  logId: Buffer,
): Promise<readonly SegmentFile[]> {
  const all: SegmentFile[] = [];
  for (const name of names) {
    const number = parseSegmentName(name);
    if (number === null) continue;
    await using file = await files.open(`${folder}/${name}`, 'read');
    const bytes = Buffer.alloc(segmentHeaderBytes);
    await file.read(bytes, 0);
    const fileBytes = await file.sizeBytes();
    const header = readUsedHeader(bytes, logId, name, number, fileBytes);
    all.push({ number, name, fileBytes, header });
  }
  return all;
}

/** The header of a segment that is in use with this number, otherwise null. */
function readUsedHeader(
  bytes: Buffer,
  logId: Buffer,
  name: string,
  number: number,
  fileBytes: number,
): SegmentHeader | null {
  const header = decodeSegmentHeader(bytes, logId, name);
  // A lower number means that the content is from its previous use.
  if (header === null || header.number < number) return null;
  if (header.number > number) {
    const message = `has the header of segment ${header.number}`;
    throw createDamageError(WalDamageKind.MisplacedSegment, name, 24, message);
  }
  if (header.fileBytes !== fileBytes) {
    const message = `has ${fileBytes} bytes instead of ${header.fileBytes}`;
    throw createDamageError(WalDamageKind.WrongSize, name, fileBytes, message);
  }
  return header;
}

/** Segments in use must have consecutive numbers, and valid headers. */
function checkOrder(inUse: readonly SegmentFile[]): void {
  let expected = inUse[0]?.number ?? 0;
  for (const file of inUse) {
    if (file.number !== expected) {
      const message = `is missing between ${segmentName(expected - 1)} and ${file.name}`;
      throw createDamageError(WalDamageKind.MissingSegment, segmentName(expected), 0, message);
    }
    if (file.header === null) {
      const message =
        'has a damaged header or that of another segment, although later segments are in use';
      throw createDamageError(WalDamageKind.DamagedSegment, file.name, 0, message);
    }
    expected += 1;
  }
}

class LogReader {
  readonly #files: WalFiles;
  readonly #folder: string;
  readonly #seed: number;
  readonly #names: ReadonlySet<string>;
  readonly #slabs = new Slabs();
  readonly #segments: Segment[] = [];
  /** All segments are read into this buffer, one after another. */
  #scratch: Buffer;
  /** The part of the buffer with the last segment. */
  #bytes: Buffer = Buffer.alloc(0);
  #replay = new Replay({ index: 0, term: 0 }, { term: 0, votedFor: 0, commit: 0 });
  #sequence = 0;
  #checksum = 0;
  #name = '';
  #offset = 0;
  /** Start of the last write to the segment. */
  #lastWriteAt = 0;
  #lastWrite: Buffer = Buffer.alloc(0);
  #tornBytes = 0;

  constructor(files: WalFiles, folder: string, seed: number, all: readonly SegmentFile[]) {
    this.#files = files;
    this.#folder = folder;
    this.#seed = seed;
    this.#names = new Set(all.map(({ name }) => name));
    const largest = all.reduce((most, file) => Math.max(most, file.fileBytes), 0);
    this.#scratch = Buffer.allocUnsafeSlow(Math.min(largest, segmentBytesMax));
  }

  async readSegment(file: SegmentFile): Promise<void> {
    const { header } = file;
    assert(header !== null, 'the segment is in use');
    if (this.#segments.length === 0) {
      this.#replay = new Replay(header.last, header.hardState);
      this.#sequence = header.firstSequence - 1;
      this.#checksum = header.previousChecksum;
    } else this.#checkContinues(header, file.name);
    const segment = {
      number: file.number,
      fileBytes: file.fileBytes,
      beforeIndex: this.#replay.last.index,
      maxIndex: 0,
    };
    this.#segments.push(segment);
    await this.#load(file);
    this.#name = file.name;
    this.#offset = segmentHeaderBytes;
    this.#lastWriteAt = 0;
    for (let next = this.#next(); next !== null; next = this.#next()) this.#take(next, segment);
  }

  /** Throws unless reading has stopped at the end of the log. */
  async checkEnd(mark: Mark, spare: SegmentFile | undefined): Promise<void> {
    if (mark.sequence > this.#sequence) throw this.#missingRecord(mark);
    if (mark.sequence === this.#sequence && mark.checksum !== this.#checksum) {
      const message = 'the record and the mark have the same sequence, but different checksums';
      throw createDamageError(WalDamageKind.Inconsistent, this.#name, this.#offset, message);
    }
    // This record may be incomplete. A later one proves that it was durable.
    const torn = this.#sequence + 1;
    const later = findLaterRecord(this.#bytes, this.#offset, torn, this.#seed);
    if (later !== -1) throw this.#damagedRecord(`a later record is at ${later}`);
    this.#tornBytes = this.#tornRecordBytes();
    this.#lastWrite = Buffer.from(this.#bytes.subarray(this.#lastWriteAt, this.#offset));
    if (spare === undefined) return;
    await this.#load(spare);
    const position = findLaterRecord(this.#bytes, 0, torn, this.#seed);
    if (position === -1) return;
    const message = `its header is damaged, but it has a record of this log at ${position}`;
    throw createDamageError(WalDamageKind.DamagedSegment, spare.name, 0, message);
  }

  result(): Omit<ReadLog, 'spares'> {
    return {
      replay: this.#replay,
      segments: this.#segments,
      sequence: this.#sequence,
      checksum: this.#checksum,
      endOffset: this.#offset,
      lastWrite: this.#lastWrite,
      tornBytes: this.#tornBytes,
    };
  }

  /** Reads a whole segment into the buffer. */
  async #load(file: SegmentFile): Promise<void> {
    await using handle = await this.#files.open(`${this.#folder}/${file.name}`, 'read');
    const chunk = this.#scratch.subarray(0, Math.min(file.fileBytes, this.#scratch.length));
    this.#bytes = chunk.subarray(0, await handle.read(chunk, 0));
  }

  /** The header of the next record, if the record is complete and continues the chain. */
  #next(): RecordHeader | null {
    const header = readRecordHeader(this.#bytes, this.#offset, this.#seed);
    return header !== null &&
      header.sequence === this.#sequence + 1 &&
      header.previousChecksum === this.#checksum &&
      isPayloadValid(this.#bytes, this.#offset, header)
      ? header
      : null;
  }

  #take(header: RecordHeader, segment: Segment): void {
    if (header.kind !== RecordKind.Batch && header.kind !== RecordKind.Install) {
      const message = `a record has the unknown kind ${header.kind}`;
      throw createDamageError(WalDamageKind.NewerVersion, this.#name, this.#offset, message);
    }
    const payloadAt = this.#offset + recordHeaderBytes;
    const payload = this.#slabs.keep(this.#bytes, payloadAt, payloadAt + header.payloadBytes);
    const content = decodePayload(payload, header.kind);
    const problem =
      content === null ? 'a record has an invalid payload' : this.#replay.apply(content);
    if (content === null || problem !== null) {
      const message = problem ?? '';
      throw createDamageError(WalDamageKind.Inconsistent, this.#name, this.#offset, message);
    }
    if (content.install !== null) forgetEntries(this.#segments);
    segment.maxIndex = Math.max(segment.maxIndex, content.entries.at(-1)?.index ?? 0);
    this.#sequence = header.sequence;
    this.#checksum = header.checksum;
    if (this.#offset > segmentHeaderBytes) this.#lastWriteAt = this.#offset;
    this.#offset += recordBytes(header.payloadBytes);
  }

  #checkContinues(header: SegmentHeader, name: string): void {
    if (header.firstSequence > this.#sequence + 1) {
      throw this.#damagedRecord(`${name} was started after it`);
    }
    const { last, hardState } = this.#replay;
    const isSame =
      header.firstSequence === this.#sequence + 1 &&
      header.previousChecksum === this.#checksum &&
      header.last.index === last.index &&
      header.last.term === last.term &&
      header.hardState.term === hardState.term &&
      header.hardState.votedFor === hardState.votedFor &&
      header.hardState.commit === hardState.commit;
    if (isSame) return;
    const message = `doesn't continue where ${this.#name} ends`;
    throw createDamageError(WalDamageKind.Inconsistent, name, segmentHeaderBytes, message);
  }

  #missingRecord(mark: Mark): Error {
    const current = this.#segments.at(-1);
    if (current !== undefined && mark.segment <= current.number) {
      return this.#damagedRecord(
        `all records up to ${mark.sequence} were synced and confirmed (the last one ends at ` +
          `${mark.endOffset} in ${segmentName(mark.segment)})`,
      );
    }
    const name = segmentName(mark.segment);
    const exists = this.#names.has(name);
    const message =
      `had record ${mark.sequence}, which was confirmed` +
      (exists ? ', but its header is damaged or that of another segment' : ', but is missing');
    const kind = exists ? WalDamageKind.DamagedSegment : WalDamageKind.MissingSegment;
    return createDamageError(kind, name, 0, message);
  }

  #damagedRecord(proof: string): Error {
    const message = `record ${this.#sequence + 1} is damaged or missing, but was durable: ${proof}`;
    return createDamageError(WalDamageKind.DamagedRecord, this.#name, this.#offset, message);
  }

  #tornRecordBytes(): number {
    const header = readRecordHeader(this.#bytes, this.#offset, this.#seed);
    if (header === null || header.sequence !== this.#sequence + 1) return 0;
    return Math.min(recordBytes(header.payloadBytes), this.#bytes.length - this.#offset);
  }
}
