import { describe, expect, it } from 'vitest';
import { MessageKind, type Raft, RaftRole } from './index.ts';
import { newMessage } from './messages.ts';
import { elected, settle, start } from './single-node.test-support.ts';

/** Without the grace period, the timeout of these nodes is 10 to 19 ticks. */
const graceTicks = 50;
const ticksMax = 100;
const seeds = Array.from({ length: 200 }, (_, seed) => seed);
const heartbeat = newMessage(MessageKind.Heartbeat, 2, 1, 1);

/** A follower of node 2. */
function follow(seed = 1): Raft {
  const node = start({ graceTicks }, seed);
  node.step(heartbeat);
  settle(node);
  return node;
}

function pass(node: Raft, ticks: number): void {
  for (let tick = 0; tick < ticks; tick += 1) node.tick();
}

/** Ticks until the node changes its role. */
function countTicks(node: Raft): number {
  const { role } = node;
  let ticks = 0;
  for (; node.role === role && ticks < ticksMax; ticks += 1) node.tick();
  return ticks;
}

/** The shortest and the longest time that a follower waits after these events. */
function measureWaits(happen: (node: Raft) => void): readonly number[] {
  const waits = seeds.map((seed) => {
    const node = follow(seed);
    happen(node);
    return countTicks(node);
  });
  return [Math.min(...waits), Math.max(...waits)];
}

function grantsPreVote(node: Raft): boolean {
  node.step(newMessage(MessageKind.PreVote, 3, 1, 2));
  return settle(node).some(({ reject, to }) => to === 3 && !reject);
}

describe('a follower of a silent leader', () => {
  it('waits longer while the leader is connected', () => {
    expect(measureWaits((node) => node.reportDisconnected(3))).toEqual([60, 69]);
  });

  it('waits longer even if it could not send a message', () => {
    expect(measureWaits((node) => node.reportUnreachable(2))).toEqual([60, 69]);
  });

  it('waits one election timeout once the leader has disconnected', () => {
    expect(measureWaits((node) => node.reportDisconnected(2))).toEqual([10, 19]);
  });

  it('waits longer again after the next message', () => {
    const reconnect = (node: Raft) => {
      node.reportDisconnected(2);
      node.step(heartbeat);
    };
    expect(measureWaits(reconnect)).toEqual([60, 69]);
  });

  it('still waits a random time if the leader disconnects after a long silence', () => {
    const disconnectLate = (node: Raft) => {
      pass(node, 40);
      node.reportDisconnected(2);
    };
    expect(measureWaits(disconnectLate)).toEqual([1, 10]);
  });

  it('waits one election timeout once the leader asks for votes', () => {
    const preVote = newMessage(MessageKind.PreVote, 2, 1, 2);
    expect(measureWaits((node) => node.step(preVote))).toEqual([10, 19]);
  });

  it('ignores a late request for the election that its leader has won', () => {
    const preVote = newMessage(MessageKind.PreVote, 2, 1, 1);
    expect(measureWaits((node) => node.step(preVote))).toEqual([60, 69]);
  });

  it('ignores candidates until the grace period ends', () => {
    const node = follow();
    pass(node, 59);
    expect(grantsPreVote(node)).toBe(false);
    node.tick();
    expect(grantsPreVote(node)).toBe(true);
  });

  it('supports a candidate sooner if the leader has disconnected', () => {
    const node = follow();
    node.reportDisconnected(2);
    pass(node, 10);
    expect(grantsPreVote(node)).toBe(true);
  });
});

describe('a leader of silent followers', () => {
  it.each([
    [[], RaftRole.Leader],
    [[2], RaftRole.Leader],
    [[2, 3], RaftRole.Follower],
  ])('with %j disconnected, is a %s after the election timeout', (disconnected, role) => {
    const node = elected({ graceTicks });
    for (const id of disconnected) node.reportDisconnected(id);
    pass(node, 19);
    expect(node.role).toBe(role);
  });

  it('steps down after the grace period', () => {
    expect(countTicks(elected({ graceTicks })) - countTicks(elected())).toBe(graceTicks);
  });
});
