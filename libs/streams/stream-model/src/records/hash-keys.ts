/** Checks whether a hash key is in a shard's range. Keys have 16 bytes, in big-endian order. */
import { assert } from '@windlass/base';
import { hashKeyMax } from '../shards/hash-range.ts';
import type { Md5, ShardHashRange } from './types.ts';
import { decodeUtf8 } from './wire.ts';

export type KeyMatch = 'in' | 'out' | 'not-a-key';

export type HashKeyMatcher = {
  readonly ofPartitionKey: (utf8: Uint8Array) => KeyMatch;
  /** @param digits the key's decimal digits */
  readonly ofExplicitKey: (digits: Uint8Array) => KeyMatch;
};

const explicitKeyPattern = /^\d+$/;
/** The digits of 2^128 - 1. The limit also avoids the conversion of very long keys. */
const explicitKeyDigitsMax = 39;

export function createHashKeyMatcher({ start, end }: ShardHashRange, md5: Md5): HashKeyMatcher {
  assert(start >= 0n && start <= end && end <= hashKeyMax, 'not a range of hash keys');
  const isWhole = start === 0n && end === hashKeyMax;
  const [startBytes, endBytes] = [toBytes(start), toBytes(end)];
  return {
    ofPartitionKey: (utf8) => {
      if (isWhole) return 'in';
      const key = md5(utf8);
      return compareKeys(key, startBytes) >= 0 && compareKeys(key, endBytes) <= 0 ? 'in' : 'out';
    },
    ofExplicitKey: (digits) => {
      if (digits.length > explicitKeyDigitsMax) return 'not-a-key';
      const text = decodeUtf8(digits);
      const key = explicitKeyPattern.test(text) ? BigInt(text) : null;
      if (key === null || key > hashKeyMax) return 'not-a-key';
      return key >= start && key <= end ? 'in' : 'out';
    },
  };
}

function toBytes(key: bigint): Uint8Array {
  const bytes = new Uint8Array(16);
  let rest = key;
  for (let index = 15; index >= 0; index -= 1) {
    bytes[index] = Number(rest & 0xffn);
    rest >>= 8n;
  }
  return bytes;
}

function compareKeys(left: Uint8Array, right: Uint8Array): number {
  for (let index = 0; index < 16; index += 1) {
    const difference = (left[index] ?? 0) - (right[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
