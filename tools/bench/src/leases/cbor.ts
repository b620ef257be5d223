/** The part of CBOR (RFC 8949) that the AWS SDK for Java uses to read from Kinesis. */
import { assert } from '@windlass/base';

const Major = { Integer: 0, Bytes: 2, Text: 3, List: 4, Map: 5 } as const;
/** Smaller arguments are in the first byte. 24 to 27 announce 1, 2, 4 or 8 more bytes. */
const oneByte = 24;
const openMap = 0xbf;
export const openList = 0x9f;
/** Ends an open list or map. */
export const breakCode = 0xff;

/** Numbers must be unsigned integers. Kinesis sends times as milliseconds. */
export function encodeCbor(value: unknown): Buffer {
  if (typeof value === 'number' || value instanceof Date) {
    return encodeHead(Major.Integer, Number(value));
  }
  if (typeof value === 'string') {
    return Buffer.concat([encodeHead(Major.Text, Buffer.byteLength(value)), Buffer.from(value)]);
  }
  if (value instanceof Uint8Array) {
    return Buffer.concat([encodeHead(Major.Bytes, value.length), value]);
  }
  if (Array.isArray(value)) {
    return Buffer.concat([encodeHead(Major.List, value.length), ...value.map(encodeCbor)]);
  }
  assert(typeof value === 'object' && value !== null, 'a value that CBOR can encode');
  const entries = Object.entries(value);
  return Buffer.concat([encodeHead(Major.Map, entries.length), ...entries.flat().map(encodeCbor)]);
}

function encodeHead(major: number, argument: number): Buffer {
  if (argument < oneByte) return Buffer.of(major * 32 + argument);
  if (argument < 256) return Buffer.of(major * 32 + oneByte, argument);
  const head = Buffer.alloc(9, major * 32 + oneByte + 3);
  head.writeBigUInt64BE(BigInt(argument), 1);
  return head;
}

/** @throws for anything but open maps, text, and integers of up to 32 bits */
export function decodeCbor(bytes: Buffer): unknown {
  let offset = 0;
  function take(length: number): Buffer {
    offset += length;
    return bytes.subarray(offset - length, offset);
  }
  function readMap(): unknown {
    const entries = [];
    while (bytes[offset] !== breakCode) entries.push([readValue(), readValue()]);
    take(1);
    return Object.fromEntries(entries);
  }
  function readValue(): unknown {
    const head = take(1).readUInt8();
    if (head === openMap) return readMap();
    const major = Math.floor(head / 32);
    let argument = head % 32;
    if (argument >= oneByte) {
      const length = 2 ** (argument - oneByte);
      argument = take(length).readUIntBE(0, length);
    }
    if (major === Major.Integer) return argument;
    assert(major === Major.Text, `CBOR's major type ${major} is not supported`);
    return take(argument).toString();
  }
  return readValue();
}
