/**
 * Splits and creates messages in the event stream encoding of AWS, as far as tests need it. Source:
 * "Event stream encoding" in the developer guide of Amazon Transcribe. The format is the same for
 * all services.
 *
 *   total length (4) | headers' length (4) | CRC of both (4) | headers | payload | CRC of all (4)
 */
import { crc32 } from 'node:zlib';

const preludeBytes = 12;
const crcBytes = 4;
/** The value of a header is a string. */
const textType = 7;

/** Add chunks. Returns the messages that are complete. */
export class FrameSplitter {
  #rest = Buffer.alloc(0);

  take(chunk: Buffer): readonly Buffer[] {
    const frames: Buffer[] = [];
    this.#rest = Buffer.concat([this.#rest, chunk]);
    while (this.#rest.length >= preludeBytes) {
      const length = this.#rest.readUInt32BE(0);
      if (this.#rest.length < length) break;
      frames.push(this.#rest.subarray(0, length));
      this.#rest = this.#rest.subarray(length);
    }
    return frames;
  }
}

/** False for the first message of a response, which isn't an event. */
export function isShardEvent(frame: Buffer): boolean {
  const headersEnd = preludeBytes + frame.readUInt32BE(4);
  return frame.subarray(preludeBytes, headersEnd).includes('SubscribeToShardEvent');
}

export function getPayload(message: Buffer): Buffer {
  return message.subarray(preludeBytes + message.readUInt32BE(4), -crcBytes);
}

/** `data` becomes the JSON of the event. */
export function eventFrame(data: unknown): Buffer {
  return frame({ ':message-type': 'event', ':event-type': 'SubscribeToShardEvent' }, data);
}

export function exceptionFrame(exception: string): Buffer {
  const headers = { ':message-type': 'exception', ':exception-type': exception };
  return frame(headers, { message: 'injected fault' });
}

function frame(headers: Readonly<Record<string, string>>, data: unknown): Buffer {
  const all = { ...headers, ':content-type': 'application/json' };
  const head = Buffer.concat(Object.entries(all).map(([name, value]) => header(name, value)));
  const payload = Buffer.from(JSON.stringify(data));
  const prelude = Buffer.alloc(preludeBytes);
  prelude.writeUInt32BE(preludeBytes + head.length + payload.length + crcBytes, 0);
  prelude.writeUInt32BE(head.length, 4);
  prelude.writeUInt32BE(crc32(prelude.subarray(0, 8)), 8);
  const message = Buffer.concat([prelude, head, payload]);
  const crc = Buffer.alloc(crcBytes);
  crc.writeUInt32BE(crc32(message), 0);
  return Buffer.concat([message, crc]);
}

function header(name: string, value: string): Buffer {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(value.length, 0);
  return Buffer.concat([
    Buffer.of(name.length),
    Buffer.from(name),
    Buffer.of(textType),
    length,
    Buffer.from(value),
  ]);
}
