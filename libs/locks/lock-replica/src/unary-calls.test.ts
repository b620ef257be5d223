/** Unary calls, from clients without a stream. */
import { acquire, close, LockCode, LockMode } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { requestFrame, TestCluster, waitForever } from './cluster.test-support.ts';

const three = [1, 2, 3];

function lock(sequence: number, waitMs: number = waitForever, key = 'k') {
  return acquire({ sequence, key, mode: LockMode.Exclusive, waitMs });
}

describe('a unary call', () => {
  it('opens a session, waits for a lock, and returns when it is granted', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const opened = cluster.call(leader, { kind: 'open', ttlMs: 60_000, clientName: 'curl' });
    const response = opened.response();
    if (response.kind !== 'opened') throw new Error('not opened');
    const { sessionId } = response;
    const holder = cluster.open(leader);
    leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
    cluster.settle();
    const waiting = cluster.call(leader, { kind: 'operation', sessionId, operation: lock(1) });
    expect(() => waiting.response()).toThrow('waits');
    cluster.pass(1_100);
    expect(waiting.response()).toMatchObject({ kind: 'result', result: { code: LockCode.Ok } });
  });

  it('that names an invalid member returns an error with that name', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const member = { id: 2, name: 'node-2', address: 'node-2:9090' };
    for (const [request, message] of [
      [{ kind: 'transfer', to: 9 }, "id: 9 isn't a voter"],
      [{ kind: 'remove-member', id: 9 }, "id: 9 isn't a member"],
      [{ kind: 'add-member', member, machineVersionMax: 99 }, 'id: 2 is already a member'],
    ] as const) {
      const rejected = { kind: 'rejected', code: LockCode.Invalid };
      const response = cluster.call(leader, request).response();
      expect(response).toMatchObject({ ...rejected, message: expect.stringContaining(message) });
    }
  });

  it('that waits returns an error when its session expires or is closed', () => {
    const cluster = new TestCluster(three, 60_000);
    const leader = cluster.leader();
    const holder = cluster.open(leader, 60_000);
    leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
    cluster.settle();
    const waits = (ttlMs: number) => {
      const opened = cluster.call(leader, { kind: 'open', ttlMs, clientName: 'curl' }).response();
      if (opened.kind !== 'opened') throw new Error('not opened');
      const { sessionId } = opened;
      const operation = lock(7);
      return { sessionId, call: cluster.call(leader, { kind: 'operation', sessionId, operation }) };
    };
    const silent = waits(1_000);
    const closed = waits(60_000);
    cluster.pass(1_200);
    const { sessionId } = closed;
    cluster.call(leader, { kind: 'operation', sessionId, operation: close({ sequence: 8 }) });
    expect(leader.replica.machine.counts()).toMatchObject({ sessions: 1, waiters: 0 });
    for (const { call } of [silent, closed]) {
      expect(call.response()).toMatchObject({ kind: 'rejected', code: LockCode.SessionExpired });
    }
  });

  it('that is cancelled before its node serves clients is never carried out', () => {
    const cluster = new TestCluster(three, 60_000);
    const leader = cluster.leader();
    const { sessionId } = cluster.open(leader, 60_000);
    const [successor] = [...cluster.nodes.values()].filter((node) => node !== leader);
    if (successor === undefined) throw new Error('the cluster has other nodes');
    successor.holdsWrites = true;
    leader.replica.handOver();
    cluster.settle();
    const early = cluster.call(successor, { kind: 'operation', sessionId, operation: lock(7) });
    successor.replica.cancelCall(early.id);
    successor.holdsWrites = false;
    cluster.pass(50);
    expect(successor.replica.isServing).toBe(true);
    expect(successor.replica.machine.counts()).toMatchObject({ sessions: 1, locks: 0 });
  });

  it("that renews a session doesn't report an expiry if only the quorum was slow", () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const opened = cluster.call(leader, { kind: 'open', ttlMs: 300, clientName: '' }).response();
    if (opened.kind !== 'opened') throw new Error('not opened');
    const { sessionId } = opened;
    for (const node of cluster.nodes.values()) node.isCut = node !== leader;
    const renewal = cluster.call(leader, { kind: 'renew', sessionId });
    // Longer than a quarter of the TTL, but short enough that the leader doesn't step down.
    cluster.pass(90);
    for (const node of cluster.nodes.values()) node.isCut = false;
    cluster.pass(60);
    expect(leader.replica.machine.session(sessionId)).not.toBeNull();
    expect(renewal.response()).toMatchObject({ kind: 'rejected', code: LockCode.Unavailable });
    const again = cluster.call(leader, { kind: 'renew', sessionId });
    expect(again.response()).toMatchObject({ kind: 'renewed' });
  });

  it('that renews is not confirmed once expiry is proposed, even after stale silence', () => {
    const cluster = new TestCluster([1]);
    const leader = cluster.leader();
    const opened = cluster.call(leader, { kind: 'open', ttlMs: 1_000, clientName: '' }).response();
    if (opened.kind !== 'opened') throw new Error('not opened');
    const { sessionId } = opened;
    const writeOne = () => {
      leader.holdsWrites = false;
      leader.turn(cluster.nowMs);
      leader.holdsWrites = true;
      cluster.settle();
    };
    cluster.pass(300);
    leader.holdsWrites = true;
    const heard = cluster.call(leader, { kind: 'renew', sessionId });
    // The disk needs almost a full TTL to log the renewal, and then the later checkpoints.
    cluster.pass(800);
    writeOne();
    expect(heard.response()).toMatchObject({ kind: 'renewed' });
    cluster.pass(250);
    writeOne();
    const late = cluster.call(leader, { kind: 'renew', sessionId });
    leader.holdsWrites = false;
    cluster.settle();
    expect(leader.replica.machine.session(sessionId)).toBeNull();
    expect(late.response()).toMatchObject({ kind: 'rejected' });
  });

  it('that renews while its leader is blocked restarts the full TTL', () => {
    const cluster = new TestCluster([1]);
    const leader = cluster.leader();
    const { sessionId } = cluster.open(leader, 1_000);
    // Too short to count as a pause. The node reads its sockets before the next turn.
    cluster.nowMs += 140;
    const renewal = cluster.call(leader, { kind: 'renew', sessionId });
    expect(renewal.response()).toMatchObject({ kind: 'renewed' });
    cluster.pass(990);
    expect(leader.replica.machine.session(sessionId)).not.toBeNull();
    cluster.pass(50);
    expect(leader.replica.machine.session(sessionId)).toBeNull();
  });

  it('gets its grant again, even if sequences have large gaps, like timestamps', () => {
    const cluster = new TestCluster([1], 60_000);
    const leader = cluster.leader();
    const { sessionId } = cluster.open(leader, 60_000);
    const take = (sequence: number, key: string) => {
      const operation = lock(sequence, 0, key);
      return cluster.call(leader, { kind: 'operation', sessionId, operation }).response();
    };
    const first = take(1_000, 'first');
    expect(first).toMatchObject({ kind: 'result', result: { code: LockCode.Ok } });
    take(1_000_000, 'second');
    expect(take(1_000, 'first')).toEqual(first);
    // Sent before the second one, but delayed.
    expect(take(2_000, 'third')).toMatchObject({ result: { code: LockCode.Cancelled } });
  });

  it('that was replaced by its own late retry can be retried, and gets the grant', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const holder = cluster.open(leader);
    leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
    cluster.settle();
    const opened = cluster.call(leader, { kind: 'open', ttlMs: 60_000, clientName: '' }).response();
    if (opened.kind !== 'opened') throw new Error('not opened');
    const { sessionId } = opened;
    const wait = { kind: 'operation', sessionId, operation: lock(7) } as const;
    const awaited = cluster.call(leader, wait);
    cluster.call(leader, wait);
    expect(awaited.response()).toMatchObject({ kind: 'rejected', code: LockCode.Unavailable });
    const again = cluster.call(leader, wait);
    cluster.pass(1_100);
    expect(again.response()).toMatchObject({ kind: 'result', result: { code: LockCode.Ok } });
  });

  it('that is cancelled, retried and cancelled again has a full grace period each time', () => {
    const cluster = new TestCluster(three, 60_000);
    const leader = cluster.leader();
    const holder = cluster.open(leader, 60_000);
    leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
    cluster.settle();
    const opened = cluster.call(leader, { kind: 'open', ttlMs: 60_000, clientName: '' }).response();
    if (opened.kind !== 'opened') throw new Error('not opened');
    const { sessionId } = opened;
    const wait = { kind: 'operation', sessionId, operation: lock(7) } as const;
    leader.replica.cancelCall(cluster.call(leader, wait).id);
    cluster.pass(4_000);
    leader.replica.cancelCall(cluster.call(leader, wait).id);
    cluster.pass(4_900);
    expect(leader.replica.machine.counts().waiters).toBe(1);
    cluster.pass(200);
    expect(leader.replica.machine.counts().waiters).toBe(0);
  });

  it('that is cancelled gets a full grace period, even if the session grace ends first', () => {
    const cluster = new TestCluster([1], 60_000);
    const leader = cluster.leader();
    const holder = cluster.open(leader, 60_000);
    leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
    const { sessionId, stream } = cluster.open(leader, 60_000);
    leader.replica.disconnect(stream);
    const wait = { kind: 'operation', sessionId, operation: lock(7) } as const;
    const { id } = cluster.call(leader, wait);
    cluster.pass(4_000);
    leader.replica.cancelCall(id);
    cluster.pass(4_900);
    expect(leader.replica.machine.counts().waiters).toBe(1);
    cluster.pass(200);
    expect(leader.replica.machine.counts().waiters).toBe(0);
  });

  it('that is not yet in the log survives when the other waits of its session end', () => {
    const cluster = new TestCluster([1], 60_000);
    const leader = cluster.leader();
    const holder = cluster.open(leader, 60_000);
    leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
    const { sessionId, stream } = cluster.open(leader, 60_000);
    leader.replica.frame(stream, requestFrame(2, [lock(6), lock(7)]));
    cluster.settle();
    leader.replica.disconnect(stream);
    cluster.pass(4_950);
    leader.holdsWrites = true;
    cluster.call(leader, { kind: 'operation', sessionId, operation: lock(8) });
    cluster.pass(100);
    leader.holdsWrites = false;
    cluster.settle();
    expect(leader.replica.machine.listWaits(sessionId)).toEqual([8]);
  });

  it('does not keep alive other waits of its session that are not retried on failover', () => {
    const cluster = new TestCluster(three, 60_000);
    const first = cluster.leader();
    const holder = cluster.open(first, 60_000);
    first.replica.frame(holder.stream, requestFrame(2, [lock(1), lock(2, 0, 'other')]));
    cluster.settle();
    const opened = cluster.call(first, { kind: 'open', ttlMs: 60_000, clientName: '' }).response();
    if (opened.kind !== 'opened') throw new Error('not opened');
    const { sessionId } = opened;
    const wait = { kind: 'operation', sessionId, operation: lock(7) } as const;
    cluster.call(first, wait);
    cluster.call(first, { ...wait, operation: lock(8, waitForever, 'other') });
    expect(first.replica.machine.counts().waiters).toBe(2);
    first.isCut = true;
    const second = cluster.leader();
    cluster.call(second, wait);
    cluster.pass(4_000);
    expect(second.replica.machine.counts().waiters).toBe(2);
    cluster.pass(1_500);
    expect(second.replica.machine.get('k')?.waiterCount).toBe(1);
    expect(second.replica.machine.get('other')?.waiterCount).toBe(0);
  });

  it("returns the leader's address if the node isn't the leader", () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    cluster.pass(100);
    const other = [...cluster.nodes.values()].find((node) => node !== leader);
    if (other === undefined) throw new Error('no other node');
    const rejected = cluster.call(other, { kind: 'get', key: 'k' });
    expect(rejected.response()).toMatchObject({
      kind: 'rejected',
      code: LockCode.NotLeader,
      leaderAddress: expect.stringMatching(/^node-[123]:9090$/),
    });
  });
});
