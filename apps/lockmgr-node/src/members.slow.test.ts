/** Changes of members and leaders in a running cluster, and rolling restarts. */
import { readFile } from 'node:fs/promises';
import { required } from '@windlass/base';
import { useLocks } from '@windlass/lock-client/testing';
import { eventually } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import { rollingRestart } from './testing/process-faults.ts';
import { patiently, testCluster } from './testing/test-cluster.ts';

const deadlineMs = 5_000;
const { cleanUp, connect, cluster } = testCluster();

/** The current leader. It is called directly, because nodes don't forward operators' calls here. */
async function atLeader() {
  const { operators } = connect((await cluster().leader()).address);
  const { members } = await operators.status({}, { deadlineMs });
  return { operators, members };
}

describe('a running cluster', () => {
  it('adds a node, then removes it again', async () => {
    const { name, address, leads } = await cluster().launchExtra();
    /** The new node can win an election, but `atLeader` only knows the first three. */
    const atOldLeader = async () => {
      if (await leads()) await connect(address).operators.transferLeadership({}, { deadlineMs });
      return atLeader();
    };
    // It forwards calls to the leader before it is a member.
    await eventually(async () => {
      const { locks, operators } = connect(address);
      await locks.get({ key: 'a' }, { deadlineMs });
      const status = await operators.status({ withLeader: true }, { deadlineMs });
      expect(status).toMatchObject({ role: 'forming', leader: { role: 'leader' } });
    }, patiently);
    const add = async () =>
      (await atOldLeader()).operators.addMember({ name, address }, { deadlineMs });
    await eventually(add, patiently);
    await eventually(async () => {
      const { members } = await atOldLeader();
      expect(members.map(({ role }) => role)).toEqual([1, 1, 1, 1]);
    }, patiently);
    // The call can be retried.
    await eventually(add, patiently);
    // The new node learns this a moment later.
    await eventually(async () => {
      const added = await connect(address).operators.status({}, { deadlineMs });
      expect(['follower', 'leader']).toContain(added.role);
    }, patiently);
    const matches: bigint[] = [];
    await eventually(async () => {
      const { members, operators } = await atOldLeader();
      if (!members.some((member) => member.name === name)) return;
      const removed = await operators.removeMember({ name }, { deadlineMs });
      expect(removed.members.map((member) => member.name)).not.toContain(name);
      expect(removed.members).toHaveLength(3);
      matches.push(...removed.members.map(({ matchIndex }) => matchIndex));
    }, patiently);
    expect(matches).not.toContain(0n);
    await eventually(async () => expect((await atLeader()).members).toHaveLength(3), patiently);
  });

  it('forwards calls from operators on the same machine', async () => {
    // Retried, because the leadership can move on a busy machine.
    await eventually(async () => {
      const { followers } = await cluster().roles();
      const { operators } = connect(followers[0].address);
      const before = await operators.status({}, { deadlineMs });
      const after = await operators.transferLeadership({}, { deadlineMs });
      expect(after.leaderId).not.toBe(before.leaderId);
    }, patiently);
  });

  it('fails no client operation during a rolling restart', async () => {
    const users = useLocks({ addresses: cluster().addresses });
    cleanUp(users.stop);
    await users.waitForProgress();
    await rollingRestart(cluster(), users.waitForProgress);
    await expect(users.stop()).resolves.toBeUndefined();
  });
});

it('a leader that shuts down transfers the leadership to a responsive node', async () => {
  // Retried, because the other node may be too busy to take over within a second.
  await eventually(async () => expect(await transfersToHealthyNode()).toBe(true), patiently);
});

/** Stops the leader while its first follower is frozen. False if no node took over in time. */
async function transfersToHealthyNode(): Promise<boolean> {
  const leader = await cluster().leader();
  const { members } = await connect(leader.address).operators.status({}, { deadlineMs });
  // Sorted by ID. If two nodes are equally up to date, the leader picks the first one.
  const first = required(
    members.find(({ address }) => address !== leader.address),
    'a follower',
  );
  const frozen = required(
    cluster().nodes.find(({ address }) => address === first.address),
    'its process',
  );
  const before = (await readFile(leader.logFile)).length;
  await frozen.pause();
  await leader.stop();
  await frozen.resume();
  const log = (await readFile(leader.logFile)).subarray(before).toString();
  await leader.start();
  return log.includes('leadership_lost');
}

// Must be the last test, because the node that it adds stays, and is the leader.
it('a member that was offline catches up, even if the leader joined in the meantime', async () => {
  const offline = required(
    cluster().nodes.find((node) => node.name !== 'lockmgr-0'),
    'a node',
  );
  await offline.stop();
  const joined = await cluster().launchExtra();
  const { address, name } = joined;
  await eventually(async () => {
    if (await joined.leads()) return;
    const { operators } = connect((await cluster().leader()).address);
    const { members } = await operators.status({}, { deadlineMs });
    const member = members.find((each) => each.name === name);
    if (member === undefined) await operators.addMember({ name, address }, { deadlineMs });
    else await operators.transferLeadership({ id: member.id }, { deadlineMs });
    expect(await joined.leads()).toBe(true);
  }, patiently);
  await offline.launch();
  await eventually(async () => {
    const { members } = await connect(offline.address).operators.status({}, { deadlineMs });
    expect(members.map((member) => member.name)).toContain(name);
  }, patiently);
});
