/** Converts operations to and from windlass.lock.v1.Operation, for frames and for commands. */
import { create } from '@bufbuild/protobuf';
import { toSafeNumber } from '@windlass/base';
import * as proto from '@windlass/proto/lock/v1';
import { acquire, cancel, close, noMetadata, release, setMetadata } from './operations.ts';
import { LockMode, LockScope, type Operation, OperationKind } from './types.ts';

/** The operation must be valid: see `validateOperation`. Literals are faster than `create` (ADR 0028). */
export function toOperationMessage(operation: Operation): proto.Operation {
  const sequence = BigInt(operation.sequence);
  return { $typeName: proto.OperationSchema.typeName, sequence, kind: toKind(operation) };
}

function toKind(operation: Operation): proto.Operation['kind'] {
  const { key, mode, permits, limit, waitMs, metadata, scope } = operation;
  const token = BigInt(operation.token);
  switch (operation.kind) {
    case OperationKind.Acquire: {
      const $typeName = proto.AcquireSchema.typeName;
      const value = { $typeName, key, mode, permits, limit, waitMs, metadata, scope };
      return { case: 'acquire', value };
    }
    case OperationKind.Release:
      return {
        case: 'release',
        value: { $typeName: proto.ReleaseSchema.typeName, key, token, scope },
      };
    case OperationKind.Cancel:
      return { case: 'cancel', value: create(proto.CancelSchema, { acquireSequence: token }) };
    case OperationKind.SetMetadata:
      return {
        case: 'setMetadata',
        value: create(proto.SetMetadataSchema, { key, token, metadata }),
      };
    case OperationKind.Close:
      return { case: 'close', value: create(proto.CloseSchema) };
    default:
      return operation.kind satisfies never;
  }
}

/** Keeps a kind, mode or scope that this version doesn't know, for `validateOperation` to reject. */
export function fromOperationMessage(message: proto.Operation): Operation {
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
