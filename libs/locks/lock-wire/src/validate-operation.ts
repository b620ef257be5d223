/** Checks whether an operation may be written to the log. */
import { integerMax, type OperationBounds, uint32Max } from './bounds.ts';
import { isLockMode, isLockScope, isOperationKind } from './known-numbers.ts';
import { LockMode, type Operation, OperationKind } from './types.ts';
import { utf8Bytes } from './utf8.ts';

/**
 * Returns null if the operation is valid. Otherwise, a message for LockCode.Invalid with the field
 * and its limit. Accepts everything that decodeSessionRequest returns, even unknown enum values.
 * Sequence 0 is valid here: the lock machine rejects it where it needs one.
 */
export function validateOperation(operation: Operation, bounds: OperationBounds): string | null {
  const { kind, sequence, token } = operation;
  if (!isOperationKind(kind)) return 'operation: its kind is unknown to this version';
  if (!isCount(sequence, integerMax)) {
    return 'sequence: must be a whole number below 2^53';
  }
  if (!isCount(token, integerMax)) {
    const field = kind === OperationKind.Cancel ? 'acquire_sequence' : 'token';
    return `${field}: must be a whole number below 2^53`;
  }
  if (kind === OperationKind.Cancel || kind === OperationKind.Close) return null;
  return (
    validateKey(operation.key, bounds) ??
    validateMetadata(operation.metadata, bounds) ??
    (isLockScope(operation.scope) ? null : `scope: ${String(operation.scope)} is not known`) ??
    (kind === OperationKind.Acquire ? validateAcquire(operation, bounds) : null)
  );
}

function validateKey(key: string, { keyBytesMax }: OperationBounds): string | null {
  if (key.length === 0) return `key: must have 1 to ${keyBytesMax} bytes, has none`;
  if (!key.isWellFormed()) return 'key: must be UTF-8, has a lone surrogate';
  // Each UTF-16 code unit needs 1 to 3 bytes.
  if (key.length * 3 <= keyBytesMax) return null;
  const bytes = key.length > keyBytesMax ? key.length : utf8Bytes(key);
  return bytes <= keyBytesMax ? null : `key: must have at most ${keyBytesMax} bytes of UTF-8`;
}

function validateMetadata(metadata: Uint8Array, bounds: OperationBounds): string | null {
  const { metadataBytesMax } = bounds;
  if (metadata.length <= metadataBytesMax) return null;
  return `metadata: must have at most ${metadataBytesMax} bytes, has ${metadata.length}`;
}

function validateAcquire(operation: Operation, { permitsMax }: OperationBounds): string | null {
  const { mode, permits, limit, waitMs } = operation;
  if (!isLockMode(mode)) return `mode: ${String(mode)} is not known`;
  if (!isCount(waitMs, uint32Max)) return `wait_ms: must be a whole number up to ${uint32Max}`;
  if (mode !== LockMode.Semaphore) {
    // The client probably forgot the mode. It would get less than it expects.
    return permits <= 1 && limit === 0 ? null : 'limit, permits: can only be set for semaphores';
  }
  if (!isCount(limit, permitsMax) || limit < 1) return `limit: must be 1 to ${permitsMax}`;
  return isCount(permits, limit) && permits >= 1 ? null : `permits: must be 1 to limit (${limit})`;
}

function isCount(value: number, max: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= max;
}
