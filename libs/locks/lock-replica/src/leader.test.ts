/** What clients are told when their streams break at a bad moment. */
import { defaultLimits, versionTable } from '@windlass/lock-machine';
import { acquire, type Hold, LockCode, LockMode } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { requestFrame, TestCluster, type TestNode, waitForever } from './cluster.test-support.ts';

const three = [1, 2, 3];
const forceRelease = {
  kind: 'force-release',
  key: 'taken',
  token: 0,
  actor: 'operator',
  reason: 'test',
} as const;

function lock(sequence: number, key: string) {
  return acquire({ sequence, key, mode: LockMode.Exclusive, waitMs: waitForever });
}

/** A session that holds two locks. */
function holding() {
  const cluster = new TestCluster(three, 60_000);
  const leader = cluster.leader();
  const holder = cluster.open(leader, 60_000);
  leader.replica.frame(holder.stream, requestFrame(2, [lock(1, 'taken'), lock(2, 'kept')]));
  cluster.settle();
  const held = ['taken', 'kept'].map((key): Hold => {
    return { key, token: leader.replica.machine.get(key)?.holders[0]?.token ?? 0 };
  });
  return { cluster, leader, holder, held };
}

function resume(cluster: TestCluster, node: TestNode, sessionId: number): number {
  const stream = cluster.connect(node);
  node.replica.frame(stream, requestFrame(1, [], { sessionId, ttlMs: 0, clientName: '' }));
  cluster.settle();
  return stream;
}

function revocations(node: TestNode, stream: number) {
  return node.frames
    .filter((sent) => sent.stream === stream)
    .flatMap(({ frame }) => frame.revocations);
}

describe('a client that checks its holds', () => {
  it('gets only the revocations that it missed', () => {
    const { cluster, held, holder, leader } = holding();
    leader.replica.disconnect(holder.stream);
    cluster.call(leader, forceRelease);
    const again = resume(cluster, leader, holder.sessionId);
    expect(revocations(leader, again)).toEqual([]);
    leader.replica.frame(again, { ...requestFrame(2, []), held });
    cluster.settle();
    const [taken] = held;
    expect(revocations(leader, again)).toEqual([{ ...taken, code: LockCode.ForceReleased }]);
    expect(leader.frames.at(-1)?.frame.renewedFrame).toBe(2);
  });

  it('gets the revocations from the next leader if the previous one crashed', () => {
    const { cluster, held, holder, leader } = holding();
    cluster.call(leader, forceRelease);
    leader.isCut = true;
    const next = cluster.leader();
    const again = resume(cluster, next, holder.sessionId);
    next.replica.frame(again, { ...requestFrame(2, []), held });
    cluster.settle();
    expect(revocations(next, again)).toMatchObject([{ key: 'taken' }]);
  });

  it('gets no revocations from a deposed leader, which may not know its grants', () => {
    const { cluster, holder, leader } = holding();
    leader.isCut = true;
    leader.replica.frame(holder.stream, {
      ...requestFrame(3, []),
      held: [{ key: 'granted elsewhere', token: 99 }],
    });
    cluster.pass(1_000);
    expect(leader.replica.isServing).toBe(false);
    expect(revocations(leader, holder.stream)).toEqual([]);
  });
});

describe('a session whose stream ends before it is open', () => {
  it('is closed immediately, with the locks from its first frame', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    for (const node of cluster.nodes.values()) node.holdsWrites = node !== leader;
    const stream = cluster.connect(leader);
    const hello = { sessionId: 0, ttlMs: 300_000, clientName: '' };
    leader.replica.frame(stream, requestFrame(1, [lock(1, 'k')], hello));
    cluster.settle();
    leader.replica.disconnect(stream);
    for (const node of cluster.nodes.values()) node.holdsWrites = false;
    cluster.pass(100);
    expect(leader.replica.machine.counts()).toMatchObject({ sessions: 0, locks: 0 });
    expect(leader.replica.machine.counts().lastToken).toBe(1);
  });
});

describe('a client that reaches a limit', () => {
  it('is told which limit it is, and which setting controls it', () => {
    const limits = { ...defaultLimits, sessionsMax: 1, holdsPerSessionMax: 1 };
    const cluster = new TestCluster([1], 60_000, versionTable, limits);
    const leader = cluster.leader();
    const { stream } = cluster.open(leader, 60_000);
    leader.replica.frame(stream, requestFrame(2, [lock(1, 'a'), lock(2, 'b')]));
    cluster.settle();
    const rejected = leader.frames.flatMap(({ frame }) => frame.results).at(-1);
    expect(rejected?.message).toMatch(/^holdsPerSessionMax: .*LOCK_HOLDS_PER_SESSION_MAX/);
    const { response } = cluster.call(leader, { kind: 'open', ttlMs: 1_000, clientName: '' });
    const message = expect.stringMatching(/^sessionsMax: .*LOCK_SESSIONS_MAX/);
    expect(response()).toMatchObject({ kind: 'rejected', message });
  });
});

describe('a session that is about to be opened', () => {
  it('can send more frames before its welcome, even with slow disks', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    for (const node of cluster.nodes.values()) node.holdsWrites = node !== leader;
    const stream = cluster.connect(leader);
    const hello = { sessionId: 0, ttlMs: 1_000, clientName: '' };
    leader.replica.frame(stream, requestFrame(1, [], hello));
    cluster.settle();
    leader.replica.frame(stream, requestFrame(2, []));
    cluster.pass(50);
    for (const node of cluster.nodes.values()) node.holdsWrites = false;
    cluster.pass(50);
    expect(leader.ends).toEqual([]);
    expect(leader.frames.some(({ frame }) => frame.welcome !== null)).toBe(true);
  });
});
