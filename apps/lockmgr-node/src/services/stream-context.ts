/** Lets streams, and the node itself, use the handlers of unary calls. */
import { Metadata, type ServerWritableStream } from '@grpc/grpc-js';
import { getPeerIdentity, type UnaryContext } from '@windlass/grpc';

/** Context for calls on behalf of a stream. They end with the stream. */
export function createStreamContext(stream: ServerWritableStream<unknown, unknown>): UnaryContext {
  const cancelled = new AbortController();
  stream.once('cancelled', () => cancelled.abort());
  if (stream.cancelled) cancelled.abort();
  return {
    metadata: stream.metadata,
    signal: cancelled.signal,
    onCancelled: (listener) => cancelled.signal.addEventListener('abort', listener, { once: true }),
    remainingMs: () => null,
    peer: () => getPeerIdentity(stream),
  };
}

/** Context for a call that this node makes for itself. */
export function createInternalContext(deadlineMs: number): UnaryContext {
  const signal = AbortSignal.timeout(deadlineMs);
  return {
    metadata: new Metadata(),
    signal,
    onCancelled: (listener) => signal.addEventListener('abort', listener, { once: true }),
    remainingMs: () => deadlineMs,
    peer: () => ({ address: 'this node', certificate: null }),
  };
}
