/** How long results are stored for retries. All nodes have them in memory. */
import { cancel, LockCode } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { requestFrame, TestCluster, type TestNode } from './cluster.test-support.ts';

/** The result is NotFound, and it is stored. */
const idle = (sequence: number) => cancel({ sequence, acquireSequence: 0 });

function callIdle(cluster: TestCluster, node: TestNode, sessionId: number, sequence: number) {
  const request = { kind: 'operation', sessionId, operation: idle(sequence) } as const;
  return cluster.call(node, request).response();
}

function openMany(cluster: TestCluster, node: TestNode, count: number): void {
  for (let call = 1; call <= count; call += 1) {
    node.replica.call(1_000_000 + call, { kind: 'open', ttlMs: 60_000, clientName: '' });
  }
  cluster.settle();
}

/** Sends `count` operations, 100 at a time, which is the limit of the cluster. */
function streamIdle(cluster: TestCluster, node: TestNode, stream: number, count: number): void {
  for (let done = 0; done < count; done += 100) {
    const operations = Array.from({ length: 100 }, (_, at) => idle(done + at + 1));
    node.replica.frame(stream, requestFrame(done + 2, operations));
    cluster.settle();
  }
}

describe('the results of a session', () => {
  it('are capped by the session count if its calls do not acknowledge them', () => {
    const cluster = new TestCluster([1], 60_000);
    const leader = cluster.leader();
    const { sessionId } = cluster.open(leader, 60_000);
    for (let sequence = 1; sequence <= 150; sequence += 1) {
      callIdle(cluster, leader, sessionId, sequence);
    }
    const { machine } = leader.replica;
    expect(machine.getDiscardableSequence(sessionId, 149)).toBe(1);
    openMany(cluster, leader, 4_000);
    callIdle(cluster, leader, sessionId, 151);
    expect(machine.getDiscardableSequence(sessionId, 100)).toBe(0);
    expect(callIdle(cluster, leader, sessionId, 1)).toMatchObject({
      result: { code: LockCode.SequenceForgotten },
    });
  });

  it('are also deleted if the session only sends unary renewals', () => {
    const cluster = new TestCluster([1], 60_000);
    const leader = cluster.leader();
    const { sessionId, stream } = cluster.open(leader, 60_000);
    streamIdle(cluster, leader, stream, 300);
    openMany(cluster, leader, 4_000);
    cluster.call(leader, { kind: 'renew', sessionId });
    expect(leader.replica.machine.getDiscardableSequence(sessionId, 100)).toBe(0);
  });

  it('are also deleted if the session only sends renewal frames that acknowledge them', () => {
    const cluster = new TestCluster([1, 2, 3], 60_000);
    const leader = cluster.leader();
    const { sessionId, stream } = cluster.open(leader, 60_000);
    streamIdle(cluster, leader, stream, 2_100);
    const kept = () =>
      [...cluster.nodes.values()].map(({ replica }) =>
        replica.machine.getDiscardableSequence(sessionId, 0),
      );
    const renew = (frame: number, acknowledgedSequence: number) => {
      leader.replica.frame(stream, { ...requestFrame(frame, []), acknowledgedSequence });
      cluster.pass(100);
      expect(leader.frames.at(-1)?.frame).toMatchObject({ renewedFrame: frame, results: [] });
    };
    renew(3_000, 0);
    expect(kept()).toEqual([2_100, 2_100, 2_100]);
    renew(3_001, 2_100);
    expect(kept()).toEqual([0, 0, 0]);
    const { lastIndex } = leader.replica.raft.status();
    renew(3_002, 2_100);
    expect(leader.replica.raft.status().lastIndex).toBe(lastIndex);
  });
});
