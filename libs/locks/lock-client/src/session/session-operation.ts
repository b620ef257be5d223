/** One operation of a session, from the request to its final result. */
import {
  acquire,
  cancel,
  close,
  type Operation,
  OperationKind,
  type OperationResult,
  release,
  setMetadata,
  waitForever,
} from '@windlass/lock-wire';
import type { LockError } from '../lock-error.ts';

type Fields = Omit<Operation, 'sequence' | 'waitMs' | 'scope'> & {
  /** For an acquire: the end of the wait, by the monotonic clock. -Infinity: don't wait. */
  readonly waitEndMs: number;
};

export abstract class SessionOperation {
  readonly fields: Fields;
  /** 0 until it is submitted. Changes with each session. */
  sequence = 0;
  /** Sent on any stream of this session, so a node may know it. */
  wasSent = false;
  /** Sent more than once. An earlier attempt may have taken effect. */
  isRepeated = false;
  /** The caller no longer waits. If the node may know the operation, a Cancel was submitted. */
  isAbandoned = false;

  constructor(fields: Fields) {
    this.fields = fields;
  }

  /** The operation waits at the lock manager. `position` is its queue position, from 1. */
  queued(_position: number): void {}

  /** The final result. Called at most once, and never together with failed(). */
  abstract completed(result: OperationResult): void;

  /** There will be no result: the session or the client has ended. */
  abstract failed(error: LockError): void;
}

/** Converts the operation to its current wire format. */
export function toWire(operation: SessionOperation, nowMs: number): Operation {
  const { fields, sequence } = operation;
  const { key, token, metadata } = fields;
  switch (fields.kind) {
    case OperationKind.Acquire: {
      const { limit, mode, permits } = fields;
      const waitMs = remainingWaitMs(fields.waitEndMs, nowMs);
      return acquire({ sequence, key, mode, permits, limit, waitMs, metadata });
    }
    case OperationKind.Release:
      return release({ sequence, key, token });
    case OperationKind.Cancel:
      return cancel({ sequence, acquireSequence: token });
    case OperationKind.SetMetadata:
      return setMetadata({ sequence, key, token, metadata });
    case OperationKind.Close:
      return close({ sequence });
    default:
      return fields.kind satisfies never;
  }
}

/** An upper limit for its size on the wire. */
export function wireBytes({ fields }: SessionOperation): number {
  const fixedBytes = 64;
  return fixedBytes + fields.key.length * 3 + fields.metadata.length;
}

/** The remaining waiting time of an acquire, in milliseconds, in the wire format. */
function remainingWaitMs(waitEndMs: number, nowMs: number): number {
  if (waitEndMs === Number.POSITIVE_INFINITY) return waitForever;
  if (waitEndMs === Number.NEGATIVE_INFINITY) return 0;
  // At least 1. With 0, the acquire would become a tryAcquire, which has a different result.
  return Math.min(Math.max(Math.ceil(waitEndMs - nowMs), 1), waitForever - 1);
}
