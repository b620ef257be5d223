/** Converts between the generated messages of unary calls and the types of the replica. */

import { create } from '@bufbuild/protobuf';
import type { LockView } from '@windlass/lock-machine';
import type { CallResponse } from '@windlass/lock-replica';
import {
  acquire,
  LockCode,
  LockMode,
  LockScope,
  type Operation,
  type OperationResult,
  release,
  setMetadata,
} from '@windlass/lock-wire';
import {
  type Acquire,
  type Grant,
  GrantSchema,
  type Lock as LockMessage,
  LockSchema,
  type Release,
} from '@windlass/proto/lock/v1';
import { invalidArgument, LockFailure } from '../base/lock-failure.ts';
import { toLockFailure } from '../group/lock-calls.ts';
import type { TokenAges } from './token-ages.ts';

/** Rejects numbers of 2^53 or more. */
export function toSafeInteger(field: string, value: bigint): number {
  if (value <= BigInt(Number.MAX_SAFE_INTEGER)) return Number(value);
  throw invalidArgument(`${field}: must be below 2^53`);
}

/** @param waitMs replaces the wait in the message */
export function toAcquireOperation(
  sequence: bigint,
  message: Acquire | undefined,
  waitMs?: number,
): Operation {
  if (message === undefined) throw invalidArgument('acquire: is missing');
  const { key, limit, metadata, mode, permits, scope } = message;
  return acquire({
    sequence: toSafeInteger('sequence', sequence),
    key,
    mode: parseMode(mode),
    permits: permits === 0 ? 1 : permits,
    limit,
    waitMs: waitMs ?? message.waitMs,
    metadata,
    scope: parseScope(scope),
  });
}

export function toReleaseOperation(message: Release | undefined): Operation {
  if (message === undefined) throw invalidArgument('release: is missing');
  return release({
    sequence: 0,
    key: message.key,
    token: toSafeInteger('token', message.token),
    scope: parseScope(message.scope),
  });
}

export function toMetadataOperation(
  sequence: bigint,
  key: string,
  term: bigint,
  metadata: Uint8Array,
): Operation {
  return setMetadata({
    sequence: toSafeInteger('sequence', sequence),
    key,
    token: toSafeInteger('term', term),
    metadata,
  });
}

/** Rejects a scope that this version doesn't know. */
export function parseScope(scope: number): LockScope {
  if (scope === LockScope.Global) return LockScope.Global;
  if (scope <= LockScope.Regional) return LockScope.Regional;
  throw invalidArgument(`scope: ${scope} is not known`);
}

function parseMode(mode: number): LockMode {
  if (mode === 0 || mode === LockMode.Exclusive) return LockMode.Exclusive;
  if (mode === LockMode.Shared || mode === LockMode.Semaphore) return mode;
  throw invalidArgument(`mode: ${mode} is not known`);
}

/** Returns the result of an operation. Throws if it has failed. */
export function unwrapResult(response: CallResponse): OperationResult {
  if (response.kind !== 'result') throw toLockFailure(response);
  const { code, message } = response.result;
  if (code !== LockCode.Ok) throw new LockFailure(code, message || codeTexts[code] || '');
  return response.result;
}

export function toGrant(operation: Operation, result: OperationResult): Grant {
  return create(GrantSchema, {
    key: operation.key,
    token: BigInt(result.token),
    lastExclusiveToken: BigInt(result.lastExclusiveToken),
    mode: operation.mode,
  });
}

/** @param showsSessions false: session IDs are 0, because whoever knows one can use the session */
export function toLockMessage(
  key: string,
  view: LockView | null,
  showsSessions: boolean,
  ages: TokenAges,
): LockMessage {
  const shown = (sessionId: number) => (showsSessions ? BigInt(sessionId) : 0n);
  if (view === null) return create(LockSchema, { key });
  return create(LockSchema, {
    key: view.key,
    mode: view.mode,
    limit: view.limit,
    holders: view.holders.map((holder) => {
      const { minMs, maxMs } = ages.getAge(holder.token);
      return {
        ...holder,
        sessionId: shown(holder.sessionId),
        token: BigInt(holder.token),
        heldMinMs: BigInt(minMs),
        heldMaxMs: BigInt(maxMs ?? 0),
      };
    }),
    waiters: view.waiters.map((waiter) => ({
      ...waiter,
      sessionId: shown(waiter.sessionId),
      sequence: BigInt(waiter.sequence),
    })),
    holderCount: view.holderCount,
    waiterCount: view.waiterCount,
  });
}

/** Default messages, for results without one. */
const codeTexts: Readonly<Partial<Record<LockCode, string>>> = {
  [LockCode.Held]: 'the lock is held',
  [LockCode.WaitTimeout]: 'the lock was not granted within wait_ms',
  [LockCode.Cancelled]:
    'this sequence holds nothing, and never will; acquire again with a higher one',
  [LockCode.NotHeld]: 'the session does not hold this lock with this token',
  [LockCode.SessionExpired]: 'the session is unknown, closed or expired',
  [LockCode.LimitMismatch]: 'limit: the semaphore is in use with another limit',
};
