/** The AWS SDK reads responses of any size, and allocates whatever length an event declares. */
import { pipeline, Transform } from 'node:stream';
import { NodeHttpHandler } from '@smithy/node-http-handler';

/** A batch of records has up to 10 MiB, and about 17 MiB as JSON. */
const bytesMax = 32 * 2 ** 20;
/** Each message of an event stream starts with its total length, as a big-endian integer. */
const prefixBytes = 4;

type Handle = NodeHttpHandler['handle'];
/** The result of a request: an object with the HTTP response. */
type Handled = Awaited<ReturnType<Handle>>;

export class BoundedHandler extends NodeHttpHandler {
  override async handle(...given: Parameters<Handle>): ReturnType<Handle> {
    return limitResponse(await super.handle(...given));
  }
}

/** Reading the body fails if it is too large. In an event stream, the limit applies to each message. */
export function limitResponse(handled: Handled, isEventStream = false): Handled {
  const { response } = handled;
  const isFramed = isEventStream && response.statusCode < 300;
  let [read, length] = [0, 0];
  const fits = (chunk: Buffer): boolean => {
    if (!isFramed) {
      length += chunk.length;
      return length <= bytesMax;
    }
    for (let at = 0; at < chunk.length && length <= bytesMax;) {
      const step = read < prefixBytes ? 1 : Math.min(length - read, chunk.length - at);
      if (read < prefixBytes) length = length * 256 + chunk.readUInt8(at);
      [at, read] = [at + step, read + step];
      if (read >= Math.max(prefixBytes, length)) [read, length] = [0, 0];
    }
    return length <= bytesMax;
  };
  const limited = new Transform({
    transform: (chunk: Buffer, _encoding, done) =>
      done(
        fits(chunk) ? null : new RangeError(`the response has more than ${bytesMax} bytes`),
        chunk,
      ),
  });
  // The reader of the last stream gets the errors.
  response.body = pipeline(response.body, limited, () => undefined);
  return handled;
}
