/**
 * The file format of a snapshot. After the common header (framed-file.ts): length of the text (4),
 * 0 (4), and the description as JSON. The header's checksum covers all this. Then frames follow:
 *
 * | bytes |                                                                           |
 * | 4     | length of the data, at most 1 MiB; 0 in the last frame                    |
 * | 4     | CRC-32 of the length and the data, seeded with that of the previous frame |
 * |       | the data; in the last frame, the sum of all lengths (8)                   |
 *
 * The seed of the first frame is the header's checksum. Nothing follows the last frame.
 */

import { crc32 } from 'node:zlib';
import type { SnapshotDescription } from '@windlass/raft';
import { createDamageError, type WalDamagedError, WalDamageKind } from './damage.ts';
import { syncData, type WalFile, writeAt } from './files.ts';
import {
  checkOrigin,
  encodeJsonHeader,
  isSealed,
  preambleBytes,
  sealedChecksum,
  textAt,
} from './framed-file.ts';
import { isSnapshotDescription } from './json.ts';
import { backgroundSyncBytes, snapshotFrameBytesMax } from './limits.ts';
import { readUint64, writeUint64 } from './numbers.ts';

const magic = 'WLSNAPSH';
const frameHeaderBytes = 8;
/** There are few members, with short texts. So a larger length means damage. */
const textBytesMax = 16 * 1024 * 1024;

/** Writes and syncs a file. Returns the size of the state. The file name isn't durable yet. */
export async function writeSnapshotFile(
  file: WalFile,
  logId: Buffer,
  description: SnapshotDescription,
  pieces: AsyncIterable<Uint8Array>,
): Promise<number> {
  const { index, term, configuration } = description;
  const header = encodeJsonHeader(magic, logId, { index, term, configuration });
  await writeAt(file, header, 0);
  const writer = new FrameWriter(file, header.length, sealedChecksum(header));
  for await (const piece of pieces) await writer.add(piece);
  return writer.end();
}

/** Reads and checks the description. Throws WalDamagedError. */
export async function readSnapshotHeader(
  file: WalFile,
  logId: Buffer,
  name: string,
): Promise<{ description: SnapshotDescription; framesAt: number; checksum: number }> {
  const wrong = () => createSnapshotError(name, 0, 'its header is damaged');
  const start = Buffer.alloc(textAt);
  if ((await file.read(start, 0)) < textAt) throw wrong();
  const textBytes = start.readUInt32LE(preambleBytes);
  if (textBytes > textBytesMax) throw wrong();
  const header = Buffer.alloc(textAt + textBytes);
  const count = await file.read(header, 0);
  if (count < header.length || !isSealed(header, magic, header.length)) throw wrong();
  checkOrigin(header, logId, name);
  const description: unknown = JSON.parse(header.toString('utf8', textAt));
  if (!isSnapshotDescription(description)) {
    throw createDamageError(WalDamageKind.Inconsistent, name, textAt, 'has no description');
  }
  return { description, framesAt: header.length, checksum: sealedChecksum(header) };
}

/** Checks and returns one chunk at a time. Throws WalDamagedError. */
export async function* readSnapshotFrames(
  file: WalFile,
  name: string,
  framesAt: number,
  seed: number,
): AsyncGenerator<Uint8Array> {
  let at = framesAt;
  let checksum = seed;
  let stateBytes = 0;
  const frameHeader = Buffer.alloc(frameHeaderBytes);
  for (;;) {
    if ((await file.read(frameHeader, at)) < frameHeaderBytes) {
      throw createSnapshotError(name, at, 'is incomplete');
    }
    const length = frameHeader.readUInt32LE(0);
    if (length > snapshotFrameBytesMax) throw createSnapshotError(name, at, 'a frame is damaged');
    const isLast = length === 0;
    const piece = Buffer.allocUnsafeSlow(isLast ? 8 : length);
    const count = await file.read(piece, at + frameHeaderBytes);
    checksum = crc32(piece.subarray(0, count), crc32(frameHeader.subarray(0, 4), checksum));
    if (count < piece.length || checksum !== frameHeader.readUInt32LE(4)) {
      throw createSnapshotError(name, at, 'a frame has the wrong checksum');
    }
    at += frameHeaderBytes + piece.length;
    if (isLast) {
      if (readUint64(piece, 0) !== stateBytes || (await file.sizeBytes()) !== at) {
        throw createSnapshotError(name, at, 'its length is wrong');
      }
      return;
    }
    stateBytes += length;
    yield piece;
  }
}

function createSnapshotError(name: string, offset: number, message: string): WalDamagedError {
  return createDamageError(WalDamageKind.DamagedSnapshot, name, offset, message);
}

/** Combines small chunks into frames, and splits large ones. */
class FrameWriter {
  readonly #file: WalFile;
  readonly #frame = Buffer.alloc(frameHeaderBytes + snapshotFrameBytesMax);
  #filled = 0;
  #at: number;
  #checksum: number;
  #stateBytes = 0;
  #unsyncedBytes = 0;

  constructor(file: WalFile, at: number, checksum: number) {
    this.#file = file;
    this.#at = at;
    this.#checksum = checksum;
  }

  async add(piece: Uint8Array): Promise<void> {
    for (let from = 0; from < piece.length;) {
      const count = Math.min(piece.length - from, snapshotFrameBytesMax - this.#filled);
      this.#frame.set(piece.subarray(from, from + count), frameHeaderBytes + this.#filled);
      this.#filled += count;
      from += count;
      if (this.#filled === snapshotFrameBytesMax) await this.#flush();
    }
  }

  async end(): Promise<number> {
    if (this.#filled > 0) await this.#flush();
    writeUint64(this.#frame, this.#stateBytes, frameHeaderBytes);
    await this.#write(0, 8);
    await syncData(this.#file);
    return this.#stateBytes;
  }

  async #flush(): Promise<void> {
    this.#stateBytes += this.#filled;
    await this.#write(this.#filled, this.#filled);
    this.#filled = 0;
    if (this.#unsyncedBytes >= backgroundSyncBytes) {
      await syncData(this.#file);
      this.#unsyncedBytes = 0;
    }
  }

  async #write(length: number, bytes: number): Promise<void> {
    const frame = this.#frame;
    const end = frameHeaderBytes + bytes;
    frame.writeUInt32LE(length, 0);
    const seed = crc32(frame.subarray(0, 4), this.#checksum);
    const checksum = crc32(frame.subarray(frameHeaderBytes, end), seed);
    frame.writeUInt32LE(checksum, 4);
    await writeAt(this.#file, frame.subarray(0, end), this.#at);
    this.#checksum = checksum;
    this.#at += end;
    this.#unsyncedBytes += end;
  }
}
