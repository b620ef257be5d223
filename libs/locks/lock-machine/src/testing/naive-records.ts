/** Records and results of the naive model. */
import { LockCode, type LockMode, type Operation, type OperationResult } from '@windlass/lock-wire';

export type ModelSession = {
  readonly id: number;
  readonly ttlMs: number;
  readonly clientName: string;
  lastIndex: number;
  remainingMs: number | null;
  lastSequence: number;
};

export type ModelHold = {
  readonly key: string;
  readonly session: ModelSession;
  readonly token: number;
  readonly sequence: number;
  readonly mode: LockMode;
  readonly permits: number;
  readonly limit: number;
  readonly lastExclusiveToken: number;
  metadata: Uint8Array;
  metadataSequence: number;
};

export type ModelWaiter = { readonly session: ModelSession; readonly operation: Operation };

export function plainResult(sequence: number, code: LockCode, message = ''): OperationResult {
  const zeros = { token: 0, lastExclusiveToken: 0, position: 0 };
  return { sequence, code, ...zeros, message };
}

export function exhaustedResult(sequence: number, limit: string): OperationResult {
  return plainResult(sequence, LockCode.ResourceExhausted, limit);
}

export function granted(hold: ModelHold, sequence: number): OperationResult {
  const { token, lastExclusiveToken } = hold;
  return { ...plainResult(sequence, LockCode.Ok), token, lastExclusiveToken };
}
