import { type Result, seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { decodeCommands, encodeCommands } from './commands.ts';
import {
  decodeSessionRequest,
  decodeSessionResponse,
  encodeSessionRequest,
  encodeSessionResponse,
} from './frames.ts';
import { isOperationKind } from './known-numbers.ts';
import { anyBytes, anyCommands, anyRequest, anyResponse } from './testing/random-frames.ts';
import type { SessionRequestFrame } from './types.ts';

const request = {
  any: anyRequest,
  encode: encodeSessionRequest,
  decode: decodeSessionRequest,
  // Operations of an unknown kind can be decoded, so that only they are rejected.
  isWritable: (frame: SessionRequestFrame) =>
    frame.operations.every(({ kind }) => isOperationKind(kind)),
};
const response = {
  any: anyResponse,
  encode: encodeSessionResponse,
  decode: decodeSessionResponse,
};
const commands = {
  any: anyCommands,
  encode: encodeCommands,
  decode: decodeCommands,
};

describe('SessionRequest', () => {
  suite('request', request);
});
describe('SessionResponse', () => {
  suite('response', response);
});
describe('CommandBatch', () => {
  suite('commands', commands);
});

type Codec<Frame> = {
  readonly any: (random: ReturnType<typeof seededRandom>) => Frame;
  readonly encode: (frame: Frame) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => Result<Frame, Error>;
  readonly isWritable?: (frame: Frame) => boolean;
};

function suite<Frame>(name: string, codec: Codec<Frame>): void {
  const { any, encode, decode } = codec;
  const random = seededRandom(name);

  it('decodes what it has encoded', () => {
    for (let round = 0; round < 500; round += 1) {
      const frame = any(random);
      const bytes = encode(frame);
      expect(decode(bytes)).toEqual({ ok: true, value: frame });
    }
  });

  it('never throws for incomplete, changed or random bytes', () => {
    const rejected: number[] = [];
    const read: Result<Frame, Error>[] = [];
    const readAgain: Result<Frame, Error>[] = [];
    for (let round = 0; round < 2000; round += 1) {
      const bytes = corrupt(encode(any(random)), random);
      const decoded = decode(bytes);
      if (!decoded.ok) {
        rejected.push(round);
      } else if (codec.isWritable?.(decoded.value) !== false) {
        read.push(decoded);
        readAgain.push(decode(encode(decoded.value)));
      }
    }
    expect(readAgain).toEqual(read);
    expect(Math.min(rejected.length, read.length)).toBeGreaterThan(200);
  });

  it('skips unknown fields of newer versions', () => {
    // Field 200 as a varint of 10 bytes, 8 bytes, 3 bytes and 4 bytes.
    const newer = [
      [0xc0, 0x0c, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1],
      [0xc1, 0x0c, 1, 2, 3, 4, 5, 6, 7, 8],
      [0xc2, 0x0c, 3, 1, 2, 3],
      [0xc5, 0x0c, 1, 2, 3, 4],
    ];
    const frame = any(random);
    const bytes = Uint8Array.from([...newer.flat(), ...encode(frame), ...newer.flat()]);
    expect(decode(bytes)).toEqual({ ok: true, value: frame });
  });

  it('holds no reference to the buffer of the frame', () => {
    for (let round = 0; round < 50; round += 1) {
      const frame = any(random);
      const bytes = encode(frame);
      const decoded = decode(bytes);
      bytes.fill(0xff);
      expect(decoded).toEqual({ ok: true, value: frame });
    }
  });
}

function corrupt(bytes: Uint8Array, random: ReturnType<typeof seededRandom>): Uint8Array {
  const copy = Uint8Array.from(bytes);
  if (random.chance(0.1)) return anyBytes(random, [1, 2, 5, 20, 100]);
  if (random.chance(0.3)) return copy.subarray(0, random.integer(0, copy.length));
  const flips = random.integer(1, 3);
  for (let flip = 0; flip < flips && copy.length > 0; flip += 1) {
    const position = random.integer(0, copy.length - 1);
    copy[position] = random.chance(0.5)
      ? random.integer(0, 255)
      : (copy[position] ?? 0) ^ (1 << random.integer(0, 7));
  }
  return copy;
}
