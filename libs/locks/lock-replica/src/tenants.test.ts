import { required } from '@windlass/base';
import { defaultLimits, versionTable } from '@windlass/lock-machine';
import { acquire, close, LockCode, LockMode } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import { requestFrame, TestCluster } from './cluster.test-support.ts';

const shop = { tenant: 'shop', identity: 'shop/web', sharePercent: 10, isEnforced: true };
const blog = { ...shop, tenant: 'blog', identity: 'blog/web' };
const ttlMs = 60_000;
const ids = [1, 2, 3];

function start(lacksClientAuth = (_id: number) => false) {
  const cluster = new TestCluster(ids, ttlMs, versionTable, defaultLimits, lacksClientAuth);
  const leader = cluster.leader();
  cluster.pass(300);
  return { cluster, leader };
}

it("doesn't let a tenant renew, close or resume the session of another, even after a failover", () => {
  const { cluster, leader: first } = start();
  const { sessionId } = cluster.open(first, ttlMs, shop);
  first.isCut = true;
  const leader = cluster.leader();
  const resume = requestFrame(1, [], { sessionId, ttlMs, clientName: '' });
  leader.replica.frame(cluster.connect(leader, shop), resume);
  const stream = cluster.connect(leader, blog);
  leader.replica.frame(stream, { ...resume, operations: [close({ sequence: 1 })] });
  for (const request of [
    { kind: 'renew', sessionId, owner: blog },
    { kind: 'operation', sessionId, owner: blog, operation: close({ sequence: 0 }) },
  ] as const) {
    const response = cluster.call(leader, request).response();
    expect(response).toMatchObject({ code: LockCode.PermissionDenied });
  }
  // The owner's stream wasn't replaced.
  expect(leader.ends).toMatchObject([{ stream, code: LockCode.PermissionDenied }]);
  expect(leader.replica.machine.findOwner(sessionId)).toEqual(shop);
});

it('only reports that in audit mode', () => {
  const { cluster, leader } = start();
  const { sessionId } = cluster.open(leader, ttlMs, shop);
  const owner = { ...blog, isEnforced: false };
  expect(cluster.call(leader, { kind: 'renew', sessionId, owner }).response().kind).toBe('renewed');
  expect(leader.notices).toContainEqual({ kind: 'tenant-violation', owner, reason: 'session' });
});

it('gives an older session to the tenant that uses it, and updates its share', () => {
  const { cluster, leader } = start();
  const { sessionId } = cluster.open(leader, ttlMs);
  const audited = { ...shop, isEnforced: false };
  for (const owner of [audited, shop, { ...shop, sharePercent: 30 }]) {
    cluster.call(leader, { kind: 'renew', sessionId, owner });
    expect(leader.replica.machine.findOwner(sessionId)).toEqual(owner);
  }
});

it('removes all owners when client authentication is turned off', () => {
  const firstId = start().leader.replica.raft.status().id;
  const { cluster, leader } = start((id) => id !== firstId);
  const { sessionId } = cluster.open(leader, ttlMs, shop);
  expect(leader.replica.machine.findOwner(sessionId)).toEqual(shop);
  leader.isCut = true;
  const next = cluster.leader();
  cluster.settle();
  expect(next.replica.machine.findOwner(sessionId)).toBeNull();
});

it('gives each tenant its share of the operations in progress', () => {
  const { cluster, leader } = start();
  const streams = [shop, blog].map((owner) => cluster.open(leader, ttlMs, owner).stream);
  /** Each tenant sends 100 operations, which is the limit of the whole cluster. */
  const flood = (frame: number) => {
    for (const stream of streams) {
      const sequences = Array.from({ length: 100 }, (_, index) => 100 * frame + index);
      const acquires = sequences.map((sequence) =>
        acquire({ sequence, key: `${stream}`, mode: LockMode.Shared }),
      );
      leader.replica.frame(stream, requestFrame(frame, acquires));
    }
    cluster.settle();
    return streams.map((id) => required(leader.replica.machine.get(`${id}`), 'lock').holderCount);
  };
  expect(flood(2)).toEqual([10, 10]);
  expect(flood(3)).toEqual([20, 20]);
});
