/** Random invalid and extreme messages for any method, from a seed. */
import { create, type DescField, type DescMessage, ScalarType, toBinary } from '@bufbuild/protobuf';
import { type ReflectMessage, reflect } from '@bufbuild/protobuf/reflect';
import type { Random } from '@windlass/base';

export const FuzzKind = {
  /** Random bytes. */
  Noise: 'noise',
  /** A message with extreme values. */
  Extreme: 'extreme',
  /** An extreme message, truncated at a random position. */
  Truncated: 'truncated',
  /** An extreme message, with some bits flipped. */
  Flipped: 'flipped',
  /** Existing fields with values of the wrong type. */
  Mistyped: 'mistyped',
  /** A field whose length exceeds the message. */
  Overlong: 'overlong',
  /** Strings and bytes of 1 MiB. */
  Large: 'large',
} as const;
export type FuzzKind = (typeof FuzzKind)[keyof typeof FuzzKind];

/** Valid values by field name. With these, the extreme values get past the first checks. */
export type KnownValues = Readonly<Record<string, readonly (bigint | number | string)[]>>;

const wholeNumbers = [0n, 1n, 2n, 2n ** 32n, 2n ** 53n - 1n, 2n ** 53n, 2n ** 63n, 2n ** 64n - 1n];
const smallNumbers = [0, 1, 2, 999, 30_000, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1];
const texts = ['', 'a', '\u0000', '../..', 'ä'.repeat(300), '\u{1f512}', 'x'.repeat(20_000)];
const largeBytes = 1024 * 1024;
const depthMax = 3;
const itemsMax = 4;

export function generateFuzzBytes(
  kind: FuzzKind,
  schema: DescMessage,
  known: KnownValues,
  random: Random,
): Uint8Array {
  if (kind === FuzzKind.Noise) return noise(random.integer(0, 300), random);
  if (kind === FuzzKind.Mistyped) return mistyped(schema, random);
  if (kind === FuzzKind.Overlong) return overlong(schema, random);
  if (kind === FuzzKind.Large) return large(schema, random);
  const bytes = toBinary(schema, extremeMessage(schema, known, random, 0).message);
  if (kind === FuzzKind.Truncated) return bytes.subarray(0, random.integer(0, bytes.length));
  if (kind === FuzzKind.Flipped) {
    for (let flips = random.integer(1, 4); flips > 0 && bytes.length > 0; flips -= 1) {
      const at = random.integer(0, bytes.length - 1);
      bytes[at] = (bytes[at] ?? 0) ^ (1 << random.integer(0, 7));
    }
  }
  return bytes;
}

/** Wire types of protobuf: 0 varint, 1 eight bytes, 2 with a length, 3 and 4 groups, 5 four bytes. */
const wireTypeMax = 5;

function mistyped(schema: DescMessage, random: Random): Uint8Array {
  const fields = [...schema.fields].flatMap(({ number }) => {
    if (random.chance(0.3)) return [];
    const type = random.integer(0, wireTypeMax);
    return [...varint(BigInt(number * 8 + type)), ...noise(random.integer(0, 12), random)];
  });
  return Uint8Array.from(fields);
}

function overlong(schema: DescMessage, random: Random): Uint8Array {
  const number = schema.fields.length === 0 ? 1 : random.pick(schema.fields).number;
  const length = random.pick([2n ** 31n - 1n, 2n ** 32n, 2n ** 63n, 2n ** 64n - 1n, 100n]);
  return Uint8Array.from([...varint(BigInt(number * 8 + 2)), ...varint(length), 1, 2, 3]);
}

/** All string and bytes fields of the message are far too long. */
function large(schema: DescMessage, random: Random): Uint8Array {
  const message = reflect(schema, create(schema));
  for (const field of schema.fields) {
    if (field.fieldKind !== 'scalar') continue;
    if (field.scalar === ScalarType.STRING) message.set(field, 'k'.repeat(largeBytes));
    if (field.scalar === ScalarType.BYTES) message.set(field, noise(largeBytes, random));
  }
  return toBinary(schema, message.message);
}

function varint(value: bigint): readonly number[] {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return [...bytes, Number(rest)];
}

export function noise(length: number, random: Random): Uint8Array {
  return Uint8Array.from({ length }, () => random.integer(0, 255));
}

function extremeMessage(
  schema: DescMessage,
  known: KnownValues,
  random: Random,
  depth: number,
): ReflectMessage {
  const message = reflect(schema, create(schema));
  for (const field of schema.fields) {
    if (random.chance(0.15)) continue;
    if (field.fieldKind === 'list') {
      const list = message.get(field);
      for (let items = random.integer(0, itemsMax); items > 0; items -= 1) {
        const item = generateValue(field, known, random, depth);
        if (item !== null) list.add(item);
      }
      continue;
    }
    const value = generateValue(field, known, random, depth);
    if (value !== null && field.fieldKind !== 'map') message.set(field, value);
  }
  return message;
}

/** Returns null to leave the field unset. */
function generateValue(field: DescField, known: KnownValues, random: Random, depth: number) {
  if (field.message !== undefined) {
    return depth < depthMax ? extremeMessage(field.message, known, random, depth + 1) : null;
  }
  const right = known[field.localName];
  if (right !== undefined && random.chance(0.7)) return random.pick(right);
  if (field.enum !== undefined) return random.pick([0, 1, 2, 99, -1]);
  switch (field.scalar) {
    case ScalarType.STRING:
      return random.pick(texts);
    case ScalarType.BYTES:
      return noise(random.pick([0, 1, 300, 5_000, 40_000]), random);
    case ScalarType.BOOL:
      return random.chance(0.5);
    case ScalarType.UINT64:
      return random.pick(wholeNumbers);
    case ScalarType.UINT32:
      return random.pick(smallNumbers);
    case ScalarType.INT64:
      return random.pick([0n, 1n, -1n, 2n ** 63n - 1n, -(2n ** 63n)]);
    case ScalarType.INT32:
      return random.pick([0, 1, -1, 2 ** 31 - 1, -(2 ** 31)]);
    default:
      return null;
  }
}
