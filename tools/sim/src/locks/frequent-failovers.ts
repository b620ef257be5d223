/**
 * No leader lasts for a quarter of a session's TTL. The session's client renews it once, and then
 * dies. The session must expire, but not before its TTL has passed since that renewal.
 */
import type { CallRequest, CallResponse } from '@windlass/lock-replica';
import { mustHold, type World } from '../world/world.ts';
import type { LockCluster } from './cluster.ts';
import type { Connections } from './connections.ts';

const ttlMs = 3_000;
/** The clocks of the nodes may be this much too fast, as the library assumes. */
const clockDriftMs = ttlMs * 0.01;
const leadershipMinMs = 300;
const leadershipMaxMs = 700;
/** So many leaders log a part of the TTL before the renewal. */
const leadersBeforeRenewal = 2;
/** Leaders log most of their time. Between regions, their last checkpoints can be lost. */
const servedMaxMs = 3 * ttlMs;
const stepMs = 20;
/** Enough for a few elections. */
const responseMaxMs = 10_000;

const invariant = '7: a silent session expires during frequent failovers, and never early';

type Deps = {
  readonly world: World;
  readonly cluster: LockCluster;
  readonly connections: Connections;
  /** The endpoint of the session's client. */
  readonly endpoint: number;
};

export async function mustExpireDuringFailovers(deps: Deps): Promise<void> {
  const { scheduler, trace } = deps.world;
  const random = deps.world.random.child('frequent failovers');
  const drawLeadershipMs = () => random.integer(leadershipMinMs, leadershipMaxMs);
  trace.add('leaders change often');
  const opened = await callLeader(deps, { kind: 'open', ttlMs, clientName: 'dies' }, 'opened');
  const { sessionId } = opened.response;
  for (let leaders = 0; leaders < leadersBeforeRenewal; leaders += 1) {
    await scheduler.passUntil(scheduler.nowMs + drawLeadershipMs());
    findLeader(deps)?.handOver();
  }
  await scheduler.passUntil(scheduler.nowMs + leadershipMinMs);
  const { sentMs } = await callLeader(deps, { kind: 'renew', sessionId }, 'renewed');

  const endMs = scheduler.nowMs + servedMaxMs + responseMaxMs;
  // Each failover delays the expiry, which could hide an early one. So half of the runs have only
  // one failover after the renewal.
  const keepsFailingOver = random.chance(0.5);
  let servedMs = 0;
  let handOverAtServedMs = 0;
  while (hasSession(deps, sessionId)) {
    const isInTime = servedMs < servedMaxMs && scheduler.nowMs < endMs;
    mustHold(isInTime, invariant, () => `it is alive after leaders have served for ${servedMs} ms`);
    const leader = findLeader(deps);
    if (leader !== undefined) servedMs += stepMs;
    if (leader !== undefined && servedMs >= handOverAtServedMs) {
      leader.handOver();
      handOverAtServedMs = keepsFailingOver ? servedMs + drawLeadershipMs() : Infinity;
    }
    await scheduler.passUntil(scheduler.nowMs + stepMs);
  }
  const livedMs = scheduler.nowMs - sentMs;
  mustHold(livedMs >= ttlMs - clockDriftMs, invariant, () => `it expired after ${livedMs} ms`);
}

function findLeader({ cluster }: Deps) {
  return cluster.members.find(({ replica }) => replica?.isServing === true);
}

/** As seen by the node that has applied the most. */
function hasSession({ cluster }: Deps, sessionId: number): boolean {
  const machines = cluster.members.flatMap(({ replica }) => replica?.machine ?? []);
  const [newest] = machines.toSorted((left, right) => right.appliedIndex - left.appliedIndex);
  return newest?.session(sessionId) !== null;
}

/** Repeats a call until it gets the expected response. Also returns when that call was sent. */
async function callLeader<Kind extends CallResponse['kind']>(
  deps: Deps,
  request: CallRequest,
  expected: Kind,
): Promise<{ response: Extract<CallResponse, { kind: Kind }>; sentMs: number }> {
  const { connections, endpoint, world } = deps;
  const { scheduler } = world;
  const endMs = scheduler.nowMs + responseMaxMs;
  const passStep = () => {
    mustHold(scheduler.nowMs < endMs, invariant, () => `the session was not ${expected}`);
    return scheduler.passUntil(scheduler.nowMs + stepMs);
  };
  const isExpected = (each: CallResponse): each is Extract<CallResponse, { kind: Kind }> =>
    each.kind === expected;
  for (;;) {
    await passStep();
    const leader = findLeader(deps);
    if (leader === undefined) continue;
    const sentMs = scheduler.nowMs;
    const responses: CallResponse[] = [];
    connections.call(endpoint, leader.ordinal, request, (response) => responses.push(response));
    while (responses.length === 0) await passStep();
    const response = responses.find(isExpected);
    if (response !== undefined) return { response, sentMs };
  }
}
