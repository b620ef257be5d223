/**
 * Reads numbers, strings, byte arrays and protobuf fields from untrusted bytes, and checks all
 * limits. Invalid bytes throw a BytesError. readBytes() returns it as a value, so the codecs need
 * no checks between fields.
 */
import { fail, ok, type Result } from './result.ts';

/** Larger integers aren't exact. */
const integerMax = Number.MAX_SAFE_INTEGER;
const uint32Max = 0xffff_ffff;

/** Shorter strings are built from character codes. This is faster than a native call. */
const shortStringBytesMax = 32;

const varintBytesMax = 10;
const noBytes = new Uint8Array(0);
const textDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const { fromCharCode } = String;

const WireType = { Varint: 0, Fixed64: 1, Delimited: 2, Fixed32: 5 } as const;

/** Invalid bytes. */
export class BytesError extends Error {
  override readonly name = 'BytesError';
  /** Offset of the invalid byte. 0 if the error isn't at a single byte. */
  readonly offset: number;

  constructor(message: string, offset = 0) {
    super(message);
    this.offset = offset;
  }
}

/** Decodes a message with `read`. Returns an error if the bytes are invalid. */
export function readBytes<Value>(
  bytes: Uint8Array,
  read: (reader: ByteReader) => Value,
): Result<Value, BytesError> {
  try {
    return ok(read(new ByteReader(bytes)));
  } catch (error) {
    if (error instanceof BytesError) return fail(error);
    throw error;
  }
}

export class ByteReader {
  readonly #bytes: Uint8Array;
  #offset = 0;
  /** End of the current message. Invariant: offset <= end <= bytes.length. */
  #end: number;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#end = bytes.length;
  }

  /** True if the current message has more bytes. */
  more(): boolean {
    return this.#offset < this.#end;
  }

  reject(message: string): never {
    throw new BytesError(message, this.#offset);
  }

  /** Field number × 8 + wire type. */
  tag(): number {
    const tag = this.uint32();
    if (tag < 8) this.reject('a field number is 0');
    return tag;
  }

  byte(): number {
    const byte = this.#bytes[this.#offset];
    if (byte === undefined || this.#offset >= this.#end) this.reject('a number is incomplete');
    this.#offset += 1;
    return byte;
  }

  /** A varint. Numbers above 2^53 − 1 are rejected. */
  integer(): number {
    const first = this.#bytes[this.#offset];
    if (first === undefined || first >= 0x80 || this.#offset >= this.#end) {
      return this.#longInteger();
    }
    this.#offset += 1;
    return first;
  }

  /** uint32 or an enum. */
  uint32(): number {
    const value = this.integer();
    if (value > uint32Max) this.reject('a number is larger than 32 bits');
    return value;
  }

  text(): string {
    const length = this.#delimited();
    const start = this.#offset;
    const end = start + length;
    if (length <= shortStringBytesMax) {
      const value = decodeAscii(this.#bytes, start, end);
      if (value !== null) {
        this.#offset = end;
        return value;
      }
    }
    try {
      const value = textDecoder.decode(this.#bytes.subarray(start, end));
      this.#offset = end;
      return value;
    } catch {
      return this.reject('a string is not valid UTF-8');
    }
  }

  /** Returns a view, which keeps all bytes in memory. */
  view(): Uint8Array {
    const length = this.#delimited();
    if (length === 0) return noBytes;
    const start = this.#bytes.byteOffset + this.#offset;
    this.#offset += length;
    // Not subarray(), which returns a Buffer for a Buffer.
    return new Uint8Array(this.#bytes.buffer, start, length);
  }

  /** Returns a copy. */
  blob(): Uint8Array {
    const view = this.view();
    return view.length === 0 ? view : new Uint8Array(view);
  }

  /** Enters a nested message. Pass the result to leave(). */
  enter(): number {
    const length = this.#delimited();
    const outer = this.#end;
    this.#end = this.#offset + length;
    return outer;
  }

  leave(outer: number): void {
    this.#end = outer;
  }

  /**
   * Skips an unknown field, which a newer program has sent. If the number is known (1 to knownMax),
   * the wire type is wrong, and the field is rejected.
   */
  skip(tag: number, knownMax: number): void {
    const field = tag >>> 3;
    const wireType = tag & 7;
    if (field <= knownMax) this.reject(`field ${field} has the wrong wire type ${wireType}`);
    switch (wireType) {
      case WireType.Varint:
        this.#skipVarint();
        return;
      case WireType.Fixed64:
        this.#advance(8);
        return;
      case WireType.Fixed32:
        this.#advance(4);
        return;
      case WireType.Delimited:
        this.#advance(this.#delimited());
        return;
      default:
        // Groups (3 and 4) don't exist in proto3, so newer versions don't send them either.
        this.reject(`unknown wire type ${wireType}`);
    }
  }

  /** Reads a length, and checks that this many bytes are left. */
  #delimited(): number {
    const length = this.uint32();
    const left = this.#end - this.#offset;
    if (length > left) this.reject(`incomplete field: ${length} bytes expected, ${left} left`);
    return length;
  }

  #advance(count: number): void {
    if (count > this.#end - this.#offset) this.reject('a field is incomplete');
    this.#offset += count;
  }

  #longInteger(): number {
    let value = 0;
    let scale = 1;
    for (let index = 0; index < varintBytesMax; index += 1) {
      const byte = this.byte();
      const digits = (byte & 0x7f) * scale;
      // This is exact: value < scale <= 2^49, or the digits are 0.
      if (digits > integerMax - value) this.reject('a number is larger than 2^53 - 1');
      value += digits;
      if (byte < 0x80) return value;
      scale *= 0x80;
    }
    return this.reject('a number has more than 10 bytes');
  }

  #skipVarint(): void {
    for (let index = 0; index < varintBytesMax; index += 1) {
      if (this.byte() < 0x80) return;
    }
    this.reject('a number has more than 10 bytes');
  }
}

/** Null if a byte isn't ASCII. Eight at a time: each call of fromCharCode creates a string. */
function decodeAscii(bytes: Uint8Array, start: number, end: number): string | null {
  for (let index = start; index < end; index += 1) {
    if ((bytes[index] ?? 0x80) >= 0x80) return null;
  }
  let text = '';
  let index = start;
  const code = (position: number): number => bytes[position] ?? 0;
  for (; index + 8 <= end; index += 8) {
    text += fromCharCode(
      code(index),
      code(index + 1),
      code(index + 2),
      code(index + 3),
      code(index + 4),
      code(index + 5),
      code(index + 6),
      code(index + 7),
    );
  }
  for (; index < end; index += 1) text += fromCharCode(code(index));
  return text;
}
