/** Creates operations. Fields that a kind doesn't use are 0, '' or empty. */
import { LockMode, LockScope, type Operation, OperationKind } from './types.ts';

export const noMetadata = new Uint8Array(0);

/** A semaphore needs a `limit`. Its `permits` default to 1. */
export function acquire(fields: {
  readonly sequence: number;
  readonly key: string;
  readonly mode?: LockMode;
  readonly permits?: number;
  readonly limit?: number;
  /** Default: 0, which doesn't wait. */
  readonly waitMs?: number;
  readonly metadata?: Uint8Array;
  readonly scope?: LockScope;
}): Operation {
  const mode = fields.mode ?? LockMode.Exclusive;
  return {
    kind: OperationKind.Acquire,
    sequence: fields.sequence,
    key: fields.key,
    mode,
    permits: fields.permits ?? (mode === LockMode.Semaphore ? 1 : 0),
    limit: fields.limit ?? 0,
    waitMs: fields.waitMs ?? 0,
    token: 0,
    metadata: fields.metadata ?? noMetadata,
    scope: fields.scope ?? LockScope.Regional,
  };
}

export function release(fields: {
  readonly sequence: number;
  readonly key: string;
  readonly token: number;
  readonly scope?: LockScope;
}): Operation {
  const { sequence, key, token, scope = LockScope.Regional } = fields;
  return createOperation(OperationKind.Release, sequence, key, token, noMetadata, scope);
}

export function cancel(fields: {
  readonly sequence: number;
  readonly acquireSequence: number;
}): Operation {
  const { sequence, acquireSequence } = fields;
  return createOperation(OperationKind.Cancel, sequence, '', acquireSequence);
}

export function setMetadata(fields: {
  readonly sequence: number;
  readonly key: string;
  readonly token: number;
  readonly metadata: Uint8Array;
}): Operation {
  const { sequence, key, token, metadata } = fields;
  return createOperation(OperationKind.SetMetadata, sequence, key, token, metadata);
}

export function close(fields: { readonly sequence: number }): Operation {
  return createOperation(OperationKind.Close, fields.sequence);
}

function createOperation(
  kind: OperationKind,
  sequence: number,
  key = '',
  token = 0,
  metadata: Uint8Array = noMetadata,
  scope: LockScope = LockScope.Regional,
): Operation {
  return {
    kind,
    sequence,
    key,
    mode: LockMode.Exclusive,
    permits: 0,
    limit: 0,
    waitMs: 0,
    token,
    metadata,
    scope,
  };
}
