/**
 * Encodes and decodes the frames of lock sessions and the commands in the log. Written by hand for
 * speed. Start with types.ts, then ByteReader in @windlass/base for how invalid bytes are rejected.
 */
export {
  clientNameBytesMax,
  heldPerFrameMax,
  operationBounds,
  operationsPerFrameMax,
} from './bounds.ts';
export { decodeCommands } from './command-reader.ts';
export { encodeCommands } from './command-writer.ts';
export { acquire, cancel, close, release, setMetadata } from './operations.ts';
export { decodeSessionRequest, encodeSessionRequest } from './session-request.ts';
export { decodeSessionResponse, encodeSessionResponse } from './session-response.ts';
export * from './types.ts';
export { utf8Bytes } from './utf8.ts';
export { validateOperation } from './validate-operation.ts';
