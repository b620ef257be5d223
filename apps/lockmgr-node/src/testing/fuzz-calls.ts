/** Calls any method with any bytes. Untyped, because types would rule out invalid messages. */
import type { DescMethod } from '@bufbuild/protobuf';
import { type Client, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { asBuffer, getMethodPath } from '@windlass/grpc';

const deadlineMs = 1_500;

/** Endless streams are cancelled after this time. */
const streamMs = 150;

const same = (bytes: Buffer): Buffer => bytes;

/** Returns the final status of the call; OK if the stream had to be cancelled. */
export function callWith(
  channel: Client,
  method: DescMethod,
  messages: readonly Uint8Array[],
): Promise<status> {
  const path = getMethodPath(method);
  const options = { deadline: Date.now() + deadlineMs };
  const metadata = new Metadata();
  const [first = new Uint8Array(0)] = messages;
  return new Promise((resolve) => {
    const onComplete = (error: ServiceError | null) => resolve(error?.code ?? status.OK);
    switch (method.methodKind) {
      case 'unary':
        channel.makeUnaryRequest(path, asBuffer, same, first, metadata, options, onComplete);
        return;
      case 'client_streaming': {
        const call = channel.makeClientStreamRequest(
          path,
          asBuffer,
          same,
          metadata,
          options,
          onComplete,
        );
        call.on('error', () => undefined);
        for (const message of messages) call.write(message);
        call.end();
        return;
      }
      case 'server_streaming':
        waitForStatus(
          channel.makeServerStreamRequest(path, asBuffer, same, first, metadata, options),
          resolve,
        );
        return;
      case 'bidi_streaming': {
        const call = channel.makeBidiStreamRequest(path, asBuffer, same, metadata, options);
        waitForStatus(call, resolve);
        for (const message of messages) call.write(message);
        return;
      }
    }
  });
}

type ResponseStream = ReturnType<Client['makeServerStreamRequest']>;

function waitForStatus(
  call: Pick<ResponseStream, 'cancel' | 'on'>,
  resolve: (code: status) => void,
): void {
  const timer = setTimeout(() => {
    resolve(status.OK);
    call.cancel();
  }, streamMs);
  call.on('data', () => undefined);
  call.on('error', () => undefined);
  call.on('status', ({ code }: { readonly code: status }) => {
    clearTimeout(timer);
    resolve(code);
  });
}
