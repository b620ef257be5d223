/** Handwritten bytes, to test how fields are merged, and which errors are returned. */
import { BytesError, fail } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { frameBytesMax, heldPerFrameMax, operationsPerFrameMax } from './bounds.ts';
import { decodeCommands } from './command-reader.ts';
import { acquire, release } from './operations.ts';
import { decodeSessionRequest, encodeSessionRequest } from './session-request.ts';
import { decodeSessionResponse } from './session-response.ts';
import { LockCode, LockMode, LockScope } from './types.ts';

const request = (...bytes: readonly number[]) => decodeSessionRequest(Uint8Array.from(bytes));
const response = (...bytes: readonly number[]) => decodeSessionResponse(Uint8Array.from(bytes));
const commands = (...bytes: readonly number[]) => decodeCommands(Uint8Array.from(bytes));
const decodeFailure = (message: string, offset: number) => fail(new BytesError(message, offset));

describe('repeated fields, as in protobuf', () => {
  it('the last number wins', () => {
    expect(request(0x20, 1, 0x20, 2)).toMatchObject({ ok: true, value: { frame: 2 } });
  });

  it('messages merge', () => {
    expect(request(0x0a, 2, 0x08, 5, 0x0a, 2, 0x10, 9)).toMatchObject({
      ok: true,
      value: { hello: { sessionId: 5, ttlMs: 9, clientName: '' } },
    });
  });

  it('operations of the same kind are merged', () => {
    const twice = request(0x12, 10, 0x12, 3, 0x0a, 1, 97, 0x12, 2, 0x28, 7, 0x32, 0);
    expect(twice).toMatchObject({ ok: false });
    expect(request(0x12, 9, 0x12, 3, 0x0a, 1, 97, 0x12, 2, 0x28, 7)).toMatchObject({
      value: { operations: [acquire({ sequence: 0, key: 'a', waitMs: 7 })] },
    });
  });

  it('an operation of another kind replaces the first, but keeps the sequence', () => {
    // Sequence 3; acquire b as a semaphore; release a with token 8.
    const bytes = [0x08, 3, 0x12, 5, 0x0a, 1, 98, 0x10, 3, 0x1a, 5, 0x0a, 1, 97, 0x10, 8];
    expect(request(0x12, bytes.length, ...bytes)).toMatchObject({
      value: { operations: [release({ sequence: 3, key: 'a', token: 8 })] },
    });
  });

  it('a second kind of command replaces the first, and the same kind is merged', () => {
    expect(commands(0x0a, 6, 0x08, 4, 0x32, 0, 0x4a, 0)).toEqual({
      ok: true,
      value: [{ kind: 'raise-tokens', floor: 0 }],
    });
    expect(commands(0x0a, 8, 0x22, 2, 0x08, 1, 0x22, 2, 0x10, 2)).toEqual({
      ok: true,
      value: [{ kind: 'expire-session', sessionId: 0, lastIndex: 1, term: 2 }],
    });
  });
});

describe('defaults', () => {
  it('uses exclusive for an unspecified mode, and regional for an unspecified scope', () => {
    expect(request(0x12, 5, 0x12, 3, 0x0a, 1, 97)).toMatchObject({
      value: { operations: [{ mode: LockMode.Exclusive, scope: LockScope.Regional, permits: 0 }] },
    });
  });

  it('uses 1 for 0 permits of a semaphore', () => {
    expect(request(0x12, 4, 0x12, 2, 0x10, 3)).toMatchObject({
      value: { operations: [{ mode: LockMode.Semaphore, permits: 1 }] },
    });
  });
});

describe('invalid bytes', () => {
  it('accepts numbers up to 2^53 - 1', () => {
    const largest = [255, 255, 255, 255, 255, 255, 255, 15];
    expect(request(0x20, ...largest)).toMatchObject({ value: { frame: 2 ** 53 - 1 } });
    expect(request(0x20, 128, 128, 128, 128, 128, 128, 128, 16)).toEqual(
      decodeFailure('a number is larger than 2^53 - 1', 9),
    );
    const maxUint64 = [255, 255, 255, 255, 255, 255, 255, 255, 255, 1];
    expect(request(0x20, ...maxUint64)).toMatchObject({ ok: false });
  });

  it('rejects numbers above 32 bits in 32-bit fields', () => {
    expect(request(0x0a, 6, 0x10, 255, 255, 255, 255, 15)).toMatchObject({ ok: true });
    expect(request(0x0a, 6, 0x10, 128, 128, 128, 128, 16)).toEqual(
      decodeFailure('a number is larger than 32 bits', 8),
    );
  });

  it('accepts a padded varint, and rejects one with more than 10 bytes, even in unknown fields', () => {
    const padding = [129, 128, 128, 128, 128, 128, 128, 128, 128];
    expect(request(0x20, ...padding, 0)).toMatchObject({ value: { frame: 1 } });
    expect(request(0x20, ...padding, 128, 0)).toEqual(
      decodeFailure('a number has more than 10 bytes', 11),
    );
    expect(request(0x78, ...padding, 128, 0)).toEqual(
      decodeFailure('a number has more than 10 bytes', 11),
    );
  });

  it('rejects wrong wire types, groups and field 0', () => {
    expect(request(0x22, 1, 1)).toEqual(decodeFailure('field 4 has the wrong wire type 2', 1));
    expect(request(0x7b, 0x7c)).toEqual(decodeFailure('unknown wire type 3', 1));
    expect(request(0x7c)).toEqual(decodeFailure('unknown wire type 4', 1));
    expect(request(0x7e)).toEqual(decodeFailure('unknown wire type 6', 1));
    expect(request(0x00, 0x00)).toEqual(decodeFailure('a field number is 0', 1));
  });

  it('rejects a field that is longer than its message', () => {
    expect(request(0x12, 3, 0x12, 2, 0x10, 1)).toEqual(
      decodeFailure('incomplete field: 2 bytes expected, 1 left', 4),
    );
    expect(request(0x7a, 255, 255, 255, 255, 15)).toEqual(
      decodeFailure('incomplete field: 4294967295 bytes expected, 0 left', 6),
    );
  });

  it('rejects a number that continues in the next message', () => {
    expect(request(0x12, 2, 0x08, 128, 1)).toEqual(decodeFailure('a number is incomplete', 4));
  });

  it('rejects invalid UTF-8: overlong, incomplete, a lone surrogate', () => {
    for (const text of [[0xc0, 0x80], [0xe2, 0x82], [0xed, 0xa0, 0x80], [0xff]]) {
      const key = [0x0a, text.length, ...text];
      const bytes = [0x12, key.length + 2, 0x12, key.length, ...key];
      expect(request(...bytes)).toEqual(decodeFailure('a string is not valid UTF-8', 6));
    }
  });

  it('keeps a byte order mark, because it is part of the key', () => {
    const bytes = encodeSessionRequest({
      hello: null,
      operations: [acquire({ sequence: 1, key: '\ufeffa' })],
      frame: 0,
    });
    expect(decodeSessionRequest(bytes)).toMatchObject({
      value: { operations: [{ key: '\ufeffa' }] },
    });
  });

  it('rejects too many operations before it creates objects', () => {
    const empty = new Uint8Array((operationsPerFrameMax + 1) * 2).map((_, index) =>
      index % 2 === 0 ? 0x12 : 0,
    );
    expect(decodeSessionRequest(empty.subarray(2)).ok).toBe(true);
    expect(decodeSessionRequest(empty)).toMatchObject({
      error: { message: 'a frame has at most 10000 operations' },
    });
  });

  it('rejects too many holds in a frame', () => {
    const empty = new Uint8Array((heldPerFrameMax + 1) * 2).map((_, index) =>
      index % 2 === 0 ? 0x2a : 0,
    );
    expect(decodeSessionRequest(empty.subarray(2)).ok).toBe(true);
    expect(decodeSessionRequest(empty)).toMatchObject({
      error: { message: `a frame has at most ${heldPerFrameMax} holds` },
    });
  });

  it('rejects a frame that is larger than frameBytesMax', () => {
    expect(decodeSessionRequest(new Uint8Array(frameBytesMax + 1)).ok).toBe(false);
  });
});

describe('enum values from a newer version', () => {
  it('accepts unknown modes and kinds, which validateOperation rejects', () => {
    expect(request(0x12, 4, 0x12, 2, 0x10, 9)).toMatchObject({
      value: { operations: [{ mode: 9 }] },
    });
    expect(request(0x12, 4, 0x08, 5, 0x7a, 0)).toMatchObject({
      value: { operations: [{ kind: 0, sequence: 5 }] },
    });
  });

  it('decodes an unknown result code as Unimplemented', () => {
    expect(response(0x12, 2, 0x10, 99)).toMatchObject({
      value: { results: [{ code: LockCode.Unimplemented }] },
    });
  });

  it('rejects unknown values in the log, because all nodes must have the same state', () => {
    const unknown = 'a command is unknown to this version';
    expect(commands(0x0a, 0)).toEqual(decodeFailure(unknown, 2));
    expect(commands(0x0a, 3, 0x08, 1, 0x7a)).toMatchObject({ ok: false });
    expect(commands(0x0a, 2, 0x7a, 0)).toEqual(decodeFailure(unknown, 4));
    expect(commands(0x0a, 6, 0x12, 4, 0x12, 2, 0x10, 9)).toEqual(decodeFailure(unknown, 8));
    expect(commands(0x0a, 4, 0x3a, 2, 0x10, 99)).toEqual(
      decodeFailure('code 99 is unknown to this version', 6),
    );
  });
});

describe('writing', () => {
  const buildFrame = (key: string, sequence = 1) => ({
    hello: null,
    operations: [acquire({ sequence, key })],
    frame: 0,
  });

  it('throws if a value does not fit into its field, and encodes the next frame correctly', () => {
    const before = encodeSessionRequest(buildFrame('a'));
    for (const sequence of [-1, 0.5, 2 ** 53, Number.NaN]) {
      expect(() => encodeSessionRequest(buildFrame('a', sequence))).toThrow(
        'between 0 and 2^53 - 1',
      );
    }
    expect(() => encodeSessionRequest(buildFrame('\ud800'))).toThrow('lone surrogate');
    expect(encodeSessionRequest(buildFrame('a'))).toEqual(before);
  });

  it('returns bytes that the next frame does not change', () => {
    const first = encodeSessionRequest(buildFrame('a'));
    const copy = Uint8Array.from(first);
    encodeSessionRequest(buildFrame('bbbbbbbbb'));
    expect(first).toEqual(copy);
  });

  it('encodes frames that are larger than its buffer', () => {
    const operations = Array.from({ length: 3000 }, (_, index) =>
      acquire({ sequence: index + 1, key: 'k'.repeat(1000) }),
    );
    const frame = { hello: null, operations, frame: 1 };
    expect(decodeSessionRequest(encodeSessionRequest(frame))).toEqual({ ok: true, value: frame });
  });
});
