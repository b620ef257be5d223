/** Sessions and waits while no leader lasts for a quarter of their TTL. */
import { acquire, LockMode } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import { requestFrame, TestCluster, waitForever } from './cluster.test-support.ts';

const lock = acquire({ sequence: 1, key: 'k', mode: LockMode.Exclusive, waitMs: waitForever });

/** Opens a session that takes the lock, or waits for it. Returns the session's ID. */
function requestLock(cluster: TestCluster, ttlMs: number): number {
  const leader = cluster.leader();
  const { sessionId, stream } = cluster.open(leader, ttlMs);
  leader.replica.frame(stream, requestFrame(2, [lock]));
  cluster.settle();
  return sessionId;
}

/** The leader is lost without warning after it has served for this long. */
function serveAndFail(cluster: TestCluster, servedMs: number): void {
  const leader = cluster.leader();
  cluster.pass(servedMs);
  leader.isCut = true;
  cluster.leader();
  leader.isCut = false;
  cluster.settle();
}

const count = (cluster: TestCluster) => cluster.leader().replica.machine.counts();

it.each([
  { ttlMs: 8_000, servedMs: 1_500 },
  { ttlMs: 2_000, servedMs: 150 },
  { ttlMs: 30_000, servedMs: 5_000 },
])('expires a TTL of $ttlMs ms if each leader lasts $servedMs ms', ({ servedMs, ttlMs }) => {
  const cluster = new TestCluster([1, 2, 3]);
  requestLock(cluster, ttlMs);
  const leadersPerTtl = Math.ceil(ttlMs / servedMs);
  for (let leaders = 1; leaders < leadersPerTtl; leaders += 1) serveAndFail(cluster, servedMs);
  expect(count(cluster)).toMatchObject({ sessions: 1, holds: 1 });
  for (let leaders = 0; leaders < leadersPerTtl; leaders += 1) serveAndFail(cluster, servedMs);
  expect(count(cluster)).toMatchObject({ sessions: 0, holds: 0 });
});

it('gives a session its full TTL again after a renewal that any leader has confirmed', () => {
  const cluster = new TestCluster([1, 2, 3]);
  const sessionId = requestLock(cluster, 8_000);
  for (let leaders = 0; leaders < 4; leaders += 1) serveAndFail(cluster, 1_500);
  cluster.pass(500);
  const { response } = cluster.call(cluster.leader(), { kind: 'renew', sessionId });
  expect(response()).toMatchObject({ kind: 'renewed' });
  serveAndFail(cluster, 0);
  cluster.pass(7_900);
  expect(count(cluster).holds).toBe(1);
  cluster.pass(200);
  expect(count(cluster).holds).toBe(0);
});

it("removes a dead client's wait, although no leader outlasts the grace period", () => {
  const cluster = new TestCluster([1, 2, 3]);
  requestLock(cluster, 300_000);
  requestLock(cluster, 8_000);
  expect(count(cluster)).toMatchObject({ holds: 1, waiters: 1 });
  for (let leaders = 0; leaders < 10; leaders += 1) serveAndFail(cluster, 1_500);
  expect(count(cluster)).toMatchObject({ holds: 1, waiters: 0 });
});
