/**
 * Unary calls that are retried on one node after another until they get a response. With the same
 * session and sequence, an operation is only done once.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@windlass/base';
import { type CallOptions, GrpcError } from '@windlass/grpc';
import { LockCode, LockErrorSchema, LockScope } from '@windlass/proto/lock/v1';
import type { StatusResponse } from '@windlass/proto/lock/v1/cluster';
import { nodeClients } from './node-clients.ts';

export type LockCalls = ReturnType<typeof nodeClients>['locks'];

export type LockCall<Value> = (calls: LockCalls, options: CallOptions) => Promise<Value>;

export type LockCallResult<Value> =
  /** `sentMs` is when the successful attempt started (performance.now()). */
  | { readonly kind: 'ok'; readonly value: Value; readonly sentMs: number }
  | { readonly kind: 'rejected'; readonly code: LockCode; readonly message: string }
  /** An error that has nothing to do with locks. This is a bug. */
  | { readonly kind: 'broken'; readonly message: string }
  | { readonly kind: 'timeout' };

type RetryOptions = {
  /** Timeout of one attempt. */
  readonly attemptMs: number;
  /** A time of performance.now(). The last attempt starts before it. */
  readonly untilMs: number;
  readonly random: Random;
};

export type LockNodes = {
  readonly call: <Value>(
    call: LockCall<Value>,
    options: RetryOptions,
  ) => Promise<LockCallResult<Value>>;
  /** One node, for calls without retries. */
  readonly pick: (random: Random) => { locks: LockCalls; metadata: Record<string, string> };
  /** The status of each node, by address. Null if a node doesn't respond. */
  readonly statuses: () => Promise<ReadonlyMap<string, StatusResponse | null>>;
  /** The longest time until a response, including retries. */
  readonly slowestMs: () => number;
  readonly close: () => void;
};

const statusDeadlineMs = 1_000;
const validateMs = 5_000;
/** Pause between two attempts. After some of them, the cluster has a new leader. */
const pauseMs = { min: 20, max: 150 };

/** gRPC status codes of a node that is down or stopping. */
const transientCodes: ReadonlySet<string> = new Set([
  'UNAVAILABLE',
  'DEADLINE_EXCEEDED',
  'CANCELLED',
]);

/** @param token for nodes that authenticate their clients */
export function lockNodes(addresses: readonly string[], token?: string): LockNodes {
  const metadata = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const nodes = addresses.map((address) => ({ address, metadata, ...nodeClients(address) }));
  let slowestMs = 0;

  async function callWithRetries<Value>(
    call: LockCall<Value>,
    { attemptMs, untilMs, random }: RetryOptions,
  ): Promise<LockCallResult<Value>> {
    const startedMs = performance.now();
    let at = random.integer(0, nodes.length - 1);
    for (let sentMs = startedMs; sentMs < untilMs; sentMs = performance.now()) {
      const node = nodes[at % nodes.length];
      if (node === undefined) break;
      try {
        const value = await call(node.locks, { deadlineMs: attemptMs, metadata });
        slowestMs = Math.max(slowestMs, performance.now() - startedMs);
        return { kind: 'ok', value, sentMs };
      } catch (error) {
        const failure = toPermanentFailure(error);
        if (failure !== null) return failure;
      }
      at += 1;
      await sleep(random.integer(pauseMs.min, pauseMs.max));
    }
    return { kind: 'timeout' };
  }

  return {
    call: callWithRetries,
    pick: (random) => random.pick(nodes),
    statuses: async () => {
      const pending = nodes.map(async ({ address, operators }) => {
        const response = operators.status({}, { deadlineMs: statusDeadlineMs });
        return [address, await response.catch(() => null)] as const;
      });
      return new Map(await Promise.all(pending));
    },
    slowestMs: () => slowestMs,
    close: () => {
      for (const { close } of nodes) close();
    },
  };
}

/** Whether a token is valid. Null if there is no response. */
export async function isValid(
  nodes: LockNodes,
  lock: { readonly key: string; readonly token: number; readonly scope?: LockScope },
  random: Random,
): Promise<boolean | null> {
  const { key, scope = LockScope.REGIONAL, token } = lock;
  const request = { key, token: BigInt(token), scope };
  const untilMs = performance.now() + validateMs;
  const callWithRetries = { attemptMs: 1_000, untilMs, random };
  const response = await nodes.call(
    (calls, call) => calls.validate(request, call),
    callWithRetries,
  );
  return response.kind === 'ok' ? response.value.valid : null;
}

/** Null if the call is worth a retry. */
export function toPermanentFailure(
  error: unknown,
): Exclude<LockCallResult<never>, { kind: 'ok' }> | null {
  if (!(error instanceof GrpcError)) throw error;
  const detail = error.detail(LockErrorSchema);
  if (detail === null) {
    // grpc-js reports some lost connections as INTERNAL.
    if (transientCodes.has(error.codeName) || error.message.includes('RST_STREAM')) return null;
    return { kind: 'broken', message: `${error.codeName}: ${error.message}` };
  }
  const { code, message } = detail;
  const isTransient = code === LockCode.UNAVAILABLE || code === LockCode.NOT_LEADER;
  return isTransient ? null : { kind: 'rejected', code, message };
}
