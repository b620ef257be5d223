/** Encodes and decodes windlass.lock.v1.SessionRequest: one frame from a client. */
import {
  type ByteReader,
  BytesError,
  ByteWriter,
  fail,
  type Result,
  readBytes,
} from '@windlass/base';
import { frameBytesMax, heldPerFrameMax, operationsPerFrameMax } from './bounds.ts';
import type { Draft } from './draft.ts';
import { isLockScope } from './known-numbers.ts';
import {
  newOperationDraft,
  type OperationDraft,
  readOperation,
  writeOperation,
} from './operation-codec.ts';
import type { Hello, Hold, Operation, SessionRequestFrame } from './types.ts';

const fieldMax = 5;
const helloFieldMax = 4;
const holdFieldMax = 2;

const writer = new ByteWriter();

export function encodeSessionRequest(frame: SessionRequestFrame): Uint8Array {
  writer.reset();
  if (frame.hello !== null) {
    const start = writer.begin(0x0a);
    writer.integer(0x08, frame.hello.sessionId);
    writer.uint32(0x10, frame.hello.ttlMs);
    writer.text(0x1a, frame.hello.clientName);
    writer.uint32(0x20, frame.hello.scope ?? 0);
    writer.end(start);
  }
  for (const operation of frame.operations) writeOperation(writer, 0x12, operation);
  writer.integer(0x20, frame.frame);
  for (const { key, token } of frame.held ?? []) {
    const start = writer.begin(0x2a);
    writer.text(0x0a, key);
    writer.integer(0x10, token);
    writer.end(start);
  }
  return writer.finish();
}

/**
 * Operations can have an unknown kind (0), mode or scope. So call validateOperation before you use
 * them. Then only this operation of a newer client is rejected, and not its whole stream.
 */
export function decodeSessionRequest(bytes: Uint8Array): Result<SessionRequestFrame, BytesError> {
  if (bytes.length > frameBytesMax) {
    return fail(new BytesError(`a frame has at most ${frameBytesMax} bytes`, frameBytesMax));
  }
  return readBytes(bytes, readRequest);
}

function readRequest(reader: ByteReader): SessionRequestFrame {
  const operations: OperationDraft[] = [];
  let hello: Draft<Hello> | null = null;
  let frame = 0;
  let held: Hold[] | null = null;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 0x0a:
        hello ??= { sessionId: 0, ttlMs: 0, clientName: '' };
        readHello(reader, hello);
        break;
      case 0x12: {
        if (operations.length === operationsPerFrameMax) {
          reader.reject(`a frame has at most ${operationsPerFrameMax} operations`);
        }
        const operation = newOperationDraft();
        readOperation(reader, operation);
        operations.push(operation);
        break;
      }
      case 0x20:
        frame = reader.integer();
        break;
      case 0x2a:
        held ??= [];
        if (held.length === heldPerFrameMax) {
          reader.reject(`a frame has at most ${heldPerFrameMax} holds`);
        }
        held.push(readHold(reader));
        break;
      default:
        reader.skip(tag, fieldMax);
    }
  }
  const request = { hello, operations: asSent(operations), frame };
  return held === null ? request : { ...request, held };
}

function readHello(reader: ByteReader, hello: Draft<Hello>): void {
  const outer = reader.enter();
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x08) hello.sessionId = reader.integer();
    else if (tag === 0x10) hello.ttlMs = reader.uint32();
    else if (tag === 0x1a) hello.clientName = reader.text();
    else if (tag === 0x20) readScope(reader, hello);
    else reader.skip(tag, helloFieldMax);
  }
  reader.leave(outer);
}

/** An unknown scope is ignored. The requested operations are checked separately. */
function readScope(reader: ByteReader, hello: Draft<Hello>): void {
  const scope = reader.uint32();
  if (isLockScope(scope)) hello.scope = scope;
}

function readHold(reader: ByteReader): Hold {
  const hold: Draft<Hold> = { key: '', token: 0 };
  const outer = reader.enter();
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === 0x0a) hold.key = reader.text();
    else if (tag === 0x10) hold.token = reader.integer();
    else reader.skip(tag, holdFieldMax);
  }
  reader.leave(outer);
  return hold;
}

function asSent(operations: readonly OperationDraft[]): readonly Operation[] {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- validateOperation is the guard
  return operations as readonly Operation[];
}
