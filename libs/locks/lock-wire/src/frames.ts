/** Encodes and decodes the frames of a session: windlass.lock.v1.SessionRequest and SessionResponse. */
import { create, fromBinary, mergeFromBinary, toBinary } from '@bufbuild/protobuf';
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { type Result, toNumbers, toSafeNumber, tryDecode } from '@windlass/base';
import {
  type Hello as HelloMessage,
  OperationResultSchema,
  SessionRequestSchema,
  SessionResponseSchema,
} from '@windlass/proto/lock/v1';
import { frameBytesMax, heldPerFrameMax, operationsPerFrameMax } from './bounds.ts';
import { isLockCode, isLockScope } from './known-numbers.ts';
import { fromOperationMessage, toOperationMessage } from './operation-codec.ts';
import {
  type Hello,
  LockCode,
  type SessionRequestFrame,
  type SessionResponseFrame,
} from './types.ts';

/** Requests are decoded in pieces of this size. An item of a list has at least 2 bytes. */
const pieceBytesMax = 2 * operationsPerFrameMax;

const scalarFields = new Set(
  SessionRequestSchema.fields.filter((each) => !each.message).map(({ number }) => number),
);

export function encodeSessionRequest(request: SessionRequestFrame): Uint8Array {
  const { hello, operations, frame, held = [] } = request;
  const message = create(SessionRequestSchema, {
    hello: hello ? { ...hello, sessionId: BigInt(hello.sessionId) } : undefined,
    operations: operations.map(toOperationMessage),
    frame: BigInt(frame),
    held: held.map(({ key, token }) => ({ key, token: BigInt(token) })),
  });
  return toBinary(SessionRequestSchema, message);
}

/**
 * Operations can have an unknown kind (0), mode or scope. So call validateOperation before you use
 * them. Then only this operation of a newer client is rejected, and not its whole stream.
 */
export function decodeSessionRequest(bytes: Uint8Array): Result<SessionRequestFrame, Error> {
  return tryDecode(() => {
    if (bytes.length > frameBytesMax) throw new Error(`a frame has at most ${frameBytesMax} bytes`);
    const message = create(SessionRequestSchema);
    // A check at the end would come after millions of objects.
    for (const piece of bytes.length <= pieceBytesMax ? [bytes] : splitRequest(bytes)) {
      mergeFromBinary(SessionRequestSchema, message, piece, { readUnknownFields: false });
      checkLength(message.operations, operationsPerFrameMax, 'operations');
      checkLength(message.held, heldPerFrameMax, 'holds');
    }
    const request = {
      hello: message.hello ? fromHello(message.hello) : null,
      operations: message.operations.map(fromOperationMessage),
      frame: toSafeNumber(message.frame),
    };
    return message.held.length === 0 ? request : { ...request, held: message.held.map(toNumbers) };
  });
}

function checkLength(list: readonly unknown[], max: number, what: string): void {
  if (list.length > max) throw new Error(`a frame has at most ${max} ${what}`);
}

/** Cuts a frame between its fields. A piece has at most pieceBytesMax, or only one field. */
function* splitRequest(bytes: Uint8Array): Generator<Uint8Array> {
  const reader = new BinaryReader(bytes);
  let start = 0;
  while (reader.pos < reader.len) {
    const fieldStart = reader.pos;
    const [number, wireType] = reader.tag();
    reader.skip(wireType, number);
    // The decoder ignores the wire type of known fields, and would find more fields in this one.
    const isDelimited = wireType === WireType.LengthDelimited && !scalarFields.has(number);
    if (!isDelimited && reader.pos - fieldStart > pieceBytesMax) {
      throw new Error(`field ${number} has the wrong wire type`);
    }
    if (reader.pos - start <= pieceBytesMax) continue;
    yield bytes.subarray(start, fieldStart);
    start = fieldStart;
  }
  yield bytes.subarray(start);
}

/** An unknown scope is ignored. The requested operations are checked separately. */
function fromHello(message: HelloMessage): Hello {
  const { preferredTtlMs, scope, ...hello } = toNumbers(message);
  return {
    ...hello,
    ...(preferredTtlMs > 0 && { preferredTtlMs }),
    ...(isLockScope(scope) && { scope }),
  };
}

export function encodeSessionResponse(frame: SessionResponseFrame): Uint8Array {
  const { welcome, redirect } = frame;
  const message = create(SessionResponseSchema, {
    welcome: welcome
      ? {
          ...welcome,
          sessionId: BigInt(welcome.sessionId),
          lastSequence: BigInt(welcome.lastSequence),
          clusterId: BigInt(welcome.clusterId),
        }
      : undefined,
    results: frame.results.map((result) => ({
      $typeName: OperationResultSchema.typeName,
      code: result.code,
      position: result.position,
      message: result.message,
      sequence: BigInt(result.sequence),
      token: BigInt(result.token),
      lastExclusiveToken: BigInt(result.lastExclusiveToken),
    })),
    renewedFrame: BigInt(frame.renewedFrame),
    revocations: frame.revocations.map((each) => ({ ...each, token: BigInt(each.token) })),
    redirect: redirect === null ? undefined : { leaderAddress: redirect },
  });
  return toBinary(SessionResponseSchema, message);
}

/**
 * An unknown code from a newer node becomes Unimplemented. The result of the operation is then
 * unknown, but the caller hasn't got a lock that it could rely on.
 */
export function decodeSessionResponse(bytes: Uint8Array): Result<SessionResponseFrame, Error> {
  return tryDecode(() => {
    const message = fromBinary(SessionResponseSchema, bytes);
    return {
      welcome: message.welcome ? toNumbers(message.welcome) : null,
      results: message.results.map((result) => ({
        sequence: toSafeNumber(result.sequence),
        code: toKnownCode(result.code),
        token: toSafeNumber(result.token),
        lastExclusiveToken: toSafeNumber(result.lastExclusiveToken),
        position: result.position,
        message: result.message,
      })),
      renewedFrame: toSafeNumber(message.renewedFrame),
      revocations: message.revocations.map((each) => ({
        ...toNumbers(each),
        code: toKnownCode(each.code),
      })),
      redirect: message.redirect?.leaderAddress ?? null,
    };
  });
}

function toKnownCode(code: number): LockCode {
  return isLockCode(code) ? code : LockCode.Unimplemented;
}
