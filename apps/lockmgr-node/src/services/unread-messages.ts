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
type Waiting<Message> = {
  readonly message: Message;
  readonly bytes: number;
  next: Waiting<Message> | null;
};

export class UnreadMessages<Message> {
  readonly #stream: MessageStream;
  readonly #bytesMax: number;
  /** The message that the stream is sending, followed by the waiting ones. */
  #first: Waiting<Message> | null = null;
  #last: Waiting<Message> | null = null;
  #bytes = 0;
  #isClosed = false;
  #whenRead: (() => void) | null = null;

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

  /** Total size of the messages that are waiting, or being sent. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Disconnects the client if too much is waiting. Call this before each message, or before all
   * messages of one change, which may exceed the limit together.
   */
  disconnectIfFull(): void {
    if (this.#isClosed || this.#bytes <= this.#bytesMax) return;
    const text = 'unreadBytesMax: the client reads too slowly';
    const failure = new LockFailure(LockCode.ResourceExhausted, text);
    this.#stream.emit('error', toCallStatus(failure));
  }

  /** @param bytes size that counts towards the limit */
  write(message: Message, bytes: number): void {
    if (this.#isClosed) return;
    this.#bytes += bytes;
    const added = { message, bytes, next: null };
    const before = this.#last;
    this.#last = added;
    if (before !== null) {
      before.next = added;
      return;
    }
    this.#first = added;
    this.#stream.write(message, this.#sent);
  }

  /** Calls `listener` as soon as no message is waiting. Only one listener at a time. */
  whenRead(listener: () => void): void {
    if (this.#first === null) listener();
    else this.#whenRead = listener;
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
    this.#bytes -= this.#first.bytes;
    this.#first = this.#first.next;
    if (this.#first !== null) {
      this.#stream.write(this.#first.message, this.#sent);
      return;
    }
    this.#last = null;
    const listener = this.#whenRead;
    this.#whenRead = null;
    listener?.();
  };
}
