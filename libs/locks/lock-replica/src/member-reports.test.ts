import { describe, expect, it } from 'vitest';
import { TestCluster } from './cluster.test-support.ts';

const three = [1, 2, 3];

function addressesIn(members: readonly { readonly address: string }[]): readonly string[] {
  return members.map(({ address }) => address);
}

describe('a member that reports a new address', () => {
  it('is contacted there at once, and by all nodes after the leader has logged it', () => {
    const cluster = new TestCluster(three);
    const { replica } = cluster.leader();
    const [moved = 0, other = 0] = three.filter((id) => id !== replica.raft.status().id);
    replica.setMemberAddress(moved, 'elsewhere:1');
    expect(addressesIn(replica.members)).toContain('elsewhere:1');
    expect(addressesIn(replica.configuration.members)).not.toContain('elsewhere:1');
    cluster.pass(500);
    const { configuration } = cluster.nodes.get(other)?.replica ?? replica;
    expect(configuration.members.find(({ id }) => id === moved)?.address).toBe('elsewhere:1');
    expect(configuration.voters).toEqual(three);
  });

  it('can be the leader itself', () => {
    const cluster = new TestCluster([1]);
    const { replica } = cluster.leader();
    replica.setMemberAddress(1, 'elsewhere:1');
    cluster.pass(500);
    expect(replica.leaderAddress).toBe('elsewhere:1');
  });

  it("isn't moved back by a node that only knows an earlier address", () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const [moved = 0, other = 0] = three.filter((id) => id !== leader.replica.raft.status().id);
    for (const id of three) cluster.nodes.get(id)?.replica.setMemberAddress(moved, 'elsewhere:1');
    cluster.pass(500);
    leader.replica.setMemberAddress(moved, 'elsewhere:2');
    cluster.pass(500);
    leader.isCut = true;
    cluster.pass(1_000);
    const next = cluster.nodes.get(other)?.replica;
    expect(addressesIn(next?.members ?? [])).toContain('elsewhere:2');
    expect(addressesIn(next?.configuration.members ?? [])).toContain('elsewhere:2');
  });
});
