import { acquire, LockMode } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { requestFrame, TestCluster } from './cluster.test-support.ts';

const three = [1, 2, 3];
const lock = acquire({ sequence: 1, key: 'k', mode: LockMode.Exclusive });

describe('a leader', () => {
  it('transfers the leadership when its disk stalls', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const client = cluster.open(leader);
    leader.holdsWrites = true;
    leader.replica.frame(client.stream, requestFrame(2, [lock]));
    cluster.pass(600);
    expect(leader.notices.map(({ kind }) => kind)).toContain('disk-slow');
    expect(leader.replica.isServing).toBe(false);
    expect(cluster.leader()).not.toBe(leader);
  });

  it.each([
    [1, 700],
    [8, 90],
  ])("doesn't blame its disk for %i pauses of %i ms", (count, pauseMs) => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const client = cluster.open(leader);
    leader.holdsWrites = true;
    leader.replica.frame(client.stream, requestFrame(2, [lock]));
    cluster.settle();
    for (let pause = 0; pause < count; pause += 1) {
      cluster.nowMs += pauseMs;
      cluster.settle();
    }
    expect(leader.notices.map(({ kind }) => kind)).not.toContain('disk-slow');
    expect(leader.replica.isServing).toBe(true);
  });

  it('stays the leader if its disk is as slow as those of its followers', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const client = cluster.open(leader);
    for (const node of cluster.nodes.values()) node.holdsWrites = true;
    leader.replica.frame(client.stream, requestFrame(2, [lock]));
    cluster.pass(2_000);
    expect(leader.notices.map(({ kind }) => kind)).not.toContain('disk-slow');
    expect(leader.replica.isServing).toBe(true);
  });

  it('retries the transfer if the successor missed the first attempt', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const client = cluster.open(leader);
    const successor = [...cluster.nodes.values()].find((node) => node !== leader);
    if (successor === undefined) throw new Error('the cluster has other nodes');
    leader.holdsWrites = true;
    leader.replica.frame(client.stream, requestFrame(2, [lock]));
    cluster.pass(190);
    successor.isCut = true;
    cluster.pass(200);
    successor.isCut = false;
    expect(leader.notices.filter(({ kind }) => kind === 'disk-slow')).toHaveLength(1);
    expect(leader.replica.isServing).toBe(true);
    cluster.pass(600);
    expect(leader.replica.isServing).toBe(false);
  });
});
