import { acquire, close, LockCode, LockMode, release } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { requestFrame, TestCluster, type TestNode, waitForever } from './cluster.test-support.ts';

const three = [1, 2, 3];

function results(node: TestNode, stream: number) {
  return node.frames
    .filter((sent) => sent.stream === stream)
    .flatMap(({ frame }) => frame.results)
    .map(({ code, sequence, token }) => ({ code, sequence, token }));
}

function lock(sequence: number, waitMs: number = waitForever, key = 'k') {
  return acquire({ sequence, key, mode: LockMode.Exclusive, waitMs });
}

/** A session holds the lock, and another one waits for it with sequence 7. */
function oneWaits() {
  const cluster = new TestCluster(three, 60_000);
  const leader = cluster.leader();
  const holder = cluster.open(leader, 60_000);
  const waiter = cluster.open(leader, 60_000);
  leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
  cluster.settle();
  leader.replica.frame(waiter.stream, requestFrame(2, [lock(7)]));
  cluster.settle();
  return { cluster, leader, waiter };
}

describe('a leader', () => {
  it('grants, queues, and hands over with a greater token', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const first = cluster.open(leader);
    const second = cluster.open(leader);
    leader.replica.frame(first.stream, requestFrame(2, [lock(1)]));
    cluster.settle();
    leader.replica.frame(second.stream, requestFrame(2, [lock(1)]));
    cluster.settle();
    const [grant] = results(leader, first.stream);
    expect(grant).toMatchObject({ code: LockCode.Ok, sequence: 1 });
    expect(results(leader, second.stream)).toMatchObject([{ code: LockCode.Queued }]);
    const token = grant?.token ?? 0;
    leader.replica.frame(
      first.stream,
      requestFrame(3, [release({ sequence: 2, key: 'k', token })]),
    );
    cluster.settle();
    const handedOver = results(leader, second.stream).at(-1);
    expect(handedOver).toMatchObject({ code: LockCode.Ok, sequence: 1 });
    expect(handedOver?.token).toBeGreaterThan(token);
  });

  it('responds to an operation sent in the same frame as the session hello', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const stream = cluster.connect(leader);
    const hello = { sessionId: 0, ttlMs: 0, clientName: '' };
    leader.replica.frame(stream, requestFrame(1, [lock(1)], hello));
    cluster.settle();
    expect(results(leader, stream)).toMatchObject([{ code: LockCode.Ok }]);
    expect(leader.frames.at(-1)?.frame).toMatchObject({ renewedFrame: 1 });
  });

  it('connects each stream to its own session, whatever else is in the same entry', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const closing = cluster.open(leader);
    const streams = [cluster.connect(leader), cluster.connect(leader), cluster.connect(leader)];
    const hello = { sessionId: 0, ttlMs: 0, clientName: '' };
    for (const [at, stream] of streams.entries()) {
      leader.replica.frame(stream, requestFrame(1, [lock(1, 0, `key-${at}`)], hello));
      if (at === 0) leader.replica.frame(closing.stream, requestFrame(2, [close({ sequence: 1 })]));
    }
    cluster.settle();
    for (const [at, stream] of streams.entries()) {
      const welcome = leader.frames.find((sent) => sent.stream === stream)?.frame.welcome;
      const [holder] = leader.replica.machine.get(`key-${at}`)?.holders ?? [];
      expect(holder).toBeDefined();
      expect(holder?.sessionId).toBe(welcome?.sessionId);
    }
  });

  it('redirects its clients to the node that takes over', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    cluster.open(leader);
    const [successor] = [...cluster.nodes].filter(([, node]) => node !== leader);
    leader.replica.handOver();
    cluster.settle();
    const end = leader.ends.at(-1);
    expect(end).toMatchObject({ code: LockCode.NotLeader });
    expect(end?.leaderAddress).toBe(`node-${successor?.[0]}:9090`);
  });

  it('lets clients wait at its successor until the successor is elected', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const [successor] = [...cluster.nodes.values()].filter((node) => node !== leader);
    if (successor === undefined) throw new Error('the cluster has other nodes');
    // Its own vote isn't durable yet, so it is a candidate but can't be elected.
    successor.holdsWrites = true;
    leader.replica.handOver();
    cluster.settle();
    const stream = cluster.connect(successor);
    const hello = { sessionId: 0, ttlMs: 0, clientName: '' };
    successor.replica.frame(stream, requestFrame(1, [], hello));
    cluster.settle();
    expect(successor.ends).toEqual([]);
    successor.holdsWrites = false;
    cluster.pass(50);
    expect(successor.frames.some(({ frame }) => frame.welcome !== null)).toBe(true);
  });

  it('ends a wait at its time limit, and leaves no waiter behind', () => {
    const cluster = new TestCluster(three, 60_000);
    const leader = cluster.leader();
    const holder = cluster.open(leader, 60_000);
    const waiter = cluster.open(leader, 60_000);
    leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
    cluster.settle();
    leader.replica.frame(waiter.stream, requestFrame(2, [lock(1, 300)]));
    cluster.pass(250);
    expect(results(leader, waiter.stream)).toMatchObject([{ code: LockCode.Queued }]);
    cluster.pass(100);
    expect(results(leader, waiter.stream).at(-1)).toMatchObject({ code: LockCode.WaitTimeout });
    for (const node of cluster.nodes.values()) {
      expect(node.replica.machine.counts().waiters).toBe(0);
    }
  });

  it('ends a wait in time, even if another acquire is retried without a wait', () => {
    const { cluster, leader, waiter } = oneWaits();
    const other = cluster.open(leader, 60_000);
    leader.replica.frame(waiter.stream, requestFrame(3, [lock(7, 0)]));
    leader.replica.frame(other.stream, requestFrame(2, [lock(1, 300)]));
    cluster.pass(400);
    expect(results(leader, waiter.stream).at(-1)).toMatchObject({ code: LockCode.Queued });
    expect(results(leader, other.stream).at(-1)).toMatchObject({ code: LockCode.WaitTimeout });
  });

  it('ends a long wait in time', () => {
    const cluster = new TestCluster([1]);
    const leader = cluster.leader();
    const holder = cluster.open(leader, 300_000);
    const waiter = cluster.open(leader, 300_000);
    leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
    leader.replica.frame(waiter.stream, requestFrame(2, [lock(1, 70_000)]));
    cluster.pass(69_900);
    expect(results(leader, waiter.stream)).toMatchObject([{ code: LockCode.Queued }]);
    cluster.pass(200);
    expect(results(leader, waiter.stream).at(-1)).toMatchObject({ code: LockCode.WaitTimeout });
  });

  it('removes a disconnected client from the queue after the grace period', () => {
    const cluster = new TestCluster(three, 60_000);
    const leader = cluster.leader();
    const holder = cluster.open(leader, 60_000);
    const waiter = cluster.open(leader, 60_000);
    leader.replica.frame(holder.stream, requestFrame(2, [lock(1)]));
    cluster.settle();
    leader.replica.frame(waiter.stream, requestFrame(2, [lock(1)]));
    cluster.settle();
    leader.replica.disconnect(waiter.stream);
    cluster.pass(4_900);
    expect(leader.replica.machine.counts().waiters).toBe(1);
    cluster.pass(200);
    expect(leader.replica.machine.counts().waiters).toBe(0);
  });

  it('keeps the position of a client that reconnects in time with the same sequence', () => {
    const { cluster, leader, waiter } = oneWaits();
    leader.replica.disconnect(waiter.stream);
    cluster.pass(1_000);
    const again = cluster.connect(leader);
    const hello = { sessionId: waiter.sessionId, ttlMs: 0, clientName: '' };
    leader.replica.frame(again, requestFrame(1, [lock(7)], hello));
    cluster.pass(10_000);
    expect(results(leader, again)).toMatchObject([{ code: LockCode.Queued, sequence: 7 }]);
    const welcomes = leader.frames.flatMap(({ frame }) => frame.welcome ?? []);
    expect(welcomes).toContainEqual(expect.objectContaining({ lastSequence: 7, clusterId: 7 }));
    expect(leader.replica.machine.counts().waiters).toBe(1);
  });

  it('starts a full grace period at each disconnect', () => {
    const { cluster, leader, waiter } = oneWaits();
    leader.replica.disconnect(waiter.stream);
    cluster.pass(4_000);
    const again = cluster.connect(leader);
    const hello = { sessionId: waiter.sessionId, ttlMs: 0, clientName: '' };
    leader.replica.frame(again, requestFrame(1, [lock(7)], hello));
    cluster.pass(500);
    leader.replica.disconnect(again);
    cluster.pass(4_900);
    expect(leader.replica.machine.counts().waiters).toBe(1);
    cluster.pass(200);
    expect(leader.replica.machine.counts().waiters).toBe(0);
  });

  it('expires a silent session, frees its lock, and ends its stream', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const silent = cluster.open(leader, 1_000);
    leader.replica.frame(silent.stream, requestFrame(2, [lock(1)]));
    cluster.pass(900);
    expect(leader.replica.machine.counts().locks).toBe(1);
    cluster.pass(200);
    expect(leader.replica.machine.counts()).toMatchObject({ locks: 0, sessions: 0 });
    expect(leader.ends).toMatchObject([{ stream: silent.stream, code: LockCode.SessionExpired }]);
  });

  it('continues with the remaining TTL after a failover', () => {
    const cluster = new TestCluster(three);
    const first = cluster.leader();
    cluster.open(first, 2_000);
    cluster.pass(1_550);
    first.isCut = true;
    const second = cluster.leader();
    expect(second).not.toBe(first);
    // Three quarters of the TTL were logged as silence. So a quarter is left, not a full TTL.
    cluster.pass(400);
    expect(second.replica.machine.counts().sessions).toBe(1);
    cluster.pass(200);
    expect(second.replica.machine.counts().sessions).toBe(0);
  });

  it('acknowledges no renewal before a quorum has confirmed it', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const client = cluster.open(leader);
    for (const node of cluster.nodes.values()) node.isCut = node !== leader;
    leader.replica.frame(client.stream, requestFrame(5, []));
    cluster.settle();
    const renewed = () => leader.frames.some(({ frame }) => frame.renewedFrame === 5);
    expect(renewed()).toBe(false);
    for (const node of cluster.nodes.values()) node.isCut = false;
    cluster.pass(100);
    expect(renewed()).toBe(true);
  });

  it('confirms nothing while it waits for followers that have already replaced it', () => {
    const cluster = new TestCluster(three);
    const first = cluster.leader();
    const client = cluster.open(first);
    first.isCut = true;
    // Only the followers see the connections close.
    for (const { replica } of cluster.nodes.values()) {
      replica.reportDisconnected(first.replica.raft.status().id);
    }
    expect(cluster.leader()).not.toBe(first);
    expect(first.replica.isServing).toBe(true);
    first.frames.length = 0;
    first.replica.frame(client.stream, requestFrame(2, [lock(1)]));
    const read = cluster.call(first, { kind: 'get', key: 'k' });
    cluster.pass(1_500);
    expect(first.frames).toEqual([]);
    expect(read.response()).toMatchObject({ kind: 'rejected' });
  });

  it('acknowledges nothing before a quorum has it on disk', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const client = cluster.open(leader);
    for (const node of cluster.nodes.values()) node.holdsWrites = node !== leader;
    leader.replica.frame(client.stream, requestFrame(2, [lock(1)]));
    cluster.pass(100);
    expect(results(leader, client.stream)).toEqual([]);
    for (const node of cluster.nodes.values()) node.holdsWrites = false;
    cluster.pass(100);
    expect(results(leader, client.stream)).toMatchObject([{ code: LockCode.Ok }]);
  });

  it.each([
    [0, 100],
    [4_096, 20],
  ])('with %i bytes of metadata, accepts at most %i operations at once', (bytes, acceptedMax) => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const client = cluster.open(leader);
    for (const node of cluster.nodes.values()) node.holdsWrites = true;
    const metadata = new Uint8Array(bytes);
    const operations = Array.from({ length: acceptedMax + 1 }, (_, at) =>
      acquire({ sequence: at + 1, key: `k${at}`, mode: LockMode.Exclusive, metadata }),
    );
    leader.replica.frame(client.stream, requestFrame(2, operations));
    cluster.settle();
    const rejected = { code: LockCode.Unavailable, sequence: acceptedMax + 1 };
    expect(results(leader, client.stream)).toMatchObject([rejected]);
    for (const node of cluster.nodes.values()) node.holdsWrites = false;
    cluster.pass(100);
    expect(results(leader, client.stream)).toHaveLength(acceptedMax + 1);
    leader.replica.frame(client.stream, requestFrame(3, operations.slice(acceptedMax)));
    cluster.settle();
    expect(results(leader, client.stream).at(-1)).toMatchObject({ code: LockCode.Ok });
  });

  it('sends its clients to the next leader when it has lost the quorum', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const client = cluster.open(leader);
    const waiting = cluster.call(leader, { kind: 'get', key: 'k' });
    expect(waiting.response()).toMatchObject({ kind: 'lock', lock: null });
    leader.isCut = true;
    const lost = cluster.call(leader, { kind: 'get', key: 'k' });
    cluster.pass(1_000);
    expect(leader.replica.isServing).toBe(false);
    expect(leader.ends).toMatchObject([{ stream: client.stream, code: LockCode.NotLeader }]);
    expect(lost.response()).toMatchObject({ kind: 'rejected', code: LockCode.Unavailable });
    expect(cluster.leader()).not.toBe(leader);
  });

  it('serves other clients while it expires many sessions of a crashed client', () => {
    const cluster = new TestCluster(three, 60_000);
    const leader = cluster.leader();
    const user = cluster.open(leader, 60_000);
    const sessions = Array.from({ length: 10 }, () => cluster.open(leader, 300));
    for (const [at, { stream }] of sessions.entries()) {
      const locks = Array.from({ length: 9 }, (_, key) => lock(key + 1, 0, `${at}/${key}`));
      leader.replica.frame(stream, requestFrame(2, locks));
    }
    cluster.settle();
    expect(leader.replica.machine.counts()).toMatchObject({ sessions: 11, locks: 90 });
    for (const { stream } of sessions) leader.replica.disconnect(stream);
    const findObservedSessions = new Set<number>();
    for (let sequence = 1; leader.replica.machine.counts().sessions > 1; sequence += 1) {
      leader.replica.frame(user.stream, requestFrame(sequence + 1, [lock(sequence, 0, 'other')]));
      cluster.pass(10);
      expect(results(leader, user.stream).at(-1)).toMatchObject({ sequence });
      findObservedSessions.add(leader.replica.machine.counts().sessions);
    }
    expect([...findObservedSessions]).toEqual([11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1]);
    expect(leader.replica.machine.counts()).toMatchObject({ sessions: 1, locks: 1 });
  });

  it('does not count a pause of the process towards TTLs', () => {
    const cluster = new TestCluster([1]);
    const leader = cluster.leader();
    cluster.open(leader, 1_000);
    cluster.nowMs += 60_000;
    cluster.pass(500);
    expect(leader.replica.machine.counts().sessions).toBe(1);
    expect(leader.notices.map(({ kind }) => kind)).toContain('paused');
    cluster.pass(600);
    expect(leader.replica.machine.counts().sessions).toBe(0);
  });
});

describe('a node that lags', () => {
  it('catches up in turns of limited length', () => {
    const cluster = new TestCluster(three, 60_000);
    const leader = cluster.leader();
    const { stream } = cluster.open(leader, 60_000);
    const [lagging] = [...cluster.nodes.values()].filter((node) => node !== leader);
    if (lagging === undefined) throw new Error('the cluster has other nodes');
    lagging.isCut = true;
    for (let sequence = 1; sequence <= 20; sequence += 1) {
      leader.replica.frame(stream, requestFrame(sequence + 1, [lock(sequence, 0, `k${sequence}`)]));
      cluster.settle();
    }
    expect(lagging.replica.machine.counts().locks).toBe(0);
    lagging.appliedByTurn.length = 0;
    lagging.isCut = false;
    cluster.pass(500);
    expect(lagging.replica.machine.counts().locks).toBe(20);
    // An entry with a grant costs more than turnUnitsMax of this cluster.
    expect(Math.max(...lagging.appliedByTurn)).toBe(1);
  });
});

describe('members', () => {
  const newcomer = { id: 4, name: 'node-4', address: 'node-4:9090' };
  const addNewcomer = { kind: 'add-member', member: newcomer, machineVersionMax: 1 } as const;

  it("don't include a change before it is committed", () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const { replica } = leader;
    leader.isCut = true;
    cluster.call(leader, addNewcomer);
    const appended = replica.raft.status().configuration.members.map(({ id }) => id);
    expect(appended).toEqual([1, 2, 3, 4]);
    expect(replica.configuration.members.map(({ id }) => id)).toEqual(three);
    cluster.pass(1_000);
    leader.isCut = false;
    cluster.pass(1_000);
    // The next leader has undone the change. A node that had relied on it would wait forever.
    expect(replica.raft.status().configuration.members.map(({ id }) => id)).toEqual(three);
    expect(replica.configuration.members.map(({ id }) => id)).toEqual(three);
  });

  it('are returned even to an operator who removes the leader', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const { id } = leader.replica.raft.status();
    const { response } = cluster.call(leader, { kind: 'remove-member', id });
    cluster.pass(50);
    expect(leader.replica.isServing).toBe(false);
    const voters = three.filter((other) => other !== id);
    expect(response()).toMatchObject({ kind: 'members', configuration: { voters } });
  });

  it('include a change after it is committed', () => {
    const cluster = new TestCluster(three);
    const leader = cluster.leader();
    const { response } = cluster.call(leader, addNewcomer);
    expect(response()).toMatchObject({ kind: 'members', configuration: { learners: [4] } });
    for (const { replica } of cluster.nodes.values()) {
      cluster.pass(100);
      expect(replica.configuration.learners).toEqual([4]);
    }
  });
});

describe('a new version of the lock machine', () => {
  const listVersions = ({ nodes }: TestCluster) =>
    [...nodes.values()].map(({ replica }) => replica.machine.counts().version);

  const versions = new Map([1, 2].map((version) => [version, { tokenStep: version }]));

  it('is enabled when all members support it', () => {
    const cluster = new TestCluster(three, 1_000, versions);
    const leader = cluster.leader();
    const [first, last] = three.filter((id) => id !== leader.replica.raft.status().id);
    leader.replica.setPeerVersion(first ?? 0, 2);
    cluster.pass(1_000);
    expect(listVersions(cluster)).toEqual([1, 1, 1]);
    leader.replica.setPeerVersion(last ?? 0, 1);
    cluster.pass(1_000);
    expect(listVersions(cluster)).toEqual([1, 1, 1]);
    leader.replica.setPeerVersion(last ?? 0, 2);
    cluster.pass(1_000);
    expect(listVersions(cluster)).toEqual([2, 2, 2]);
  });

  const newcomer = { id: 4, name: 'node-4', address: 'node-4:9090' };
  const add = (machineVersionMax: number) =>
    ({ kind: 'add-member', member: newcomer, machineVersionMax }) as const;
  const tooOld = { kind: 'binary-too-old', machineVersion: 2 };
  const isMember = ({ replica }: TestNode) =>
    replica.raft.status().configuration.members.some(({ id }) => id === newcomer.id);

  it("rejects new members that don't support it, or don't report it", () => {
    const cluster = new TestCluster(three, 1_000, versions);
    const leader = cluster.leader();
    for (const id of three) leader.replica.setPeerVersion(id, 2);
    cluster.pass(1_000);
    expect(listVersions(cluster)).toEqual([2, 2, 2]);
    expect(cluster.call(leader, add(1)).response()).toEqual(tooOld);
    expect(cluster.call(leader, add(0)).response()).toEqual(tooOld);
    expect(isMember(leader)).toBe(false);
    expect(cluster.call(leader, add(2)).response()).toMatchObject({ kind: 'members' });
  });

  it('is required of new members as soon as it is proposed', () => {
    const cluster = new TestCluster(three, 1_000, versions);
    const leader = cluster.leader();
    cluster.pass(500);
    // The switch can't be committed. But it is in the log, which a new member would receive.
    leader.isCut = true;
    const lastIndex = () => leader.replica.raft.status().lastIndex;
    const before = lastIndex();
    for (const id of three) leader.replica.setPeerVersion(id, 2);
    for (let tick = 0; tick < 25 && lastIndex() === before; tick += 1) cluster.pass(10);
    expect(lastIndex()).toBe(before + 1);
    expect(leader.replica.machine.counts().version).toBe(1);
    expect(cluster.call(leader, add(1)).response()).toEqual(tooOld);
  });
});
