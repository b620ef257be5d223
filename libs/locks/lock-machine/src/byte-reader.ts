/** Reads the values of a snapshot's record from untrusted bytes. Invalid ones throw a BytesError. */

/** Larger integers aren't exact. */
const integerMax = Number.MAX_SAFE_INTEGER;

/** Shorter strings are built from character codes. This is faster than a native call. */
const shortStringBytesMax = 32;

const varintBytesMax = 10;
const noBytes = new Uint8Array(0);
const textDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const { fromCharCode } = String;

/** Invalid bytes. */
export class BytesError extends Error {
  override readonly name = 'BytesError';
}

export class ByteReader {
  readonly #bytes: Uint8Array;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  more(): boolean {
    return this.#offset < this.#bytes.length;
  }

  reject(message: string): never {
    throw new BytesError(message);
  }

  byte(): number {
    const byte = this.#bytes[this.#offset];
    if (byte === undefined) this.reject('a number is incomplete');
    this.#offset += 1;
    return byte;
  }

  /** A varint. Numbers above 2^53 − 1 are rejected. */
  integer(): number {
    const first = this.#bytes[this.#offset];
    if (first === undefined || first >= 0x80) {
      return this.#longInteger();
    }
    this.#offset += 1;
    return first;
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

  /** Returns a copy. */
  blob(): Uint8Array {
    const length = this.#delimited();
    this.#offset += length;
    return length === 0
      ? noBytes
      : new Uint8Array(this.#bytes.subarray(this.#offset - length, this.#offset));
  }

  /** Reads a length, and checks that this many bytes are left. */
  #delimited(): number {
    const length = this.integer();
    const left = this.#bytes.length - this.#offset;
    if (length > left) this.reject(`incomplete field: ${length} bytes expected, ${left} left`);
    return length;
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
