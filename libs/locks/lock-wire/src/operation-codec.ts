/** Converts operations to and from windlass.lock.v1.Operation, for frames and for commands. */
import type { MessageInitShape } from '@bufbuild/protobuf';
import { toSafeNumber } from '@windlass/base';
import type { Operation as Message, OperationSchema } from '@windlass/proto/lock/v1';
import { acquire, cancel, close, noMetadata, release, setMetadata } from './operations.ts';
import { LockMode, LockScope, type Operation, OperationKind } from './types.ts';

/** The operation must be valid: see `validateOperation`. */
export function toOperationMessage(operation: Operation): MessageInitShape<typeof OperationSchema> {
  const { key, scope, metadata } = operation;
  const sequence = BigInt(operation.sequence);
  const token = BigInt(operation.token);
  switch (operation.kind) {
    case OperationKind.Acquire:
      return { sequence, kind: { case: 'acquire', value: operation } };
    case OperationKind.Release:
      return { sequence, kind: { case: 'release', value: { key, token, scope } } };
    case OperationKind.Cancel:
      return { sequence, kind: { case: 'cancel', value: { acquireSequence: token } } };
    case OperationKind.SetMetadata:
      return { sequence, kind: { case: 'setMetadata', value: { key, token, metadata } } };
    case OperationKind.Close:
      return { sequence, kind: { case: 'close', value: {} } };
    default:
      return operation.kind satisfies never;
  }
}

/** Keeps a kind, mode or scope that this version doesn't know, for `validateOperation` to reject. */
export function fromOperationMessage(message: Message): Operation {
  const sequence = toSafeNumber(message.sequence);
  const { case: kind, value } = message.kind;
  switch (kind) {
    case 'acquire': {
      const { key, limit, waitMs } = value;
      const [mode, scope] = [toMode(value.mode), toScope(value.scope)];
      const permits = value.permits || Number(mode === LockMode.Semaphore);
      const metadata = copy(value.metadata);
      return acquire({ sequence, key, mode, permits, limit, waitMs, metadata, scope });
    }
    case 'release': {
      const token = toSafeNumber(value.token);
      return release({ sequence, key: value.key, token, scope: toScope(value.scope) });
    }
    case 'cancel':
      return cancel({ sequence, acquireSequence: toSafeNumber(value.acquireSequence) });
    case 'setMetadata': {
      const token = toSafeNumber(value.token);
      return setMetadata({ sequence, key: value.key, token, metadata: copy(value.metadata) });
    }
    case 'close':
      return close({ sequence });
    default:
      return Object.assign(close({ sequence }), { kind: 0 });
  }
}

// oxlint-disable typescript/no-unsafe-type-assertion -- validateOperation is the guard
const toMode = (mode: number) => (mode || LockMode.Exclusive) as LockMode;
const toScope = (scope: number) => (scope || LockScope.Regional) as LockScope;

/** A view would keep the whole frame in memory for as long as the lock is held. */
function copy(bytes: Uint8Array): Uint8Array {
  return bytes.length === 0 ? noMetadata : new Uint8Array(bytes);
}
