/**
 * Messages that wait until a client reads them. The stream gets only one at a time, because grpc-js
 * sends the final status after all messages in the stream. Otherwise, a client that doesn't read
 * would never see why it is disconnected, and its messages would stay in memory.
 */
import type { Writable } from 'node:stream';
import { toCallStatus } from '@windlass/grpc';
import { LockCode } from '@windlass/lock-wire';
import { LockFailure } from '../base/lock-failure.ts';

/** The part of a client's stream that is used here. */
export type MessageStream = Pick<Writable, 'emit' | 'once' | 'write'>;

/** A message, with a link to the next one. */
type Waiting = {
  readonly message: Uint8Array;
  next: Waiting | null;
};

export class UnreadMessages {
  readonly #stream: MessageStream;
  readonly #bytesMax: number;
  /** The message that the stream is sending, followed by the waiting ones. */
  #first: Waiting | null = null;
  #last: Waiting | null = null;
  #bytes = 0;
  #isClosed = false;

  /** @param bytesMax the client is disconnected if more than this is waiting */
  constructor(stream: MessageStream, bytesMax: number) {
    this.#stream = stream;
    this.#bytesMax = bytesMax;
    // After an error, whatever its cause, the stream takes no more messages.
    stream.once('error', () => {
      this.#isClosed = true;
      this.#first = null;
      this.#last = null;
    });
  }

  /** Disconnects the client instead if too much is waiting. */
  write(message: Uint8Array): void {
    if (this.#isClosed) return;
    if (this.#bytes > this.#bytesMax) {
      const text = 'unreadBytesMax: the client reads too slowly';
      this.#stream.emit('error', toCallStatus(new LockFailure(LockCode.ResourceExhausted, text)));
      return;
    }
    this.#bytes += message.length;
    const added = { message, next: null };
    const before = this.#last;
    this.#last = added;
    if (before !== null) {
      before.next = added;
      return;
    }
    this.#first = added;
    this.#stream.write(message, this.#sent);
  }

  /** Passes all waiting messages to the stream before it ends. No more messages can follow. */
  flush(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (let each = this.#first?.next ?? null; each !== null; each = each.next) {
      this.#stream.write(each.message);
    }
  }

  /** The callback that all writes share. */
  readonly #sent = (): void => {
    if (this.#isClosed || this.#first === null) return;
    this.#bytes -= this.#first.message.length;
    this.#first = this.#first.next;
    if (this.#first !== null) {
      this.#stream.write(this.#first.message, this.#sent);
      return;
    }
    this.#last = null;
  };
}
