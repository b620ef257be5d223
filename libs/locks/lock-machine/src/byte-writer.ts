/** Writes the values of a snapshot's records into one growing buffer. Numbers are varints. */
import { assert } from '@windlass/base';

const initialBytes = 4 * 1024;

/** Shorter strings and arrays are copied byte by byte. This is faster than a native call. */
const shortStringCharsMax = 64;
const shortArrayBytesMax = 128;

const varintBytesMax = 8;
const integerMax = Number.MAX_SAFE_INTEGER;
const textEncoder = new TextEncoder();

export class ByteWriter {
  #bytes = new Uint8Array(initialBytes);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Returns a copy of everything, and empties the writer. */
  finish(): Uint8Array {
    const written = this.#bytes.slice(0, this.#length);
    this.#length = 0;
    return written;
  }

  /** Starts content that follows its length. Pass the result to end(). */
  beginRecord(): number {
    this.#reserve(1);
    this.#length += 1;
    return this.#length;
  }

  end(start: number): void {
    const length = this.#length - start;
    if (length < 0x80) {
      this.#bytes[start - 1] = length;
      return;
    }
    const head = start - 1;
    const moved = head + varintSize(length);
    this.#reserve(varintBytesMax);
    this.#bytes.copyWithin(moved, start, this.#length);
    this.#length = head;
    this.#varint(length);
    this.#length = moved + length;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** A number, below 2^53. */
  varint(value: number): void {
    this.#reserve(varintBytesMax);
    this.#varint(value);
  }

  /** A string, after its length. */
  string(value: string): void {
    const { length } = value;
    this.#reserve(1 + length);
    if (length > shortStringCharsMax || !this.#ascii(value)) this.#utf8(value);
  }

  /** Bytes, after their length. */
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
