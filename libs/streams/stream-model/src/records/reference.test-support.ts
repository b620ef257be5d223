/**
 * A simple version of `disaggregate`, to compare its results with. It creates an object for each entry and
 * record. It doesn't limit its memory, and shares no code with the real one.
 */
import { createHash } from 'node:crypto';

export function md5(bytes: Uint8Array): Uint8Array {
  return createHash('md5').update(bytes).digest();
}

export type Unpacked = {
  readonly records: readonly {
    readonly partitionKey: string;
    readonly explicitHashKey: string | null;
    readonly data: string;
    readonly subSequenceNumber: number;
  }[];
};

/** Null: a plain record. */
export function referenceDisaggregate(data: Uint8Array): Unpacked | null {
  const bytes = Buffer.from(data);
  if (bytes.subarray(0, 4).toString('hex') !== 'f3899ac2' || bytes.length <= 20) return null;
  const message = bytes.subarray(4, -16);
  if (!Buffer.from(md5(message)).equals(bytes.subarray(-16))) return null;
  try {
    return readMessage(message);
  } catch (error) {
    if (error instanceof Malformed) return null;
    throw error;
  }
}

class Malformed extends Error {}

function readMessage(message: Buffer): Unpacked {
  const fields = readFields(message);
  const contents = (number: number) =>
    fields.flatMap((field) =>
      field.number === number && typeof field.value !== 'bigint' ? [field.value] : [],
    );
  const [partitionKeys, explicitHashKeys] = [contents(1), contents(2)];
  const records = contents(3).map((body, subSequenceNumber) => {
    const inner = readFields(body);
    const last = (number: number, type: string) =>
      inner.findLast((field) => field.number === number && field.type === type)?.value;
    const [key, explicit, payload] = [last(1, 'varint'), last(2, 'varint'), last(3, 'bytes')];
    if (typeof key !== 'bigint' || !(payload instanceof Buffer)) throw new Malformed();
    const partitionKey = partitionKeys[Number(key)];
    const hashKey = typeof explicit === 'bigint' ? explicitHashKeys[Number(explicit)] : null;
    if (partitionKey === undefined || hashKey === undefined) throw new Malformed();
    if (partitionKey.length > 1_024 || (hashKey?.length ?? 0) > 1_024) throw new Malformed();
    const text = hashKey?.toString() ?? null;
    const shown = { partitionKey: partitionKey.toString(), explicitHashKey: text };
    return { ...shown, data: payload.toString('hex'), subSequenceNumber };
  });
  if (records.length === 0) throw new Malformed();
  return { records };
}

type WireField = {
  readonly number: number;
  readonly type: 'varint' | 'bytes' | 'fixed';
  readonly value: bigint | Buffer;
};

function readFields(message: Buffer): readonly WireField[] {
  const fields: WireField[] = [];
  let at = 0;
  while (at < message.length) {
    const tag = varint();
    const number = Number(tag >> 3n);
    if (number === 0 || number >= 2 ** 29) throw new Malformed();
    const wireType = Number(tag & 7n);
    if (wireType === 0) fields.push({ number, type: 'varint', value: varint() });
    else if (wireType === 1) fields.push({ number, type: 'fixed', value: BigInt(take(8).length) });
    else if (wireType === 2) fields.push({ number, type: 'bytes', value: take(Number(varint())) });
    else if (wireType === 5) fields.push({ number, type: 'fixed', value: BigInt(take(4).length) });
    else throw new Malformed();
  }
  return fields;

  function varint(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = message[at];
      if (byte === undefined) throw new Malformed();
      at += 1;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    throw new Malformed();
  }

  function take(length: number): Buffer {
    if (length > message.length - at) throw new Malformed();
    at += length;
    return message.subarray(at - length, at);
  }
}
