/** Careless clients: they cancel, repeat and reuse sequences. No one may get a false grant. */
import { defaultLimits, versionTable } from '@windlass/lock-machine';
import { acquire, LockCode, type Operation, release } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import { requestFrame, TestCluster, waitForever } from './cluster.test-support.ts';

const ttlMs = 60_000;
const owner = { tenant: 'shop', identity: 'shop/web', sharePercent: 10, isEnforced: true };
const lock = (sequence: number, key = 'k', waitMs = waitForever) =>
  acquire({ sequence, key, waitMs });
const unlock = (token = 0, key = 'k', sequence = 0) => release({ sequence, key, token });

/** Three sessions of one tenant, without streams. Calls share a log entry until a result is read. */
function start(limits = defaultLimits) {
  const cluster = new TestCluster([1, 2, 3], ttlMs, versionTable, limits, () => false);
  let calls = 1_000;
  const open = () => {
    const request = { kind: 'open', ttlMs, clientName: '', owner } as const;
    const opened = cluster.call(cluster.leader(), request).response();
    const sessionId = opened.kind === 'opened' ? opened.sessionId : 0;
    const call = (operation: Operation) => {
      const [{ replica, responses }, id] = [cluster.leader(), (calls += 1)];
      replica.call(id, { kind: 'operation', sessionId, operation, owner });
      const result = (): { readonly code: LockCode; readonly token?: number } => {
        cluster.settle();
        const response = responses.get(id);
        if (response?.kind === 'result') return response.result;
        return response?.kind === 'rejected' ? response : { code: LockCode.Queued };
      };
      return { result, cancel: () => replica.cancelCall(id) };
    };
    const connect = () => {
      const node = cluster.leader();
      const stream = cluster.connect(node, owner);
      node.replica.frame(stream, requestFrame(1, [], { sessionId, ttlMs, clientName: '' }));
      return (...operations: readonly Operation[]) => {
        node.replica.frame(stream, requestFrame(2, operations));
        cluster.settle();
        const own = node.frames.splice(0).filter((each) => each.stream === stream);
        return own.flatMap(({ frame }) => frame.results);
      };
    };
    return { call, connect };
  };
  return { cluster, a: open(), b: open(), c: open() };
}

it('never ends a hold because another acquire of its session was cancelled', () => {
  const { a, b, c, cluster } = start();
  const held = b.call(lock(1)).result();
  const [first, second] = [a.call(lock(1)), a.call(lock(2))];
  cluster.settle();
  second.cancel();
  b.call(unlock(held.token));
  expect(first.result().code).toBe(LockCode.Ok);
  cluster.pass(7_000);
  a.call(unlock(a.call(lock(2)).result().token));
  expect(c.call(lock(1, 'k', 0)).result().code).toBe(LockCode.Held);
});

it('gives each call its own result, even if two have the same sequence', () => {
  const { a, b } = start();
  b.call(lock(1, 'y'));
  const [x, y] = [a.call(lock(1, 'x')), a.call(lock(1, 'y'))];
  expect([x.result().code, y.result().code]).toEqual([LockCode.Ok, LockCode.Invalid]);
});

it('gives a grant from the queue only to those who were told that they wait for it', () => {
  const { a, b } = start();
  const held = b.call(lock(1)).result();
  const send = a.connect();
  const waiting = a.call(lock(1));
  expect(waiting.result().code).toBe(LockCode.Queued);
  waiting.cancel();
  b.call(unlock(held.token));
  const other = a.call(lock(1, 'y'));
  expect(send(lock(1, 'z'))).toMatchObject([{ code: LockCode.Invalid }]);
  expect(other.result().code).toBe(LockCode.Invalid);
});

it('lets a call keep waiting when its cancelled copy arrives late', () => {
  const { a, b, cluster } = start();
  const held = b.call(lock(1)).result();
  const waiting = a.call(lock(1));
  a.call(lock(1)).cancel();
  cluster.pass(7_000);
  b.call(unlock(held.token));
  expect(waiting.result().code).toBe(LockCode.Ok);
});

it('ends the wait of a call that was cancelled before it was queued', () => {
  const { a, b, cluster } = start();
  b.call(lock(1));
  a.call(lock(1)).cancel();
  cluster.pass(7_000);
  expect(a.call(lock(1)).result().code).toBe(LockCode.Cancelled);
});

it('fails a call whose entry is not committed when the leader steps down', () => {
  const { a, cluster } = start();
  const pending = a.call(lock(1));
  cluster.leader().isCut = true;
  cluster.pass(1_000);
  expect(pending.result().code).toBe(LockCode.Unavailable);
});

it('returns UNAVAILABLE for acquires under overload, but still releases', () => {
  const { a, b } = start();
  const held = b.call(lock(1)).result();
  const flood = Array.from({ length: 200 }, (_, index) => a.call(lock(index + 1, `${index}`)));
  expect(b.call(unlock(held.token)).result().code).toBe(LockCode.Ok);
  expect(flood.at(-1)?.result().code).toBe(LockCode.Unavailable);
});

it('releases any number of locks while an acquire of the session waits', () => {
  const { a, b } = start({ ...defaultLimits, locksMax: 100 });
  b.call(lock(1, 'leader'));
  const send = a.connect();
  send(lock(1, 'leader'));
  for (let sequence = 2; sequence < 200; sequence += 2) {
    const [grant] = send(lock(sequence));
    expect(send(unlock(grant?.token, 'k', sequence + 1))).toMatchObject([{ code: LockCode.Ok }]);
  }
});

it('ignores late copies of an acquire and its release, also after a failover', () => {
  const { a, b, cluster } = start();
  const { token } = a.call(lock(1)).result();
  a.call(unlock(token)).result();
  cluster.leader().isCut = true;
  expect(a.call(lock(1)).result().code).toBe(LockCode.Cancelled);
  expect(a.call(lock(2)).result().code).toBe(LockCode.Ok);
  expect(a.call(unlock(token)).result().code).toBe(LockCode.NotHeld);
  expect(b.call(lock(1, 'k', 0)).result().code).toBe(LockCode.Held);
});
