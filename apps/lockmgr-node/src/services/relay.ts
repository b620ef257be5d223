/** Forwards a call of any kind, with unchanged bytes in both directions, and returns its status. */

import {
  type Client,
  type Metadata,
  type ServerDuplexStream,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import { asIs } from '@windlass/grpc';

export type ByteStream = ServerDuplexStream<Buffer, Uint8Array>;

/**
 * Also resumes the stream if it was paused. Resolves when the call is over, however it ended.
 *
 * @param abandoned ends the call with UNAVAILABLE, as if its connection had broken
 */
export function relay(
  stream: ByteStream,
  client: Client,
  path: string,
  metadata: Metadata,
  abandoned?: AbortSignal,
): Promise<void> {
  if (stream.cancelled) return Promise.resolve();
  const deadline = stream.getDeadline();
  const call = client.makeBidiStreamRequest<Buffer, Buffer>(path, asIs, asIs, metadata, {
    deadline,
  });
  abandoned?.addEventListener('abort', () => {
    call.call?.cancelWithStatus(status.UNAVAILABLE, String(abandoned.reason));
  });
  stream.on('data', (bytes: Buffer) => {
    if (!call.write(bytes)) stream.pause();
  });
  call.on('drain', () => stream.resume());
  stream.on('end', () => call.end());
  call.on('data', (bytes: Buffer) => {
    if (!stream.write(bytes)) call.pause();
  });
  stream.on('drain', () => call.resume());
  stream.resume();
  return new Promise((resolve) => {
    call.on('end', () => {
      stream.end();
      resolve();
    });
    call.on('error', ({ code, details, metadata: trailers }: ServiceError) => {
      stream.emit('error', { code, details, metadata: trailers });
      resolve();
    });
    stream.once('cancelled', () => {
      call.cancel();
      resolve();
    });
  });
}
