/**
 * The operations of one session that have no final result yet. Knows their sequence numbers, and
 * which of them to send next.
 */
import { type Operation } from '@windlass/lock-wire';
import { frameBytesMax, frameOperationsMax } from './limits.ts';
import { type SessionOperation, toWire, wireBytes } from './session-operation.ts';

export class OperationQueue {
  /** In the order of their sequence numbers, which are assigned on insertion. */
  readonly #pending = new Map<number, SessionOperation>();
  /** To be sent, by rising sequence. Some may have completed or been abandoned since. */
  #outgoing: SessionOperation[] = [];
  #rejected: SessionOperation[] = [];
  #lastSequence = 0;

  get size(): number {
    return this.#pending.size;
  }

  get hasOutgoing(): boolean {
    return this.#outgoing.length > 0;
  }

  submit(operation: SessionOperation): void {
    this.#lastSequence += 1;
    operation.sequence = this.#lastSequence;
    operation.wasSent = false;
    this.#pending.set(operation.sequence, operation);
    this.#outgoing.push(operation);
  }

  find(sequence: number): SessionOperation | undefined {
    return this.#pending.get(sequence);
  }

  /** Call this when the operation has its final result, or is no longer needed. */
  remove(operation: SessionOperation): void {
    this.#pending.delete(operation.sequence);
  }

  /** The node had no capacity. retryRejected() sends the operation again. */
  reject(operation: SessionOperation): void {
    this.#rejected.push(operation);
  }

  retryRejected(): void {
    const rejected = this.#rejected;
    this.#rejected = [];
    this.#outgoing = bySequence([...rejected, ...this.#outgoing]);
  }

  /** Call this for a new stream. All operations without a result are resent. */
  restart(): void {
    this.#rejected = [];
    this.#outgoing = [...this.#pending.values()];
  }

  /** For a new session: removes and returns all operations in order. Sequences restart at 1. */
  takeAll(): readonly SessionOperation[] {
    const all = [...this.#pending.values()];
    this.#pending.clear();
    this.#outgoing = [];
    this.#rejected = [];
    this.#lastSequence = 0;
    return all;
  }

  /** The operations for the next frame. Empty if there is nothing to send. */
  takeFrame(nowMs: number): readonly Operation[] {
    const operations: Operation[] = [];
    let bytes = 0;
    let taken = 0;
    for (const operation of this.#outgoing) {
      if (operations.length === frameOperationsMax) break;
      if (this.#pending.get(operation.sequence) === operation) {
        bytes += wireBytes(operation);
        if (bytes > frameBytesMax && operations.length > 0) break;
        operation.isRepeated = operation.wasSent;
        operation.wasSent = true;
        operations.push(toWire(operation, nowMs));
      }
      taken += 1;
    }
    if (taken === this.#outgoing.length) this.#outgoing = [];
    else this.#outgoing = this.#outgoing.slice(taken);
    return operations;
  }
}

function bySequence(operations: readonly SessionOperation[]): SessionOperation[] {
  return operations.toSorted((left, right) => left.sequence - right.sequence);
}
