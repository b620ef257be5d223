/** A leader that is disconnected in one direction, or in both. The cluster continues without it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { GrpcError } from '@windlass/grpc';
import { createLockClient } from '@windlass/lock-client';
import { eventually, type LockmgrNode } from '@windlass/testkit';
import { afterAll, describe, expect, it } from 'vitest';
import { linkHeartbeat } from './peers/peer-link.ts';
import { runUnderFaults } from './testing/fault-run.ts';
import { networkFaults } from './testing/network-faults.ts';
import { type OneWayNetwork, openNetwork } from './testing/one-way-network.ts';
import { patiently, testCluster, withRetries } from './testing/test-cluster.ts';

const deadlineMs = 5_000;
const network = openNetwork();
// Registered first, so it runs after the nodes have exited.
afterAll(async () => (await network).close());
const { cleanUp, connect, cluster } = testCluster(async () => ({
  nodeEnv: (await network).getEnv,
}));

type Cut = (cuts: OneWayNetwork, leader: LockmgrNode, follower: LockmgrNode) => void;

const blockInbound: Cut = (cuts, leader, follower) => cuts.cut(follower, leader);
const blockOutbound: Cut = (cuts, leader, follower) => cuts.cut(leader, follower);
const isolate: Cut = (cuts, leader, follower) => {
  blockInbound(cuts, leader, follower);
  blockOutbound(cuts, leader, follower);
};

describe('a partitioned leader', () => {
  it.each([
    ['cannot receive', blockInbound],
    ['cannot send', blockOutbound],
    ['is isolated', isolate],
  ])('that %s is replaced, stops granting, and ends up as a follower', async (_name, cut) => {
    const cuts = await network;
    cleanUp(cuts.heal);
    const { leader, followers } = await cluster().roles();
    const addresses = followers.map(({ address }) => address);
    const client = createLockClient({ addresses });
    cleanUp(client.close);
    const before = await client.acquire('before');

    for (const follower of followers) cut(cuts, leader, follower);
    const other = createLockClient({ addresses });
    cleanUp(other.close);
    const during = await other.acquire('during');
    expect(during.token).toBeGreaterThan(before.token);
    const isValid = await withRetries(() => client.validate('before', before.token));
    expect(isValid).toBe(true);
    // It must time out or return the current holder. Its stale state shows the lock as free.
    const tokens = await tokensAt(leader, 'during');
    expect([null, [BigInt(during.token)]]).toContainEqual(tokens);
    const successor = await newLeader(followers);
    // By then, it has noticed that it is no longer the leader.
    await eventually(async () => expect(await leader.leads()).toBe(false), patiently);

    cuts.heal();
    await eventually(async () => {
      const status = await connect(leader.address).operators.status({}, { deadlineMs });
      const there = await connect(successor.address).operators.status({}, { deadlineMs });
      expect(status.leaderId).toBe(there.leaderId);
      expect(status.appliedIndex).toBe(there.appliedIndex);
    }, patiently);
    expect(await before.release()).toEqual({ lost: false });
    expect(await during.release()).toEqual({ lost: false });
  });

  it('that receives nothing from one follower stays the leader', async () => {
    const cuts = await network;
    cleanUp(cuts.heal);
    // Retried, because a busy machine can cause an election. If the follower disrupted the leader,
    // there would be an election every second.
    await eventually(async () => {
      cuts.heal();
      const { leader, followers } = await cluster().roles();
      const { operators } = connect(leader.address);
      const { term } = await operators.status({}, { deadlineMs });
      cuts.cut(followers[0], leader);
      await using client = createLockClient({ addresses: cluster().addresses });
      await using _lock = await client.acquire('still');
      // Enough time for several elections.
      await sleep(1_000);
      expect(await operators.status({}, { deadlineMs })).toMatchObject({ term, role: 'leader' });
    }, patiently);
  });
});

it("a node that can't connect to a peer uses the peer's latest connection", async () => {
  const cuts = await network;
  cleanUp(cuts.heal);
  const { leader, followers } = await cluster().roles();
  const [follower, other] = followers;
  // The follower replaces a new stream during a cut. Its first messages arrive after its successor's.
  cuts.refuse(follower, leader);
  cuts.heal();
  await sleep(linkHeartbeat.intervalMs);
  for (const each of followers) cuts.cut(each, leader);
  await sleep(1.5 * linkHeartbeat.timeoutMs);
  await cuts.healNewestFirst();

  cuts.refuse(leader, follower);
  cleanUp(other.start);
  // From now on, there is no majority without that follower.
  await other.kill();
  await using client = createLockClient({ addresses: [leader.address, follower.address] });
  await using lock = await client.acquire('by the other way');
  const isValid = await withRetries(() => client.validate('by the other way', lock.token));
  expect(isValid).toBe(true);
});

describe('the history of clients', () => {
  it('is linearizable while connections between nodes are cut in one or both directions', async () => {
    const faults = networkFaults(cluster(), await network);
    const { addresses } = cluster();
    const run = await runUnderFaults({ addresses, faults, seed: 2, durationMs: 10_000 });
    expect(run.problem).toBeNull();
    expect(run.faults).not.toEqual([]);
  });
});

/** Tokens of a lock's holders according to this node; null if the call fails. */
async function tokensAt({ address }: LockmgrNode, key: string): Promise<readonly bigint[] | null> {
  try {
    const { lock } = await connect(address).locks.get({ key }, { deadlineMs: 500 });
    return lock?.holders.map(({ token }) => token) ?? [];
  } catch (error) {
    if (error instanceof GrpcError) return null;
    throw error;
  }
}

function newLeader(nodes: readonly LockmgrNode[]): Promise<LockmgrNode> {
  return eventually(async () => {
    for (const node of nodes) if (await node.leads()) return node;
    throw new Error('none of them leads');
  }, patiently);
}
