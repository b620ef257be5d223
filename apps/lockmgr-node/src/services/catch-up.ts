/**
 * Lets any node serve an up-to-date read: waits until this node has applied everything that was
 * committed before the call.
 */

import { create } from '@bufbuild/protobuf';
import { pause } from '@windlass/base';
import type { UnaryContext } from '@windlass/grpc';
import type { LockScope } from '@windlass/lock-wire';
import { GetRequestSchema, type LockService } from '@windlass/proto/lock/v1';
import type { LockCalls } from '../group/lock-calls.ts';
import { operatorCaller } from './callers.ts';
import type { UnaryHandler } from './forwarding.ts';

/** Less than a heartbeat. */
const pollMs = 20;

/**
 * Returns the leader's log index. Resolves early if the call is cancelled. Rejects if there is no
 * leader, or the key is invalid.
 */
export type CatchUp = (key: string, context: UnaryContext) => Promise<number>;

/** @param get reads from the leader, whose response contains its log index */
export function createCatchUp(
  calls: LockCalls,
  get: UnaryHandler<typeof LockService.method.get>,
  scope: LockScope,
): CatchUp {
  return async (key, context) => {
    const { index } = await get(create(GetRequestSchema, { key, scope }), context, operatorCaller);
    const { replica } = calls.runner();
    while (replica.machine.appliedIndex < index && !context.signal.aborted) {
      await pause(pollMs, context.signal);
    }
    return Number(index);
  };
}
