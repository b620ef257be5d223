/**
 * Pauses a leader until another node has granted a lock. When the old leader continues, it first
 * sees the requests that were sent during the pause. It must not serve them from its stale state.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { GrpcError } from '@windlass/grpc';
import { createLockClient } from '@windlass/lock-client';
import { nodeClients } from '@windlass/lock-client/testing';
import type { LockmgrCluster } from '@windlass/testkit';

export type PausedResponses = {
  /** Responses with the state of the new leader. */
  readonly current: number;
  /** Errors, which say nothing about the lock. */
  readonly rejected: number;
  /** Responses with the state before the pause. */
  readonly stale: number;
};

/** Number of requests during the pause. The same number follows right after it. */
const requestsCount = 20;
/** Time for the requests to arrive in its sockets. */
const arrivalMs = 50;
const deadlineMs = 5_000;

/** @param key the key of a lock that was never used before */
export async function queryPausedLeader(
  cluster: LockmgrCluster,
  key: string,
): Promise<PausedResponses> {
  const leader = await cluster.leader();
  const others = cluster.addresses.filter((address) => address !== leader.address);
  const { close, locks } = nodeClients(leader.address);
  await using successor = createLockClient({ addresses: others });
  try {
    const { sessionId } = await locks.openSession({ ttlMs: 60_000 }, { deadlineMs });
    await leader.pause();
    const { token } = await successor.acquire(key);
    const query = async (_none: unknown, index: number) => {
      if (index % 2 === 0) {
        const request = { sessionId, sequence: BigInt(index + 1), acquire: { key } };
        const { acquired } = await locks.tryAcquire(request, { deadlineMs });
        return !acquired;
      }
      const { lock } = await locks.get({ key }, { deadlineMs });
      return lock?.holders[0]?.token === BigInt(token);
    };
    const before = Array.from({ length: requestsCount }, query);
    await sleep(arrivalMs);
    await leader.resume();
    const after = Array.from({ length: requestsCount }, query);
    return count(await Promise.allSettled([...before, ...after]));
  } finally {
    close();
  }
}

function count(responses: readonly PromiseSettledResult<boolean>[]): PausedResponses {
  const given = { current: 0, rejected: 0, stale: 0 };
  for (const response of responses) {
    if (response.status === 'fulfilled') given[response.value ? 'current' : 'stale'] += 1;
    else if (response.reason instanceof GrpcError) given.rejected += 1;
    else throw response.reason;
  }
  return given;
}
