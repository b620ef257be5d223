/**
 * Decides which clients should open a new connection, for which the Service picks a node again.
 *
 * - A node that can't serve anything sends all clients away.
 * - A follower sends busy clients away, because forwarding halves their rate. The leader keeps its
 *   clients, so busy clients end up there. See ADR 0103.
 */
import type { ArrivingCall } from '@windlass/grpc';
import { LockScope } from '@windlass/lock-wire';
import type { LockService } from '@windlass/proto/lock/v1';

/** Longer than an election: making all clients reconnect would only delay it. */
const leaderlessMsMax = 1_000;

/**
 * A connection is busy after this many calls within the window. A client that only renews a session
 * makes fewer. A client that can't reach the leader pays for one new connection per this many calls.
 */
const busyCalls = 50;
const busyWindowMs = 60_000;

/** All concurrent calls of a client wait for its new connection, so that must not happen often. */
const stayMsMin = 1_000;

/**
 * The unary calls of a session, which clients retry by contract. Reads don't count: the API and the
 * client library send those too, without gRPC's own retries.
 */
const countedMethods: ReadonlySet<string> = new Set<keyof typeof LockService.method>([
  'openSession',
  'renewSession',
  'closeSession',
  'acquire',
  'tryAcquire',
  'release',
  'campaign',
  'proclaim',
  'resign',
]);

/** Of this node in its Raft group. */
export type Position = 'leader' | 'follower' | 'leaderless' | 'no member';

type SteeringDeps = {
  /** host:port of this node alone, as the other nodes know it. */
  readonly address: string;
  readonly getPosition: () => Position;
  readonly monotonicMs: () => number;
  readonly scope: LockScope;
};

/** The returned function must see each call of a client. It is true if the client should reconnect. */
export function createSteering(deps: SteeringDeps): (call: ArrivingCall) => boolean {
  const { address, getPosition, monotonicMs, scope } = deps;
  const windows = new WeakMap<object, { readonly sinceMs: number; calls: number }>();
  let leaderlessSinceMs: number | null = null;

  /** The global leader may be in another region. And this node's own address only leads here. */
  function mayReachLeader({ authority }: ArrivingCall): boolean {
    return scope === LockScope.Regional && authority !== address;
  }

  /** Counts the call, and returns whether its connection is busy. */
  function count({ connection }: ArrivingCall): boolean {
    const nowMs = monotonicMs();
    let window = windows.get(connection);
    if (window === undefined || nowMs - window.sinceMs > busyWindowMs) {
      window = { sinceMs: nowMs, calls: 0 };
      windows.set(connection, window);
    }
    window.calls += 1;
    return window.calls >= busyCalls && nowMs - window.sinceMs >= stayMsMin;
  }

  return (call) => {
    const position = getPosition();
    if (position === 'no member') return true;
    if (position === 'leaderless') {
      leaderlessSinceMs ??= monotonicMs();
      return monotonicMs() - leaderlessSinceMs >= leaderlessMsMax;
    }
    leaderlessSinceMs = null;
    if (position === 'leader') return false;
    return countedMethods.has(call.method) && mayReachLeader(call) && count(call);
  };
}
