/** Converts a generated service (protobuf-es) into the definition that grpc-js needs. */
import {
  create,
  type DescMethod,
  fromBinary,
  type MessageInitShape,
  toBinary,
} from '@bufbuild/protobuf';
import type { ServiceDefinition } from '@grpc/grpc-js';
import { getErrorMessage } from '@windlass/base';

/**
 * Replaces a message that can't be decoded. The server then rejects the call; see
 * adapted-handler.ts.
 */
export class MalformedMessage {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

/** The path of a method in HTTP/2: /package.Service/Method. */
export function getMethodPath(method: DescMethod): string {
  return `/${method.parent.typeName}/${method.name}`;
}

/** @param isRaw its messages stay bytes in both directions */
export function defineMethod(method: DescMethod, isRaw: boolean): ServiceDefinition[string] {
  const { input, output, methodKind } = method;
  const isStreaming = methodKind === 'server_streaming' || methodKind === 'bidi_streaming';
  return {
    path: getMethodPath(method),
    requestStream: methodKind === 'client_streaming' || methodKind === 'bidi_streaming',
    responseStream: isStreaming,
    requestSerialize: isRaw ? asBuffer : (value) => asBuffer(toBinary(input, create(input, value))),
    requestDeserialize: isRaw ? asIs : (bytes) => tryDecode(() => fromBinary(input, bytes)),
    responseSerialize: isStreaming ? createResponseSerializer(method, isRaw) : asBuffer,
    responseDeserialize: isRaw ? asIs : (bytes) => fromBinary(output, bytes),
  };
}

/**
 * Serializes the responses of a handler. A single response is serialized before grpc-js gets it,
 * because grpc-js would hide an error.
 */
export function createResponseSerializer(
  { output }: DescMethod,
  isRaw: boolean,
): (response: unknown) => Buffer {
  if (isRaw) {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- Handlers ensures it
    return (response) => asBuffer(response as Uint8Array);
  }
  return (response) => {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- Handlers ensures it
    const message = create(output, response as MessageInitShape<typeof output>);
    return asBuffer(toBinary(output, message));
  };
}

export function tryDecode(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    // grpc-js would return INTERNAL, although the client has made the mistake.
    return new MalformedMessage(getErrorMessage(error));
  }
}

/** The codec of raw methods. */
export function asIs(bytes: Buffer): Buffer {
  return bytes;
}

/** Creates a view of the same memory, because grpc-js needs a Buffer. Nothing is copied. */
export function asBuffer(bytes: Uint8Array): Buffer {
  if (Buffer.isBuffer(bytes)) return bytes;
  // V8 keeps up to 64 bytes on its heap, and reading `buffer` would move them. A copy costs less.
  if (bytes.length <= 64) return Buffer.from(bytes);
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
