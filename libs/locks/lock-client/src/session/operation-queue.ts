/**
 * The operations of one session that have no final result yet. Knows their sequence numbers, which
 * of them to send next, and which results the node may forget.
 */
import { type Operation, OperationKind } from '@windlass/lock-wire';
import { frameBytesMax, frameOperationsMax, unacknowledgedMax } from './limits.ts';
import { type SessionOperation, Stage, toWire, wireBytes } from './session-operation.ts';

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
    operation.stage = Stage.Unsent;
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
    operation.stage = Stage.Rejected;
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
    for (const operation of this.#outgoing) operation.stage = Stage.Unsent;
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
      if (this.#isDue(operation)) {
        bytes += wireBytes(operation);
        if (bytes > frameBytesMax && operations.length > 0) break;
        operation.stage = Stage.Sent;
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

  /**
   * The highest sequence up to which no results are needed any more. Queued isn't a final result.
   * But if an acquire waits while many others complete, it is skipped. Otherwise the node would
   * have to keep all those results, and reject new operations. The acquire keeps its queue position
   * anyway.
   */
  acknowledged(): number {
    let oldest = this.#lastSequence + 1;
    for (const [sequence, { stage, isAbandoned }] of this.#pending) {
      const mayPass = stage === Stage.Queued && !isAbandoned;
      if (mayPass && this.#lastSequence - sequence > unacknowledgedMax) continue;
      oldest = sequence;
      break;
    }
    return oldest - 1;
  }

  /** An abandoned acquire isn't sent again. If it never arrived, its Cancel finds nothing. */
  #isDue(operation: SessionOperation): boolean {
    const { fields, isAbandoned, sequence, stage } = operation;
    if (stage !== Stage.Unsent && stage !== Stage.Rejected) return false;
    if (this.#pending.get(sequence) !== operation) return false;
    return !(isAbandoned && fields.kind === OperationKind.Acquire);
  }
}

function bySequence(operations: readonly SessionOperation[]): SessionOperation[] {
  return operations.toSorted((left, right) => left.sequence - right.sequence);
}
