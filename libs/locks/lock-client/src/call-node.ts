/** Unary calls. They are retried with other nodes, if that is safe and there is time. */

import {
  create,
  type DescMessage,
  type DescMethodUnary,
  fromBinary,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { backoffDelayMs, pause } from '@windlass/base';
import type { LockScope } from '@windlass/lock-wire';
import { LockError } from './lock-error.ts';
import type { PreferredNode } from './preferred-node.ts';
import type { Runtime } from './runtime.ts';
import { attemptTimeoutMs, failureBackoff } from './session/limits.ts';
import { type CallFailure, type Transport, toCallFailure } from './transport.ts';

export type NodeCalls = {
  readonly addresses: readonly string[];
  readonly scope: LockScope;
  readonly transport: Transport;
  readonly runtime: Runtime;
  readonly callDeadlineMs: number;
  /** Aborts when the client is closed. */
  readonly closing: AbortSignal;
  readonly preferred: PreferredNode;
};

/**
 * @param isIdempotent false: fail without a retry if the result is unknown
 * @throws LockError
 */
export async function callNode<Method extends DescMethodUnary>(
  calls: NodeCalls,
  method: Method,
  request: MessageInitShape<Method['input']>,
  isIdempotent = true,
): Promise<MessageShape<Method['output']>> {
  const { callDeadlineMs, closing, preferred, runtime, transport } = calls;
  const bytes = encodeMessage(method.input, request);
  const endMs = runtime.nowMs() + callDeadlineMs;
  // Prefer a node's error to a timeout: the last attempt may have had only a millisecond.
  let nodeFailure: CallFailure | null = null;
  let address = preferred.get();
  for (let attempt = 1; ; attempt += 1) {
    if (closing.aborted) throw new LockError('Closed', 'the client is closed');
    const remainingMs = endMs - runtime.nowMs();
    const timeoutMs = isIdempotent ? Math.min(remainingMs, attemptTimeoutMs) : remainingMs;
    try {
      const response = await transport.call(
        address,
        getMethodPath(method),
        bytes,
        timeoutMs,
        closing,
      );
      preferred.responded(address);
      return fromBinary<Method['output']>(method.output, response);
    } catch (error) {
      const failure = toCallFailure(error);
      if (closing.aborted) throw new LockError('Closed', 'the client is closed', error);
      const delayMs = backoffDelayMs(attempt, failureBackoff, runtime.random);
      const isLate = runtime.nowMs() + delayMs >= endMs;
      const isUnsent = mayBeTrustedElsewhere(calls, failure, attempt);
      const mayRetry = isIdempotent || isUnsent || failure.code === 'NotLeader';
      const isPermanent = !isTransient(failure) && !isUnsent;
      if (isPermanent) throw failureToLockError(failure);
      address = preferred.failed(address);
      if (!mayRetry) throw failureToLockError(failure);
      if (failure.code === 'Unavailable') nodeFailure = failure;
      if (isLate) throw failureToLockError(nodeFailure ?? failure);
      await pause(delayMs, closing, runtime.after);
    }
  }
}

const transientStatuses: ReadonlySet<number> = new Set([
  status.UNAVAILABLE,
  status.DEADLINE_EXCEEDED,
]);

/** Whether a retry may succeed, on this node or another one. */
export function isTransient({ code, status: grpcStatus }: CallFailure): boolean {
  if (code !== null) return code === 'NotLeader' || code === 'Unavailable';
  return transientStatuses.has(grpcStatus);
}

/** If a certificate isn't accepted, nothing was sent. Another node may have a valid one. */
export function mayBeTrustedElsewhere(
  { addresses }: NodeCalls,
  { code }: CallFailure,
  attempt: number,
): boolean {
  return code === 'Untrusted' && attempt < addresses.length;
}

export function failureToLockError({ cause, code, message }: CallFailure): LockError {
  return new LockError(code ?? 'Unavailable', message, cause);
}

export function getMethodPath(method: {
  readonly name: string;
  readonly parent: { typeName: string };
}): string {
  return `/${method.parent.typeName}/${method.name}`;
}

export function encodeMessage<Schema extends DescMessage>(
  schema: Schema,
  request: MessageInitShape<Schema>,
): Uint8Array {
  return toBinary(schema, create(schema, request));
}
