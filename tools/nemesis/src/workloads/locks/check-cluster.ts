/**
 * Checks the cluster after the faults: it has one leader, all nodes are up to date, no lock is
 * held, and every lock can be taken.
 */
import type { Random } from '@windlass/base';
import type { LockNodes, LockRequest, LockSession } from '@windlass/lock-client/testing';
import type { StatusResponse } from '@windlass/proto/lock/v1/cluster';
import type { Violation } from '../workload.ts';

/** A lock that still has holders or waiters. */
export type RemainingLock = {
  readonly key: string;
  readonly holders: number;
  readonly waiters: number;
};

const readMs = 5_000;
const pageSizeMax = 1_000;
const waitMs = 5_000;

type Statuses = ReadonlyMap<string, StatusResponse | null>;

/** The leader of the highest term. A paused node can believe that it still leads an older one. */
export function findLeader(statuses: Statuses): StatusResponse | undefined {
  return [...statuses.values()]
    .filter((status) => status !== null)
    .filter(({ role }) => role === 'leader')
    .toSorted((left, right) => Number(right.term - left.term))[0];
}

/** @param statuses the responses of all nodes at one time, by address */
export function checkStatuses(statuses: Statuses): readonly Violation[] {
  const violations: Violation[] = [];
  const leader = findLeader(statuses);
  for (const [address, status] of statuses) {
    if (status === null) {
      violations.push(violation('node-unresponsive', address, "the node doesn't respond", {}));
    } else if (leader === undefined || status.leaderId !== leader.memberId) {
      const detail = `the node follows ${status.leaderId}, but the leader is ${leader?.memberId ?? 'unknown'}`;
      violations.push(violation('no-leader', address, detail, { term: Number(status.term) }));
    }
  }
  return violations;
}

/** Finds nodes that haven't applied what was committed at the time of the earlier statuses. */
export function checkCaughtUp(earlier: Statuses, later: Statuses): readonly Violation[] {
  const committed = [...earlier.values()].reduce(
    (highest, status) =>
      status !== null && status.commitIndex > highest ? status.commitIndex : highest,
    0n,
  );
  return [...later].flatMap(([address, status]) => {
    if (status === null || status.appliedIndex >= committed) return [];
    const detail = `the node has applied ${status.appliedIndex} of ${committed} entries`;
    return [violation('node-behind', address, detail, {})];
  });
}

/** Reads all locks of the run. @throws Error if no node responds */
export async function listRemainingLocks(
  nodes: LockNodes,
  prefix: string,
  random: Random,
): Promise<readonly RemainingLock[]> {
  const request = { prefix, pageSize: pageSizeMax };
  const untilMs = performance.now() + readMs;
  const options = { attemptMs: 1_000, untilMs, random };
  const response = await nodes.call((calls, call) => calls.list(request, call), options);
  if (response.kind !== 'ok') throw new Error(`the locks can't be listed: ${response.kind}`);
  return response.value.locks.map(({ key, holderCount, waiterCount }) => {
    return { key, holders: holderCount, waiters: waiterCount };
  });
}

export function checkRemaining(left: readonly RemainingLock[]): readonly Violation[] {
  return left.map(({ key, holders, waiters }) => {
    const detail = `it has ${holders} holders and ${waiters} waiters, although all users have stopped`;
    return violation('stuck', key, detail, {});
  });
}

/** Takes each lock once more. This must work, with a token higher than all earlier ones. */
export async function checkAvailable(
  session: LockSession,
  requests: readonly Omit<LockRequest, 'waitMs'>[],
  floorToken: number,
): Promise<readonly Violation[]> {
  const violations: Violation[] = [];
  for (const request of requests) {
    const outcome = await session.acquire({ ...request, waitMs });
    if (outcome.kind !== 'granted') {
      const detail = outcome.kind === 'unexpected' ? outcome.detail : outcome.kind;
      violations.push(
        violation('stuck', request.key, `the lock is free, but can't be taken: ${detail}`, {}),
      );
      continue;
    }
    const { token } = outcome.held;
    if (token <= floorToken) {
      const detail = `token ${token} was granted after token ${floorToken}`;
      violations.push(violation('token-decreased', request.key, detail, {}));
    }
    await outcome.held.release();
  }
  return violations;
}

function violation(
  rule: string,
  subject: string,
  detail: string,
  fields: Violation['fields'],
): Violation {
  return { rule, subject, detail, fields };
}
