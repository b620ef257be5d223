/**
 * Writes numbers, strings, byte arrays and protobuf fields into one growing buffer ("Encoding",
 * Protocol Buffers' guide). A tag is field number × 8 + wire type, below 128. Fields with the value
 * 0 or '' are left out, as in proto3. If a number doesn't fit into its field, this is a bug of the
 * caller, and throws.
 */
import { assert } from './assert.ts';

const initialBytes = 4 * 1024;

/** Size of the buffer that is reused between messages. Larger ones are released. */
const retainedBytesMax = 1024 * 1024;

/** Shorter strings and arrays are copied byte by byte. This is faster than a native call. */
const shortStringCharsMax = 64;
const shortArrayBytesMax = 128;

const varintBytesMax = 8;
const integerMax = Number.MAX_SAFE_INTEGER;
const uint32Max = 0xffff_ffff;
const textEncoder = new TextEncoder();

export class ByteWriter {
  #bytes = new Uint8Array(initialBytes);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Empties the writer. Call this first if an earlier message may have thrown. */
  reset(): void {
    this.#length = 0;
    if (this.#bytes.length > retainedBytesMax) this.#bytes = new Uint8Array(initialBytes);
  }

  /** Returns a copy of everything, and empties the writer. */
  finish(): Uint8Array {
    const written = this.#bytes.slice(0, this.#length);
    this.reset();
    return written;
  }

  /** A uint64 field, below 2^53. */
  integer(tag: number, value: number): void {
    if (value === 0) return;
    this.#reserve(1 + varintBytesMax);
    this.#bytes[this.#length++] = tag;
    this.#varint(value);
  }

  /** A uint32 or enum field. */
  uint32(tag: number, value: number): void {
    // The message omits the value: formatting it on each call would cost more than the write.
    assert(value <= uint32Max, 'a uint32 is below 2^32');
    this.integer(tag, value);
  }

  text(tag: number, value: string): void {
    const { length } = value;
    if (length === 0) return;
    this.#reserve(2 + length);
    this.#bytes[this.#length++] = tag;
    if (length > shortStringCharsMax || !this.#ascii(value)) this.#utf8(value);
  }

  blob(tag: number, value: Uint8Array): void {
    if (value.length === 0) return;
    this.byte(tag);
    this.bytes(value);
  }

  /**
   * Starts a nested message. Pass the result to end().
   *
   * @param lengthHint approximate length; without it, end() moves messages of 128 bytes or more
   */
  begin(tag: number, lengthHint = 0): number {
    const lengthBytes = lengthHint < 0x80 ? 1 : varintSize(lengthHint);
    this.#reserve(1 + lengthBytes);
    this.#bytes[this.#length] = tag;
    this.#length += 1 + lengthBytes;
    return this.#length;
  }

  /** Starts content without a tag, after its length. */
  beginRecord(): number {
    this.#reserve(1);
    this.#length += 1;
    return this.#length;
  }

  /** @param lengthHint the same as for begin() */
  end(start: number, lengthHint = 0): void {
    const length = this.#length - start;
    if (length < 0x80 && lengthHint < 0x80) {
      this.#bytes[start - 1] = length;
      return;
    }
    const head = start - varintSize(lengthHint);
    const moved = head + varintSize(length);
    if (moved !== start) {
      this.#reserve(varintBytesMax);
      this.#bytes.copyWithin(moved, start, this.#length);
    }
    this.#length = head;
    this.#varint(length);
    this.#length = moved + length;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** A number without a tag, below 2^53. */
  varint(value: number): void {
    this.#reserve(varintBytesMax);
    this.#varint(value);
  }

  /** A string without a tag, after its length. */
  string(value: string): void {
    const { length } = value;
    this.#reserve(1 + length);
    if (length > shortStringCharsMax || !this.#ascii(value)) this.#utf8(value);
  }

  /** Bytes without a tag, after their length. */
  bytes(value: Uint8Array): void {
    this.varint(value.length);
    this.raw(value);
  }

  raw(value: Uint8Array): void {
    const { length } = value;
    this.#reserve(length);
    if (length > shortArrayBytesMax) {
      this.#bytes.set(value, this.#length);
    } else {
      for (let index = 0; index < length; index += 1) {
        this.#bytes[this.#length + index] = value[index] ?? 0;
      }
    }
    this.#length += length;
  }

  #varint(value: number): void {
    const bytes = this.#bytes;
    let position = this.#length;
    // A separate variable, because it is always a uint32, which is faster.
    let rest = value >>> 0;
    if (rest !== value) {
      const isSafe = Number.isInteger(value) && value >= 0 && value <= integerMax;
      assert(isSafe, 'an integer is between 0 and 2^53 - 1');
      // Write the lowest 28 bits as four bytes. The rest of the 53 bits then fits into 32 bits.
      for (let shift = 0; shift < 28; shift += 7) bytes[position++] = (rest >>> shift) | 0x80;
      rest = Math.floor(value / 0x1000_0000);
    }
    while (rest >= 0x80) {
      bytes[position++] = rest | 0x80;
      rest >>>= 7;
    }
    bytes[position++] = rest;
    this.#length = position;
  }

  /** Returns false, and writes nothing, if a character isn't ASCII. The space must be reserved. */
  #ascii(value: string): boolean {
    const bytes = this.#bytes;
    const { length } = value;
    const start = this.#length + 1;
    for (let index = 0; index < length; index += 1) {
      const unit = value.charCodeAt(index);
      if (unit >= 0x80) return false;
      bytes[start + index] = unit;
    }
    bytes[start - 1] = length;
    this.#length = start + length;
    return true;
  }

  #utf8(value: string): void {
    // The encoder would replace it by U+FFFD, so two different keys could become the same.
    assert(value.isWellFormed(), 'a string has a lone surrogate');
    const start = this.beginRecord();
    this.#reserve(value.length * 3);
    this.#length += textEncoder.encodeInto(value, this.#bytes.subarray(start)).written;
    this.end(start);
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
  }
}

function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest >= 0x80; rest >>>= 7) size += 1;
  return size;
}
